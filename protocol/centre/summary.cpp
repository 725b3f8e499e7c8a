#include "protocol/centre/summary.hpp"

#include <algorithm>
#include <array>
#include <limits>
#include <set>
#include <tuple>

#include "hansa/types/guests/denial.hpp"
#include "hansa/types/pod_images.hpp"
#include "hansa/types/site_abilities.hpp"
#include "protocol/billing/records/options.hpp"
#include "protocol/copies/holders.hpp"

namespace hansa {
namespace {

// Limits on a centre's record, whatever lies behind it.
constexpr std::size_t summed_pools_max = 1'024;
constexpr std::size_t summed_names_max = 2'048;
constexpr auto unknown_wait_s = std::numeric_limits<std::uint32_t>::max();

// Whether the label describes a site as a peer, and not what a job finds there.
bool is_of_the_site(std::string_view label) {
  const std::array<std::string_view, 8> prefixes{title_label,  contact_label,        currency_label,
                                                 holder_label, charges_label,        sponsor_votes_label,
                                                 centre_label, through_centres_label};
  return std::ranges::any_of(prefixes, [&](auto prefix) { return label.starts_with(prefix); });
}

// The other labels that are not passed on would restrict all sites behind the centre, or offer what it declines.
bool is_passed_on(std::string_view label) {
  return !is_of_the_site(label) && !label.starts_with(denial_prefix) && !label.starts_with(needs_image_label("")) &&
         label != pulls_images_label && label != rentals_label;
}

template <class Number>
Number larger_limit(Number one, Number other) {
  return one == Number{} || other == Number{} ? Number{} : std::max(one, other);  // 0 is no limit, or not known
}

void add_to(Pool& sum, const Pool& pool) {
  sum.nodes += std::min(pool.nodes, UINT32_MAX - sum.nodes);
  sum.nodes_max = std::max(sum.nodes_max, pool.nodes_max);
  sum.per_node.cores = std::max(sum.per_node.cores, pool.per_node.cores);
  sum.per_node.memory_mib = std::max(sum.per_node.memory_mib, pool.per_node.memory_mib);
  sum.tflops_per_unit = std::max(sum.tflops_per_unit, pool.tflops_per_unit);
  sum.watts_per_unit = std::max(sum.watts_per_unit, pool.watts_per_unit);
  sum.price_per_unit_hour = std::min(sum.price_per_unit_hour, pool.price_per_unit_hour);
  sum.time_limit_max = larger_limit(sum.time_limit_max, pool.time_limit_max);
  sum.card = {larger_limit(sum.card.memory_mib, pool.card.memory_mib), larger_limit(sum.card.cuda, pool.card.cuda)};
  sum.behind.edit().round_trip = std::max(sum.behind->round_trip, pool.behind->round_trip);
  std::erase_if(sum.lacks, [&](const auto& label) { return !std::ranges::contains(pool.lacks, label); });
}

void add_to(PoolDigest& sum, const PoolDigest& digest) {
  sum.units_free += digest.units_free;
  sum.largest_nodes += digest.largest_nodes;
  sum.largest_units_on_node = std::max(sum.largest_units_on_node, digest.largest_units_on_node);
  sum.queued_unit_seconds += digest.queued_unit_seconds;
  for (const auto wait : {&PoolDigest::wait_small_s, &PoolDigest::wait_middle_s, &PoolDigest::wait_large_s})
    sum.*wait = std::min(sum.*wait, digest.*wait);
  if (!sum.counts || !digest.counts) return sum.counts.reset();
  sum.counts->used += digest.counts->used;
  sum.counts->unavailable += digest.counts->unavailable;
}

PoolDigest with_nothing_free(const Pool& pool, const PoolDigest* told) {
  const auto used = std::min(told != nullptr && told->counts ? told->counts->used : 0, pool.units());
  return {.wait_small_s = unknown_wait_s,
          .wait_middle_s = unknown_wait_s,
          .wait_large_s = unknown_wait_s,
          .counts = UnitCounts{.used = used, .unavailable = pool.units() - used}};
}

PoolDigest as_it_stands(PoolDigest digest, Duration age, std::uint64_t taken) {
  digest.units_free -= std::min(digest.units_free, taken);
  digest.free_for_s = 0;
  digest.lent = {};
  for (auto* wait : {&digest.wait_small_s, &digest.wait_middle_s, &digest.wait_large_s}) {
    if (*wait > 0 && *wait != unknown_wait_s)
      *wait = static_cast<std::uint32_t>(std::max<std::int64_t>(1, *wait - age / std::chrono::seconds(1)));
  }
  return digest;
}

bool are_alike_but_for_round_trips(const std::vector<Pool>& pools, const std::vector<Pool>& others) {
  return std::ranges::equal(pools, others, [](Pool pool, const Pool& other) {
    pool.behind.edit().round_trip = other.behind->round_trip;
    return pool == other;
  });
}

std::vector<std::string> first_of(const std::set<std::string>& names) {
  return {names.begin(),
          std::next(names.begin(), static_cast<std::ptrdiff_t>(std::min(names.size(), summed_names_max)))};
}

}  // namespace

std::string region_of(const SiteRecord& site, const Pool& pool) {
  return pool.behind->exists() ? pool.behind->region : site.region;
}

std::string summed_name(const SiteRecord& site, const Pool& pool) {
  auto kind = !pool.has_accelerators() ? std::string(cores_model) : pool.model.empty() ? "gpu" : pool.model;
  kind += 'x' + std::to_string(pool.units_per_node());
  if (!pool.architecture.empty()) kind += '-' + pool.architecture;
  std::ranges::replace(kind, ':', '-');
  return region_of(site, pool) + ':' + kind;
}

// Every change of a pool is gossiped, so the round trip is rounded up, and falls only when it has fallen by far.
Duration Summary::steady_round_trip(const SiteName& site) {
  constexpr Duration shortest = std::chrono::milliseconds(20);  // also the time that a centre takes for a call
  const auto measured = neighbours_.link(site).rtt;
  auto& steady = round_trips_[site];
  if (measured < steady / 4 || steady < shortest) steady = shortest;
  while (steady < measured) steady *= 2;
  return steady;
}

Summary::Sum Summary::part_of(Instant now, const CapacityView::Site& site, std::size_t pool_index) {
  const auto& pool = site.record.pools[pool_index];
  auto behind = *pool.behind;
  behind.region = region_of(site.record, pool);
  behind.centres.push_back(neighbours_.own_mark());
  behind.round_trip = std::clamp(behind.round_trip, Duration{0}, Duration(std::chrono::seconds(1))) +
                      steady_round_trip(site.record.site);
  Sum part{.pool = {.name = summed_name(site.record, pool),
                    .model = pool.model,
                    .nodes = pool.nodes,
                    .per_node = pool.per_node,
                    .tflops_per_unit = pool.tflops_per_unit,
                    .price_per_unit_hour = pool.price_per_unit_hour * (1 + margin_),
                    .lacks = pool.lacks,
                    .architecture = pool.architecture,
                    .watts_per_unit = pool.watts_per_unit,
                    .card = pool.card,
                    .time_limit_max = pool.time_limit_max,
                    .nodes_max = pool.nodes_max > 0 ? std::min(pool.nodes_max, pool.nodes) : pool.nodes,
                    .behind = std::move(behind)},
           .digest = {},
           .is_reached = neighbours_.is_reached(site.record.site)};
  const PoolDigest* told = nullptr;
  if (site.digest) {
    const auto found = std::ranges::find(site.digest->pools, pool.name, &PoolDigest::pool);
    if (found != site.digest->pools.end()) told = &*found;
  }
  part.digest = told != nullptr && part.is_reached && !site.is_draining()
                    ? as_it_stands(*told, now - site.digest_at, site.taken[pool_index])
                    : with_nothing_free(pool, told);
  part.digest.pool = part.pool.name;
  // Room that Finished has told of may be in the digest already.
  part.digest.units_free = std::min(part.digest.units_free, pool.units());
  part.digest.largest_nodes = std::min(part.digest.largest_nodes, pool.nodes);
  return part;
}

// The pools of real sites add up. Several centres may show the same machines, so of theirs only the best one counts.
std::map<std::string, Summary::Sum> Summary::add_up(Instant now) {
  const auto drawbacks = [](const Sum& sum) {
    const bool takes_no_jobs = sum.digest.wait_small_s == unknown_wait_s;
    return std::tuple(!sum.is_reached, takes_no_jobs, sum.pool.behind->centres.size(), UINT32_MAX - sum.pool.nodes,
                      sum.pool.price_per_unit_hour);
  };
  std::map<std::string, Sum> of_sites;
  std::map<std::string, Sum> of_centres;
  for (const auto* site : neighbours_.partners(side_)) {
    for (std::size_t i = 0; i < site->record.pools.size(); ++i) {
      const auto& behind = *site->record.pools[i].behind;
      if (!neighbours_.may_pass(side_, behind.centres)) continue;
      const auto part = part_of(now, *site, i);
      const auto [sum, is_new] = (behind.exists() ? of_centres : of_sites).try_emplace(part.pool.name, part);
      if (is_new) continue;
      if (!behind.exists()) {
        add_to(sum->second.pool, part.pool);
        add_to(sum->second.digest, part.digest);
      } else if (drawbacks(part) < drawbacks(sum->second)) {
        sum->second = part;
      }
    }
  }
  of_sites.merge(of_centres);
  return of_sites;
}

// Returns true if they have changed.
bool Summary::collect_labels() {
  std::set<std::string> labels;
  std::set<std::string> datasets;
  for (const auto* site : neighbours_.partners(side_)) {
    const auto is_behind = [&](const Pool& pool) { return neighbours_.may_pass(side_, pool.behind->centres); };
    if (std::ranges::none_of(site->record.pools, is_behind)) continue;
    const auto hidden = neighbours_.names_beside(site->record.site);
    for (const auto& label : site->record.labels) {
      if (is_passed_on(label) && (label.starts_with(ability_prefix) || hidden.text(label) == label))
        labels.insert(label);
    }
    datasets.insert(site->record.datasets.begin(), site->record.datasets.end());
  }
  const auto labels_before = std::exchange(labels_, first_of(labels));
  return std::exchange(datasets_, first_of(datasets)) != datasets_ || labels_before != labels_;
}

Summary::News Summary::review(Instant now, bool is_closed) {
  if (!publisher_.wants(now)) return {};
  std::vector<Pool> pools;
  digests_.clear();
  for (auto& [name, sum] : add_up(now)) {
    if (pools.size() == summed_pools_max) break;
    pools.push_back(std::move(sum.pool));
    digests_.push_back(std::move(sum.digest));
  }
  const bool can_wait = now < round_trips_wait_until_ && are_alike_but_for_round_trips(pools, pools_);
  News news{.record = !std::exchange(is_published_, true) || (!can_wait && pools != pools_)};
  if (std::exchange(are_labels_old_, false) && collect_labels()) news.record = true;
  if (news.record) {
    pools_ = std::move(pools);
    // With many regions, some round trip is always changing, and each change sends the whole record to every member.
    round_trips_wait_until_ = now + std::chrono::seconds(std::ssize(pools_));
    publisher_ = DigestPublisher(pools_, options_);
  }
  news.digest = publisher_.offer(now, is_closed, digests_);
  return news;
}

void Summary::describe(SiteRecord& record) const {
  // The names of holders are members' names. The first record is the centre's greeting, and so goes outside too.
  const bool is_for_outside = side_ == CentreSide::inner || !is_published_;
  std::erase_if(record.labels, [&](const auto& label) {
    return !is_of_the_site(label) || (is_for_outside && label.starts_with(holder_label));
  });
  record.labels.emplace_back(centre_label);
  record.labels.insert(record.labels.end(), labels_.begin(), labels_.end());
  record.pools = pools_;
  record.datasets = datasets_;
}

}  // namespace hansa
