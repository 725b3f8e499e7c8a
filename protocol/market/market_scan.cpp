// Market: when to ask, and for which jobs. Fresh ones at once; those that wait when gossip crosses their need.
#include <algorithm>

#include "protocol/market/market.hpp"
#include "protocol/wire/limits.hpp"

namespace hansa {
namespace {

bool wants_only_room(Instant now, const OrderGroup& group) {
  return group.can_stay && group.fresh.empty() && now < group.compare_at;
}

bool is_paused(Instant now, const OrderGroup& group, const MarketOptions& options) {
  return group.asked_at != Instant::min() && now < group.asked_at + options.call_interval;
}

}  // namespace

bool Market::may_ask(Instant now, const OrderGroup& group) const {
  if (group.call) return false;
  if (group.asked_at == Instant::min()) return true;
  if (is_paused(now, group, options_)) return has_heard_of_room(now, group);
  return now >= group.asked_at + group.pause || has_news(now, group);
}

// A bid holds units until it is released, which changes its site's digest. If that counted as news, jobs that can't pay
// would answer the echo of each call with the next one. So only a change at another site counts, and not room that the
// last call already left aside. A job for which money has come is fresh again.
bool Market::has_news(Instant now, const OrderGroup& group) const {
  const auto is_unpaid = [&](const auto& entry) {
    const auto asked = group.asked_in_vain.find(entry.first);
    return asked != group.asked_in_vain.end() && asked->second.is_unpaid;
  };
  if (group.news_seen >= news_) return false;
  if (!group.fresh.empty() || std::ranges::none_of(group.asked_in_vain, is_unpaid)) return true;
  return std::ranges::any_of(capacity_.sites(), [&](const auto& entry) {
    const auto& site = entry.second;
    const bool has_changed = std::max(site.digest_at, site.freed_at) > group.asked_at;
    return has_changed && !is_unpaid(entry) && shows_room(now, group, site) &&
           !why_not_asked(now, site, *group.request, nullptr);
  });
}

// Whether a host has said since the group's last call that a finished run has left room for one of its jobs. Jobs that
// rank by a figure must compare all sites, which is too costly to do for each freed core.
bool Market::has_heard_of_room(Instant now, const OrderGroup& group) const {
  if (!group.has_had_award || group.compares_all()) return false;
  return std::ranges::any_of(capacity_.sites(), [&](const auto& entry) {
    const auto& site = entry.second;
    return site.freed_at > group.asked_at && shows_room(now, group, site) &&
           !why_not_asked(now, site, *group.request, nullptr);
  });
}

std::vector<const CapacityView::Site*> Market::sites_with_room() const {
  std::vector<const CapacityView::Site*> sites;
  for (const auto& [name, site] : capacity_.sites()) {
    if (site.has_room()) sites.push_back(&site);
  }
  return sites;
}

// Jobs in a queue ask only for free units until it is their time to compare.
bool Market::is_scan_of_use(Instant now) const {
  return !book_.unqueued().empty() || book_.has_to_compare(now) || !sites_with_room().empty();
}

// Where no queue takes them, fair shares decide here: hosts give what is free to the call that comes first.
void Market::ask_for_lighter(Now now, const OrderGroup& group, Effects& out) {
  constexpr std::size_t lighter_max = 4;
  std::vector<OrderGroup*> lighter;
  for (const auto& [owner, groups] : book_.unqueued()) {
    auto* first = book_.group(*groups.begin());
    const bool may = !first->call && first->size() > 0 && now.instant >= first->asked_at + options_.call_interval;
    if (may && view_.goes_before(owner, *group.owner, now.instant)) lighter.push_back(first);
  }
  for (std::size_t i = 0; i < lighter_max && !lighter.empty() && calls_.size() + 1 < options_.calls_open_max; ++i) {
    const auto next = std::ranges::min_element(lighter, [&](const OrderGroup* one, const OrderGroup* other) {
      return view_.goes_before(*one->owner, *other->owner, now.instant);
    });
    ask_for(now, **next, out);
    lighter.erase(next);
  }
}

void Market::ask_for_fresh(Now now, Effects& out) {
  for (std::size_t i = 0; i < options_.calls_open_max && calls_.size() < options_.calls_open_max; ++i) {
    if (book_.unasked().empty()) return;
    auto& group = *book_.group(*book_.unasked().begin());
    if (!may_ask(now.instant, group)) {
      settle_fresh(group, group.explanation, {});
    } else {
      if (group.owner) ask_for_lighter(now, group, out);
      ask_for(now, group, out);
    }
  }
}

// In turns, so many a tick: 64,000 different jobs that wait are looked at over some seconds.
void Market::scan_waiting(Now now, Effects& out) {
  const bool retry = !retries_.empty() && retries_.begin()->first <= now.instant;
  if ((groups_to_visit_ == 0 && !retry) || now.instant < scan_next_) return;
  const auto sites = std::max<std::size_t>(1, capacity_.sites().size());
  const auto visits = std::clamp<std::size_t>(options_.scan_sites_max / sites, 1, options_.scan_groups_max);
  auto with_room = sites_with_room();
  for (std::size_t i = 0; i < visits && calls_.size() < options_.calls_open_max; ++i) {
    auto* group = next_to_look_at(now.instant, !with_room.empty() || !book_.unqueued().empty());
    if (group == nullptr) break;
    if (group->waiting.empty() || group->call) continue;
    const auto has_room = [&](const auto* site) { return shows_room(now.instant, *group, *site); };
    if (!may_ask(now.instant, *group)) {
      const bool has_good_news = has_news(now.instant, *group) && std::ranges::any_of(with_room, has_room);
      if (has_good_news) retry_by(group->asked_at + options_.call_interval, *group);
      continue;
    }
    if (wants_only_room(now.instant, *group) && std::ranges::none_of(with_room, has_room)) continue;
    if (group->owner) ask_for_lighter(now, *group, out);
    ask_for(now, *group, out);
    std::erase_if(with_room, [](const auto* site) { return !site->has_room(); });
  }
  scan_next_ = now.instant + options_.scan_pace;
}

// Those whose pause is over, then the others in a circle. While nothing is free, only those whose time to compare has
// come: the rest would find nothing, however many they are.
OrderGroup* Market::next_to_look_at(Instant now, bool visits_all) {
  while (!retries_.empty() && retries_.begin()->first <= now) {
    auto* group = book_.group(retries_.begin()->second);
    retries_.erase(retries_.begin());
    if (group == nullptr) continue;  // nobody wants anything of the kind any more
    group->retry_at.reset();
    return group;
  }
  if (groups_to_visit_ == 0) return nullptr;
  if (!visits_all) {
    auto* due = book_.take_to_compare(now);
    if (due != nullptr && !may_ask(now, *due)) book_.set_compare_at(*due, now + options_.call_interval);
    if (!calls_.empty()) return due;  // they may give back what they took: the scan then goes on where it was
    if (due == nullptr) groups_to_visit_ = 0;
    scan_at_ = {Instant::min(), 0};
    return due;
  }
  --groups_to_visit_;
  auto* group = book_.group_after(scan_at_);
  scan_at_ = group != nullptr && groups_to_visit_ > 0 ? OrderBook::Turn{group->order, group->id}
                                                      : OrderBook::Turn{Instant::min(), 0};
  return group;
}

// The losers of a race for the same units must not race again all at once: chance stretches the pause by up to half.
void Market::retry_later(Instant now, OrderGroup& group) {
  if (const auto before = std::exchange(group.retry_at, std::nullopt)) retries_.erase({*before, group.id});
  const auto pause = static_cast<double>(group.pause.count()) * (1 + rng_.unit() / 2);
  retry_by(std::max(now, group.asked_at) + Duration{static_cast<std::int64_t>(pause)}, group);
}

void Market::retry_by(Instant at, OrderGroup& group) {
  if (group.retry_at && *group.retry_at <= at) return;
  if (group.retry_at) retries_.erase({*group.retry_at, group.id});
  group.retry_at = at;
  retries_.emplace(at, group.id);
}

// A site that had none after all is asked again when it has told something new, or after a long pause. Units that its
// policy keeps from guests stay free: only more of them are news.
bool Market::shows_room(Instant now, const OrderGroup& group, const CapacityView::Site& site) const {
  const auto free = site.units_free();
  if (free == 0) return false;
  if (const auto asked = group.asked_in_vain.find(site.record.site); asked != group.asked_in_vain.end()) {
    const auto& in_vain = asked->second;
    const bool has_changed = std::max(site.digest_at, site.freed_at) > in_vain.at && free > in_vain.refused_with;
    if (!has_changed && now < in_vain.at + options_.compare_again) return false;
  }
  const auto outlooks = open_outlooks(now, site, *group.request);
  return std::any_of(outlooks.begin(), outlooks.end(), [](const Outlook& outlook) { return outlook.at_once > 0; });
}

void Market::keep_those_with_room(Instant now, const OrderGroup& group, Survey& survey) const {
  std::erase_if(survey.candidates, [&](const Candidate& candidate) {
    if (shows_room(now, group, *capacity_.find(candidate.option.site))) return false;
    leave_out(survey, {.site = candidate.option.site, .reason = ReasonCode::no_gain_expected});
    return true;
  });
}

// Of candidates that are in order: those that have room for all jobs, and `spare` more.
void Market::keep_enough(Survey& survey, std::size_t jobs, std::size_t spare) const {
  auto& candidates = survey.candidates;
  std::size_t needed = 0;
  for (std::uint64_t room = 0; needed < candidates.size() && room < jobs; ++needed)
    room += candidates[needed].outlook.at_once;
  for (; candidates.size() > needed + spare; candidates.pop_back())
    leave_out(survey, {.site = candidates.back().option.site, .reason = ReasonCode::others_better});
}

// Opens a call for those of the group who could gain by it; the fresh ones who could not get their verdict.
void Market::ask_for(Now now, OrderGroup& group, Effects& out) {
  const bool wants_room = wants_only_room(now.instant, group) || is_paused(now.instant, group, options_);
  const auto doublings_max = group.request->wishes.is_patient() ? 0u : 6u;  // its queue may slip past its deadline
  if (!wants_room)
    book_.set_compare_at(group,
                         now.instant + options_.compare_again * (1 << std::min(group.comparisons++, doublings_max)));
  const auto* sole_job =
      group.size() > 1 ? nullptr : &(group.fresh.empty() ? group.waiting : group.fresh).begin()->second;
  auto found = survey(now, *group.request, group.home, sole_job);
  if (wants_room) keep_those_with_room(now.instant, group, found);
  auto total_max = worst_rank;
  Call call{.group = group.id, .request = group.request, .home = group.home, .aims = found.aims, .own = group.others};
  if (group.compares_all() && (group.home || !group.others.empty() || !found.candidates.empty()))
    return ask_everybody(now, group, std::move(call), std::move(found), out);
  call.jobs = who_could_gain(now.instant, group, found, total_max);
  if (call.jobs.empty()) return stay(now, group, std::move(call), std::move(found));
  const bool compares_again = group.can_stay && group.fresh.empty() && !wants_room;
  const auto fanout = compares_again ? std::min<std::size_t>(options_.fanout, 4) : options_.fanout;
  const bool has_volumes = group.request->may_send_volumes();  // only a bid tells which site has them
  // The soonest sites may all be too dear, or lend nothing.
  const bool is_limited = group.request->home->has_cost_limit() || group.request->reclaimable.holds();
  keep_best(found,
            std::max({fanout, has_volumes ? options_.quote_fanout : 0, is_limited ? options_.compare_fanout : 0}),
            total_max);
  // Only a bid tells a guest's price. A job without a home has nowhere to wait if the few decline.
  if (group.can_stay && !has_volumes && !is_limited && !group.request->wishes.ranks_by_figure())
    keep_enough(found, call.jobs.size(), group.pause > options_.call_interval ? options_.fanout : wants_room ? 0 : 1);
  const std::set<JobId> asked_for(call.jobs.begin(), call.jobs.end());
  const bool full = call.jobs.size() >= limits::bids_per_call_max && book_.find(call.jobs.back())->is_fresh;
  group.asked_at = now.instant;
  group.news_seen = news_;
  book_.note_call(group, open_call(now, std::move(call), std::move(found), out).id);
  const bool others = std::any_of(group.fresh.begin(), group.fresh.end(),
                                  [&](const auto& fresh) { return !asked_for.contains(fresh.second); });
  if (full || !others) return;  // when it is full, the other fresh ones come next
  settle_fresh(group, explain(now, {.request = group.request, .home = group.home}, {}, ReasonCode::starts_here_soon),
               asked_for);
}

// Nobody gains by asking.
void Market::stay(Now now, OrderGroup& group, Call call, Survey found) {
  const bool isolated = view_.isolated();
  const bool nobody = found.candidates.empty();
  keep_best(found, 0, best_rank);
  call.not_asked = std::move(found.not_asked);
  call.left_out = found.left_out;
  const auto how = isolated ? ReasonCode::asks_nobody : nobody ? ReasonCode::nobody_to_ask : ReasonCode::nobody_better;
  group.explanation = explain(now, call, {}, how);
  settle_fresh(group, group.explanation, {});
}

// Those who wait first, then the fresh, in the order of placing. `total_max` is the most that a place may count and
// still be a gain to one of them.
std::vector<JobId> Market::who_could_gain(Instant now, const OrderGroup& group, const Survey& survey,
                                          OfferRank& total_max) {
  std::vector<JobId> jobs;
  if (survey.candidates.empty()) return jobs;
  auto best = worst_rank;
  for (const auto& candidate : survey.candidates) best = std::min(best, candidate.at_best);
  const bool has_room = std::any_of(survey.candidates.begin(), survey.candidates.end(),
                                    [](const Candidate& each) { return each.outlook.at_once > 0; });
  auto worst_at_home = best_rank;
  const auto consider = [&](const JobId& job) {
    if (book_.find(job)->at_home && view_.moves_of(job) + (has_room ? 0 : 1) >= options_.moves_max) return;
    const auto home = group.can_stay ? home_total(now, group, job, survey.aims) : worst_rank;
    if (!home || home->plus(-margin_seconds(job)) <= best) return;
    worst_at_home = std::max(worst_at_home, home->plus(-margin_seconds(job)));
    jobs.push_back(job);
  };
  for (auto at = first_to_gain(now, group, survey, best);
       at != group.waiting.end() && jobs.size() < limits::bids_per_call_max; ++at) {
    consider(at->second);
  }
  for (auto at = group.fresh.begin(); at != group.fresh.end() && jobs.size() < limits::bids_per_call_max; ++at) {
    consider(at->second);
  }
  total_max = worst_at_home;
  return jobs;
}

// Who stands further back waits longer, so the first who could gain is found by halving.
OrderLine::const_iterator Market::first_to_gain(Instant now, const OrderGroup& group, const Survey& survey,
                                                const OfferRank& best_total) {
  const auto& waiting = group.waiting;
  if (waiting.empty() || !group.can_stay) return waiting.begin();
  auto low = waiting.begin()->first;
  auto high = waiting.rbegin()->first + 1;
  while (low < high) {
    const auto middle = low + (high - low) / 2;
    const auto at = waiting.lower_bound(middle);
    const auto home = at == waiting.end() ? std::optional(worst_rank) : home_total(now, group, at->second, survey.aims);
    if (home && home->plus(-seconds(options_.margin)) > best_total) {
      high = middle;
    } else {
      low = middle + 1;
    }
  }
  return waiting.lower_bound(low);
}

void Market::settle_fresh(OrderGroup& group, const SharedExplanation& explanation, const std::set<JobId>& but) {
  std::vector<JobId> settled;
  for (const auto& [number, job] : group.fresh) {
    if (!but.contains(job)) settled.push_back(job);
  }
  const auto kind = group.can_stay ? VerdictKind::home : VerdictKind::nothing;
  for (const auto& job : settled) {
    verdicts_.push_back(
        {.job = job, .kind = kind, .promise = group.home.value_or(HomeOffer{}), .explanation = explanation});
    book_.settle(job);
  }
}

double Market::margin_seconds(const JobId& job) const {
  const auto found = awards_.find(job);
  const auto doublings = found == awards_.end() ? 0 : std::min(found->second, options_.margin_doublings_max);
  return seconds(options_.margin) * static_cast<double>(std::uint64_t{1} << doublings);
}

// What staying counts for one job; nothing when it is under way already.
std::optional<OfferRank> Market::home_total(Instant now, const OrderGroup& group, const JobId& job, const Aims& aims) {
  auto home = group.home.value_or(HomeOffer{});
  if (book_.find(job)->at_home) {  // its place in the own queue has moved since
    const auto start = view_.home_start(job, now);
    if (!start) return std::nullopt;
    home.start = *start;
    home.looseness = 0;  // a job never leaves a queue only to fill a gap
  }
  return total_at_home(now, *group.request, home, aims);
}

Option Market::home_option(Instant now, const JobRequest& request, const HomeOffer& home, const Aims& aims) const {
  const bool is_self = home.site.value.empty();
  const Option option{
      .site = is_self ? self_ : home.site,
      .is_self = is_self,
      .start = std::max(Duration{0}, home.start - now),
      .tflops = home.tflops,
      .price_per_hour = view_.resells(request) ? view_.selling_price(request, home) : home.price_per_hour,
      .preference = home.preference,
      .expected_delay = is_self ? Duration{0} : view_.expected_delay(home.site, now),
      .energy_per_hour = home.energy_per_hour,
      .deferred = home.deferred,
      .looseness = home.looseness};
  return aims.applied(option, now, request, home.pool, home.model);
}

// After a restart the terms of a queue are unknown. Its jobs then move only for their deadline or a broken promise.
OfferRank Market::total_at_home(Instant now, const JobRequest& request, const HomeOffer& home, const Aims& aims) const {
  auto total = score_.card(home_option(now, request, home, aims), request).rank();
  if (home.pool.empty() && total.drawback == Drawback::co2_unknown) total.drawback = Drawback::none;
  return total;
}

}  // namespace hansa
