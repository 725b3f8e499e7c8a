// Market: whom to ask. Digests propose, hard wishes and recent failures dispose, chance spreads among equals.
#include <algorithm>

#include "hansa/types/datasets.hpp"

#include "hansa/types/mount_path.hpp"
#include "protocol/market/admission.hpp"
#include "protocol/market/home_system.hpp"
#include "protocol/market/market.hpp"
#include "protocol/market/packing.hpp"

namespace hansa {

Duration Market::transfer_time(const JobRequest& request, const LinkFacts& link) const {
  const auto speed = link.bytes_per_second > 0 ? link.bytes_per_second : options_.bandwidth_unknown;
  const auto moving = static_cast<double>(request.bundle_bytes) / speed;
  return link.rtt + Duration{static_cast<std::int64_t>(std::min(moving, 1e8) * 1e6)};
}

Duration Market::time_under_caps(Now now, const SiteName& site, const JobRequest& request, const Bid* bid) const {
  const auto cap = lower_cap(view_.bandwidth_to(site, now.wall), bid != nullptr ? bid->bandwidth_max : 0);
  if (cap == 0) return Duration{0};
  auto bytes = static_cast<double>(request.bundle_bytes);
  if (bid != nullptr)
    bytes += static_cast<double>(bid->missing_bytes - std::min(bid->missing_bytes, bid->copied_bytes));
  return Duration{static_cast<std::int64_t>(std::min(bytes / static_cast<double>(cap), 1e8) * 1e6)};
}

std::optional<Reason> Market::why_not_asked(Instant now, const CapacityView::Site& site, const JobRequest& request,
                                            const JobId* sole_job) const {
  const auto& record = site.record;
  const auto link = view_.link(record.site);
  if (link.state != MemberState::alive) return Reason(ReasonCode::not_alive, {{"state", to_word(link.state)}});
  if (!link.connected) return ReasonCode::not_connected;
  if (site.is_draining()) return ReasonCode::site_draining;
  if (auto kept = view_.why_not_sent(request, record.site)) return kept;
  if (auto blocked = view_.why_no_files(request, record.site)) return blocked;
  if (passing_over_.waits(now, record.site)) return ReasonCode::asked_to_wait;
  if (passing_over_.passes_over(now, record.site)) return ReasonCode::failed_lately;
  if (sole_job != nullptr && passing_over_.passes_over(now, record.site, *sole_job)) {
    return ReasonCode::failed_this_job;
  }
  return why_not_at(view_, request, record);
}

// Of a centre's pools, only those count whose region the job may enter.
std::vector<Outlook> Market::open_outlooks(Instant now, const CapacityView::Site& site,
                                           const JobRequest& request) const {
  auto outlooks = capacity_.outlooks(site, request, now);
  if (outlooks.empty() || !site.record.pools.front().behind->exists()) return outlooks;
  const auto open = regions_behind(view_, request, site.record).regions;
  std::erase_if(outlooks,
                [&](const Outlook& each) { return !std::ranges::contains(open, region_of_summed_pool(each.pool)); });
  return outlooks;
}

void Market::leave_out(Survey& survey, ExplainedSite site) const {
  if (survey.not_asked.size() >= options_.explained_sites_max) {
    ++survey.left_out;
  } else {
    survey.not_asked.push_back(std::move(site));
  }
}

Aims Market::aims_of(Now now, const JobRequest& request) const {
  const auto deadline = request.wishes.deadline;
  return {.ends_by = deadline.known() ? instant_of(now, deadline) : end_of_time, .speeds = view_.speeds_of(request)};
}

Market::Survey Market::survey(Now moment, const JobRequest& request, const std::optional<HomeOffer>& home,
                              const JobId* sole_job) const {
  const auto now = moment.instant;
  Survey survey;
  survey.aims = aims_of(moment, request);
  if (view_.isolated()) return survey;
  // The tasks of an array, and equal jobs that come together, fill nodes by themselves.
  const bool is_alone = sole_job != nullptr && sole_job->task == JobId::no_task;
  survey.aims.packs = is_alone && are_whole_nodes_scarce(capacity_, request.resources);
  for (const auto& [name, site] : capacity_.sites()) {
    if (name == self_) continue;
    if (home && home->site == name && !has_centre_label(site.record.labels)) {  // a centre has further hosts
      leave_out(survey, {.site = name, .reason = ReasonCode::waits_there});
      continue;
    }
    if (auto reason = why_not_asked(now, site, request, sole_job)) {
      leave_out(survey, {.site = name, .reason = std::move(*reason)});
      continue;
    }
    const auto link = view_.link(name);
    const auto delay = view_.expected_delay(name, now);
    for (auto& outlook : open_outlooks(now, site, request)) {
      const auto& pool = *std::ranges::find(site.record.pools, outlook.pool, &Pool::name);
      Option option{.site = name,
                    .start = outlook.start,
                    .transfer = std::max(transfer_time(request, link), time_under_caps(moment, name, request)),
                    .tflops = outlook.tflops,
                    .price_per_hour = outlook.price_per_hour,
                    .preference = outlook.preference,
                    .rtt = link.rtt + pool.behind->round_trip,
                    .region = pool.behind->exists() ? pool.behind->region : site.record.region,
                    .expected_delay = delay};
      option.looseness = looseness_in(pool, outlook.shape, outlook.gap_units);
      if (view_.resells(request))
        option.price_per_hour = view_.selling_price(
            request, {.site = name, .pool = outlook.pool, .price_per_hour = outlook.price_per_hour});
      const auto data_steps = dataset_steps(site.record.datasets, request.wishes);
      survey.candidates.push_back({std::move(option), std::move(outlook), {}, data_steps});
    }
  }
  score_candidates(now, request, home, survey);
  return survey;
}

bool Market::fits_better_elsewhere(Now now, const JobId& job, const JobRequest& request, const HomeOffer& home) const {
  if (home.looseness == 0 || job.task != JobId::no_task) return false;
  const auto found = survey(now, request, home, &job);
  if (!found.aims.packs) return false;
  const auto to_beat = total_at_home(now.instant, request, home, found.aims).plus(-margin_seconds(job));
  return std::ranges::any_of(found.candidates, [&](const Candidate& each) {
    return each.outlook.gap_units > 0 && each.option.looseness < home.looseness &&
           each.list_price <= home.price_per_hour && each.total < to_beat;
  });
}

void Market::set_basis(Instant now, const JobRequest& request, std::vector<Option> offers,
                       const std::optional<HomeOffer>& home, Aims& aims) const {
  const auto at_home = home ? std::optional(home_option(now, request, *home, aims)) : std::nullopt;
  // Rented nodes are paid for: no gain of time is worth paying once more.
  const auto gain_min = home && !home->terms->rental.empty() ? forever : options_.paid_gain_min;
  aims.basis = cost_basis_of(score_, request, std::move(offers), at_home, gain_min);
}

bool Market::is_too_dear(Instant now, const JobRequest& request, const HomeOffer& offer, const HomeOffer& queue,
                         Aims aims) const {
  const auto by_time = total_at_home(now, request, offer, aims);
  set_basis(now, request, {home_option(now, request, offer, aims)}, queue, aims);
  const auto weighed = total_at_home(now, request, offer, aims);
  return weighed > by_time && weighed >= total_at_home(now, request, queue, aims);
}

// Keeps the best pool of each site.
void Market::score_candidates(Instant now, const JobRequest& request, const std::optional<HomeOffer>& home,
                              Survey& survey) const {
  std::vector<Option> offers;
  offers.reserve(survey.candidates.size() + 1);
  for (auto& each : survey.candidates) {
    each.option = survey.aims.applied(std::move(each.option), now, request, each.outlook.pool, each.outlook.model);
    each.total = each.at_best = score_.card(each.option, request).rank();
    offers.push_back(each.option);
  }
  set_basis(now, request, std::move(offers), home, survey.aims);
  std::vector<Candidate> best;
  for (auto& candidate : survey.candidates) {
    const auto& outlook = candidate.outlook;
    candidate.option.basis = survey.aims.basis;
    if (candidate.option.price_per_hour > 0) candidate.total = score_.card(candidate.option, request).rank();
    if (survey.aims.basis.gain_min == forever) candidate.at_best = candidate.total;  // no discount would do
    candidate.list_price = outlook.price_per_hour;
    if (best.empty() || best.back().option.site != candidate.option.site) {
      best.push_back(std::move(candidate));
      continue;
    }
    candidate.pools = ++best.back().pools;
    candidate.list_price = best.back().list_price = std::min(candidate.list_price, best.back().list_price);
    candidate.at_best = best.back().at_best = std::min(candidate.at_best, best.back().at_best);
    if (candidate.total < best.back().total) best.back() = std::move(candidate);
  }
  survey.candidates = std::move(best);
}

// Of those worth asking the `count` best. Among near ties a part of a node or a long run goes where it fits most
// tightly, so that some site keeps whole nodes for gangs; else chance decides.
void Market::keep_best(Survey& survey, std::size_t count, const OfferRank& total_max) {
  std::vector<std::pair<OfferRank, std::size_t>> order;
  for (std::size_t i = 0; i < survey.candidates.size(); ++i) {
    const auto& candidate = survey.candidates[i];
    const auto chance = rng_.unit();
    const auto tie = 0.9 * candidate.outlook.looseness.value_or(chance) + 0.1 * chance;
    order.emplace_back(candidate.total.plus(tie * seconds(options_.near_tie)), i);
  }
  std::sort(order.begin(), order.end());
  std::vector<Candidate> kept;
  for (const auto& [total, index] : order) {
    auto& candidate = survey.candidates[index];
    ExplainedSite line{.site = candidate.option.site};
    if (candidate.at_best >= total_max) {
      line.reason = ReasonCode::no_gain_expected;
    } else if (kept.size() >= count) {
      line.reason = ReasonCode::others_better;
    } else {
      kept.push_back(std::move(candidate));
      continue;
    }
    leave_out(survey, std::move(line));
  }
  survey.candidates = std::move(kept);
}

// A centre may ask sites that are farther away than the one that looks best from here.
Duration Market::longest_round_trip(const Candidate& candidate) const {
  constexpr Duration behind_max = std::chrono::seconds(1);
  Duration behind{0};
  for (const auto& pool : capacity_.find(candidate.option.site)->record.pools)
    behind = std::max(behind, pool.behind->round_trip);
  return view_.link(candidate.option.site).rtt + std::min(behind, behind_max);
}

Call& Market::open_call(Now now, Call call, Survey survey, Effects& out) {
  last_call_ = last_call_.next();
  call.id = last_call_;
  const auto count = static_cast<std::uint32_t>(std::max<std::size_t>(1, call.jobs.size()));
  auto patience = call.compares_all ? std::max(options_.answer_by, options_.compare_answer_by) : options_.answer_by;
  // A job calls again, but a quote is answered once. It holds no units, so it can wait for a busy site.
  constexpr Duration quote_answer_by = std::chrono::seconds(3);
  if (call.quote) patience = std::max(patience, quote_answer_by);
  for (const auto& candidate : survey.candidates) patience = std::max(patience, 3 * longest_round_trip(candidate));
  const auto load_percent = view_.load_with(*call.request);
  const auto to_spare = call.compares_all ? time_to_spare(now, *call.request) : Duration{0};
  const auto share = view_.claim_for(now.instant, *call.request);
  auto request = call.request;
  if (request->home != Shared<JobHome>()) request.edit().home = {};  // no bidder needs its user's folder or address
  // But for a job that depends on its folder's path, which the bidder may be using itself.
  if (const auto& labels = call.request->wishes.host_labels;
      std::count(labels.begin(), labels.end(), mounts_folder_label) > 0)
    request.edit().home.edit().folder = call.request->home->folder;
  if (!call.request->home->mounts.empty())
    request.edit().home = call.request->home->for_bidders(request->home->has_folder());
  auto without_system = request;
  if (request->system->exists()) without_system.edit().system = {};
  for (const auto& candidate : survey.candidates) {
    const auto* site = capacity_.find(candidate.option.site);
    const bool has_system = site != nullptr && gets_system(view_, *request, site->record);
    const bool is_centre = site != nullptr && has_centre_label(site->record.labels);
    auto behind = is_centre ? regions_behind(view_, *call.request, site->record) : OpenRegions();
    call.asked.push_back(ask(candidate, call.quote ? 0 : count));
    const auto defer_max = to_spare - candidate.option.transfer - candidate.option.expected_delay;
    out.send.push_back({candidate.option.site,
                        CallForBids{.call = call.id,
                                    .request = has_system ? request : without_system,
                                    .count = count,
                                    .answer_by = patience - view_.link(candidate.option.site).rtt,
                                    .hold = !call.quote,
                                    .load_percent = load_percent,
                                    .each_pool = candidate.pools > 1,
                                    .each_task = (call.compares_all || !request->wishes.rental.empty()) && count > 1,
                                    .defer_max = std::max(Duration{0}, defer_max),
                                    .share = share,
                                    .hourly_prices = true,
                                    .regions = std::move(behind.regions),
                                    .regions_with_system = std::move(behind.with_system)}});
  }
  call.not_asked = std::move(survey.not_asked);
  call.left_out = survey.left_out;
  call.deadline = now.instant + patience;
  calls_by_end_.emplace(call.deadline, call.id);
  return calls_[call.id] = std::move(call);
}

// What is asked for counts as taken until the answer.
AskedSite Market::ask(const Candidate& candidate, std::uint64_t count) {
  const auto& outlook = candidate.outlook;
  const auto& option = candidate.option;
  const auto units = outlook.units * std::min(outlook.at_once, count);
  capacity_.take(option.site, outlook.pool, units);
  return {.site = option.site,
          .transfer = option.transfer,
          .rtt = option.rtt,
          .region = option.region,
          .expected_delay = option.expected_delay,
          .data_steps = candidate.data_steps,
          .expected_pool = outlook.pool,
          .expected_units = units,
          .units_each = outlook.units,
          .list_price = candidate.list_price};
}

}  // namespace hansa
