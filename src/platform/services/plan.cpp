#include "src/platform/services/plan.hpp"

#include <algorithm>

namespace hansa::serving {
namespace {

using namespace std::chrono_literals;

std::size_t count_ready(const std::vector<PlannedReplica>& replicas, bool are_leaving) {
  const auto counts = [&](const PlannedReplica& each) { return each.is_ready && each.is_leaving == are_leaving; };
  return static_cast<std::size_t>(std::ranges::count_if(replicas, counts));
}

// Keeps `needed` replicas, preferring ready, then started, then older ones. Leaving ones only cover for unready ones.
VersionPlan plan_version(std::vector<PlannedReplica> replicas, std::size_t needed) {
  const auto rank = [](const PlannedReplica& each) { return std::tuple(!each.is_ready, !each.has_started, each.id); };
  std::ranges::sort(replicas, {}, rank);
  auto staying_places = needed;
  auto leaving_places = needed - std::min(needed, count_ready(replicas, false));
  VersionPlan plan;
  for (const auto& replica : replicas) {
    auto& places = replica.is_leaving ? leaving_places : staying_places;
    if (places == 0 && !replica.is_unheard) plan.surplus.push_back(replica.id);
    places -= std::min<std::size_t>(places, 1);
  }
  plan.starts_one = staying_places > 0;
  return plan;
}

Quote within_budget(Quote quote) {
  std::erase_if(quote.lines, [&](const QuoteLine& line) {
    return !quote.budget.empty() && line.terms.most() > std::max(quote.available.amount + line.voucher_part, Amount{});
  });
  return quote;
}

}  // namespace

std::vector<VersionPlan> plan_versions(const std::vector<PlannedVersion>& versions) {
  std::vector<VersionPlan> plans(versions.size());
  std::size_t covered = 0;  // the ready replicas of newer versions
  std::size_t room = versions.back().is_given_room ? 1 : 0;
  bool is_newer_running = false;
  bool needs_fallback = versions.back().is_on_trial;
  for (auto i = versions.size(); i-- > 0;) {
    const auto& version = versions[i];
    const bool is_older = i + 1 < versions.size();
    const std::size_t wanted = covered > 0 ? versions.back().wanted : version.wanted;
    const bool is_given_up = is_older && !version.may_work;
    const bool has_handed_over = is_newer_running && version.replicas.empty();
    auto needed = is_given_up || has_handed_over ? 0 : wanted - std::min(wanted, covered);
    if (is_older && needed > 0) needed -= std::exchange(room, 0);
    plans[i] = plan_version(version.replicas, needed);
    plans[i].is_replaced = needed == 0 && (is_given_up || !needs_fallback);
    if (!version.may_work || version.is_failing) continue;
    covered += std::min(needed, count_ready(version.replicas, false) + count_ready(version.replicas, true));
    is_newer_running = is_newer_running || std::ranges::any_of(version.replicas, &PlannedReplica::has_started);
    needs_fallback = needs_fallback && !is_older;
  }
  return plans;
}

std::vector<Instant> renewal_times(const std::vector<Instant>& ends, Duration term, Duration start_timeout) {
  const auto lead = std::max(std::min<Duration>(30min, term / 3), start_timeout);
  std::vector<Instant> times(ends.size());
  auto next = end_of_time;
  for (auto i = ends.size(); i-- > 0;) next = times[i] = std::max(std::min(ends[i], next) - lead, ends[i] - term / 2);
  return times;
}

std::vector<QuoteLine> timely_offers(const Quote& quote) {
  auto offers = quote.lines;
  std::erase_if(offers, [&](const QuoteLine& line) {
    return !line.offers || line.terms.most() > quote.max_cost.value_or(amount_max);
  });
  if (offers.empty()) return offers;
  const auto latest = std::ranges::min(offers, {}, &QuoteLine::start).start + 15min;
  std::erase_if(offers, [&](const QuoteLine& line) { return line.start > latest; });
  std::ranges::sort(offers, {}, &QuoteLine::rank);
  return offers;
}

std::vector<SiteName> sites_to_avoid(const Quote& quote, const std::map<SiteName, unsigned>& siblings) {
  unsigned fewest = UINT32_MAX;
  for (const auto& offer : timely_offers(within_budget(quote)))
    fewest = std::min(fewest, siblings.contains(offer.site) ? siblings.at(offer.site) : 0);
  std::vector<SiteName> avoided;
  for (const auto& [site, count] : siblings) {
    if (count > fewest) avoided.push_back(site);
  }
  return avoided;
}

Duration pause_after(unsigned failures) {
  if (failures < failures_until_pause) return 0s;
  return std::min<Duration>(1h, 30s * (1U << std::min(failures - failures_until_pause, 7U)));
}

}  // namespace hansa::serving
