// Market: jobs that rank by cost or CO2, and are in no queue yet. Every pool and hour of every site competes, those of
// this site like the others. Nothing is reserved for a later hour, so the work that waits for one is counted here.
#include <algorithm>
#include <cmath>

#include "protocol/market/market.hpp"
#include "protocol/wire/limits.hpp"

namespace hansa {

static Duration time_limits(const JobRequest& request, double count) {
  constexpr double longest_s = 1e9;
  const std::chrono::duration<double> time(std::min(seconds(request.resources.time_limit) * count, longest_s));
  return std::chrono::duration_cast<Duration>(time);
}

void Market::compare_all(Call& call) {
  call.compares_all = true;
  if (call.home) call.own.insert(call.own.begin(), *call.home);
  call.home.reset();
}

void Market::ask_everybody(Now now, OrderGroup& group, Call call, Survey found, Effects& out) {
  compare_all(call);
  for (const auto* line : {&group.waiting, &group.fresh}) {
    for (auto at = line->begin(); at != line->end() && call.jobs.size() < limits::bids_per_call_max; ++at)
      call.jobs.push_back(at->second);
  }
  keep_best(found, options_.compare_fanout, worst_rank);
  group.asked_at = now.instant;
  group.news_seen = news_;
  const auto& opened = open_call(now, std::move(call), std::move(found), out);
  book_.note_call(group, opened.id);
  if (opened.asked.empty()) close(now, opened.id, out);
}

std::vector<Market::Taken> Market::choose_by_figure(Instant now, const Call& call, std::vector<Standing>& offers) {
  std::vector<Taken> all;
  for (const auto& job : call.jobs) {
    const auto* entry = book_.find(job);
    if (entry == nullptr || entry->group != call.group)
      continue;  // the job has gone or changed since the call for bids
    const auto taken = take_best(now, call, job, offers);
    if (!taken) continue;
    if (taken->of->option.deferred) plan(*taken, *call.request);
    all.push_back(*taken);
  }
  return all;
}

std::optional<Market::Taken> Market::take_best(Instant now, const Call& call, const JobId& job,
                                               std::vector<Standing>& offers) {
  Standing* best = nullptr;
  Taken taken{.job = job};
  auto best_total = worst_rank;
  for (auto& offer : offers) {
    const bool has_ids = offer.asked != nullptr && !offer.option.deferred && !call.quote;
    if (has_ids && offer.used >= offer.asked->bid->bids.size()) continue;
    if (offer.asked != nullptr && passing_over_.passes_over(now, offer.option.site, job)) {
      offer.passed_over = true;
      continue;
    }
    // Jobs that took this offer earlier delay this one, unless the bidder has reserved units for each of them.
    const auto before = static_cast<double>(offer.used) * offer.share();
    const bool at_once = offer.option.start == Duration{0};
    const auto turns = offer.option.deferred || (at_once && has_ids) ? 0 : at_once ? std::floor(before + 1e-9) : before;
    const auto behind = time_limits(*call.request, turns);
    const auto total = rank_after(behind, call, job, offer);
    if (!total || *total >= best_total) continue;
    best = &offer;
    best_total = *total;
    taken = {job, best, has_ids ? offer.asked->bid->bids[offer.used] : BidId{}, behind};
  }
  if (best == nullptr) return std::nullopt;
  ++best->used;
  return taken;
}

// Returns the offer's rank if its start is delayed by `behind`. Returns nothing for an offer of a later hour if the job
// would miss its deadline, counting the rest of its array and the work that is already planned for that pool.
std::optional<OfferRank> Market::rank_after(Duration behind, const Call& call, const JobId& job,
                                            const Standing& offer) const {
  if (behind == Duration{0} && !offer.option.deferred) return offer.total;
  auto option = offer.option;
  option.start += behind;
  if (option.deferred) {
    const auto planned = planned_.find({option.site, offer.pool()});
    if (planned != planned_.end()) option.time_left -= planned->second;
    option.time_left -= time_limits(*call.request, view_.tasks_behind(job));
    if (!call.request->wishes.is_patient() || figures_of(option, *call.request).late) return std::nullopt;
  }
  return score_.card(option, *call.request).rank();
}

void Market::plan(const Taken& taken, const JobRequest& request) {
  const SitePool where{taken.of->option.site, taken.of->pool()};
  const auto work = time_limits(request, taken.of->share() * (1 + view_.tasks_behind(taken.job)));
  plans_[taken.job] = {where, work};
  planned_[where] += work;
}

void Market::drop_plan(const JobId& job) {
  const auto gone = plans_.extract(job);
  if (!gone) return;
  const auto& [where, work] = gone.mapped();
  if ((planned_[where] -= work) <= Duration{0}) planned_.erase(where);
}

std::optional<Duration> Market::late_start(Now now, const JobRequest& request,
                                           const std::vector<HomeOffer>& own) const {
  const auto found = survey(now, request, std::nullopt, nullptr);
  std::vector<Option> options;
  options.reserve(own.size() + found.candidates.size());
  for (const auto& offer : own) options.push_back(home_option(now.instant, request, offer, found.aims));
  for (const auto& candidate : found.candidates) options.push_back(candidate.option);
  std::optional<Duration> earliest;
  for (const auto& option : options) {
    if (!figures_of(option, request).late) return std::nullopt;
    earliest = std::min(earliest.value_or(forever), option.start + option.transfer);
  }
  return earliest;
}

}  // namespace hansa
