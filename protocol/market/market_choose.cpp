// Market: whose bid to take. Every bid id that came is awarded or released here, or on its late arrival.
#include <algorithm>

#include "protocol/market/market.hpp"
#include "protocol/wire/limits.hpp"

namespace hansa {
namespace {

// Why a bid that came may not be taken up.
bool is_alive(const AskedSite& asked, const MarketOptions& options, Instant now) {
  return asked.received + asked.bid->valid_for >= now + options.bid_life_min;
}

bool has_new_kind_of_decline(const Explanation& now, const Explanation& before) {
  return std::ranges::any_of(now.sites, [&](const ExplainedSite& site) {
    const auto is_alike = [&](const ExplainedSite& earlier) { return earlier.reason.code == site.reason.code; };
    return site.part == Part::declined && std::ranges::none_of(before.sites, is_alike);
  });
}

// Prices in two currencies can't be compared. The offer that is best without its price decides which one counts.
std::string currency_among(const Score& score, const JobRequest& request, const std::vector<Option>& offers,
                           const std::vector<std::string_view>& currencies) {
  const auto named = std::ranges::find_if(currencies, [](auto each) { return !each.empty(); });
  if (named == currencies.end() ||
      std::ranges::all_of(currencies, [&](auto each) { return currencies_match(each, *named); }))
    return {};
  auto options = offers;
  for (auto& option : options) {
    option.price_per_hour = 0;
    option.basis = {};
  }
  for (const auto& ranked : rank(score, request, options)) {
    if (!currencies[ranked.option].empty()) return std::string(currencies[ranked.option]);
  }
  return std::string(*named);
}

void pass_over_other_currencies(Call& call, const std::string& currency) {
  for (auto& site : call.asked) {
    if (!site.bid || site.not_paid || currencies_match(site.bid->terms->price.currency, currency)) continue;
    site.not_paid =
        Reason(ReasonCode::currency_of_job, {{"theirs", site.bid->terms->price.currency}, {"ours", currency}});
  }
}

// A call has the home of the job that joined its group last. But each waiting job is weighed by its own place in the
// queue, so the explanation must show that place.
void take_place_in_queue(Call& call, const JobId& job, const OrderBook& book, MarketView& view, Instant now) {
  const auto* entry = book.find(job);
  if (!call.home || entry == nullptr || !entry->at_home) return;
  call.home->start = view.home_start(job, now).value_or(call.home->start);
  call.home->looseness = 0;
}

}  // namespace

void Market::quote(Now now, QuoteId id, const Shared<JobRequest>& request, const std::optional<HomeOffer>& home,
                   Effects& out, std::vector<HomeOffer> others) {
  const JobId new_job;  // a quote is for one job, which no site has failed yet
  auto found = survey(now, *request, home, &new_job);
  Call call{.quote = id, .request = request, .home = home, .aims = found.aims, .own = std::move(others)};
  if (request->wishes.ranks_by_figure()) compare_all(call);
  keep_best(found, call.compares_all ? options_.compare_fanout : options_.quote_fanout, worst_rank);
  if (found.candidates.empty()) {
    call.not_asked = std::move(found.not_asked);
    call.left_out = found.left_out;
    return finish_quote(now, call);
  }
  open_call(now, std::move(call), std::move(found), out);
}

void Market::close(Now now, CallId id, Effects& out) {
  const auto node = calls_.extract(id);
  auto& call = node.mapped();
  calls_by_end_.erase({call.deadline, id});
  for (const auto& asked : call.asked) capacity_.give_back(asked.site, asked.expected_pool, asked.expected_units);
  if (call.quote) return finish_quote(now, call);
  auto bids = standings(now.instant, call);
  if (auto* group = book_.group(call.group)) {
    note_calls_in_vain(now.instant, call, *group);
    const auto awards =
        call.compares_all ? choose_by_figure(now.instant, call, bids) : choose(now.instant, call, *group, bids);
    if (!call.jobs.empty())
      take_place_in_queue(call, awards.empty() ? call.jobs.front() : awards.front().job, book_, view_, now.instant);
    const auto before = std::exchange(group->explanation, explain(now, call, bids, how_of(now.instant, call, bids)));
    if (!group->can_stay && awards.empty() && before && has_new_kind_of_decline(*group->explanation, *before))
      explain_again(call, *group);
    if (awards.size() == call.jobs.size()) {
      group->asked_at = Instant::min();  // there may be more where this came from
      if (awards.size() == limits::bids_per_call_max) {
        group->pause = Duration{0};
        retry_later(now.instant, *group);
      }
    } else {
      const auto doubled = std::min(2 * group->pause, options_.call_interval_max);
      group->pause = awards.empty() ? std::max(doubled, options_.call_interval) : options_.call_interval;
      retry_later(now.instant, *group);
    }
    group->has_had_award = group->has_had_award || !awards.empty();
    book_.note_call(*group, std::nullopt);
    decide(now.instant, call, *group, awards);
  }
  release_unused(call, bids, out);
  // A host may have told of room while the call was open.
  if (auto* group = book_.group(call.group); group != nullptr && has_heard_of_room(now.instant, *group))
    retry_by(now.instant, *group);
}

// Jobs without a place would keep the reasons of their first call, however long they wait.
void Market::explain_again(const Call& call, const OrderGroup& group) {
  for (const auto& job : call.jobs) {
    if (const auto* entry = book_.find(job); entry != nullptr && !entry->is_fresh && entry->group == group.id)
      verdicts_.push_back({.job = job, .kind = VerdictKind::nothing, .explanation = group.explanation});
  }
}

void Market::note_calls_in_vain(Instant now, const Call& call, OrderGroup& group) {
  for (const auto& asked : call.asked) {
    if (const auto known = group.asked_in_vain.find(asked.site); known != group.asked_in_vain.end())
      known->second.is_unpaid = false;
    if (!asked.has_answered() || call.starts_at_once(asked.site)) continue;
    auto& in_vain = group.asked_in_vain[asked.site] = {.at = now, .is_unpaid = asked.not_paid.has_value()};
    const auto* site = capacity_.find(asked.site);
    const auto said = [&](DeclineReason reason) { return asked.decline && asked.decline->reason == reason; };
    const bool by_rule = asked.not_paid || said(DeclineReason::policy) || said(DeclineReason::labels);
    if (by_rule && site != nullptr) in_vain.refused_with = site->units_free();
    if (!by_rule && asked.expected_units > 0) capacity_.doubt(asked.site);
  }
}

// Who gets which bid: in the order of the call the best that is left, if it gains enough over staying.
std::vector<Market::Taken> Market::choose(Instant now, const Call& call, const OrderGroup& group,
                                          std::vector<Standing>& bids) {
  std::vector<Taken> taken;
  for (const auto& job : call.jobs) {
    const auto* entry = book_.find(job);
    if (entry == nullptr || entry->group != group.id) continue;  // it wants no place any more, or another one
    auto* best = best_for(now, job, entry->at_home && view_.moves_of(job) + 1 >= options_.moves_max, bids);
    if (best == nullptr) continue;
    if (group.can_stay) {
      const auto home = home_total(now, group, job, call.aims);
      if (!home || home->plus(-margin_seconds(job)) <= best->total) continue;
    }
    if (best->asked->bid->earliest_start > Duration{0}) queued_at_[best->asked->site] = last_call_;
    taken.push_back({job, best, best->asked->bid->bids[best->used++]});
  }
  return taken;
}

HomeOffer Market::promise_of(Instant now, const Taken& taken) {
  const auto& standing = *taken.of;
  if (standing.own != nullptr) return *standing.own;
  const auto& bid = *standing.asked->bid;
  return {.site = standing.asked->site,
          .start = now + standing.option.start + (bid.deferred ? Duration{0} : standing.option.transfer + taken.behind),
          .pool = bid.pool,
          .model = bid.model,
          .tflops = bid.tflops,
          .price_per_hour = bid.price_per_hour,
          .preference = standing.option.preference,
          .terms = bid.terms,
          .energy_per_hour = bid.energy_per_hour,
          .deferred = bid.deferred};
}

Verdict Market::verdict_on(Instant now, const Taken& taken, const OrderGroup& group) {
  Verdict verdict{.job = taken.job,
                  .kind = taken.of->option.deferred ? VerdictKind::later : VerdictKind::home,
                  .site = taken.of->option.site,
                  .promise = promise_of(now, taken),
                  .explanation = group.explanation};
  if (taken.of->own != nullptr || taken.of->option.deferred) return verdict;
  const auto& store = taken.of->asked->bid->store;
  verdict.kind = VerdictKind::award;
  verdict.store = store.is_zero() ? capacity_.find(verdict.site)->record.store : store;
  verdict.units = taken.of->asked->units_each;
  verdict.bid = taken.bid;
  verdict.promise.order = group.order;
  verdict.was_at_home = book_.find(taken.job)->at_home;
  ++awards_[taken.job];
  return verdict;
}

void Market::decide(Instant now, const Call& call, OrderGroup& group, const std::vector<Taken>& awards) {
  const auto explanation = group.explanation;
  const bool can_stay = group.can_stay;
  const auto home = group.home.value_or(HomeOffer{});
  for (const auto& award : awards) verdicts_.push_back(verdict_on(now, award, group));
  for (const auto& award : awards) book_.erase(award.job);  // the group may be gone with its last job
  for (const auto& job : call.jobs) {
    const auto* entry = book_.find(job);
    if (entry == nullptr || !entry->is_fresh || entry->group != call.group) continue;
    verdicts_.push_back({.job = job,
                         .kind = can_stay ? VerdictKind::home : VerdictKind::nothing,
                         .promise = home,
                         .explanation = explanation});
    book_.settle(job);
  }
}

void Market::release_unused(const Call& call, const std::vector<Standing>& standings, Effects& out) {
  for (const auto& asked : call.asked) {
    if (!asked.bid) continue;
    std::size_t used = 0;
    for (const auto& standing : standings) used += standing.asked == &asked && !asked.bid->deferred ? standing.used : 0;
    const auto& bids = asked.bid->bids;
    capacity_.take(asked.site, asked.bid->pool, used * asked.units_each);
    if (used == bids.size()) continue;
    out.send.push_back({asked.site, Release{.bids = {bids.begin() + static_cast<std::ptrdiff_t>(used), bids.end()}}});
  }
}

// A bid for later holds nothing: calls that were open together were all offered the same gap, which one job has taken.
// A job that has no other queue takes it all the same.
bool Market::is_overtaken(const Call& call, const AskedSite& asked) const {
  if (call.quote || !call.home || asked.bid->earliest_start <= Duration{0}) return false;
  const auto queued = queued_at_.find(asked.site);
  return queued != queued_at_.end() && call.id <= queued->second;
}

// The offers that may be taken up, best first. They become the basis of the call's aims.
std::vector<Market::Standing> Market::standings(Instant now, Call& call) const {
  std::vector<Standing> found;
  std::vector<Option> options;
  std::vector<std::string_view> currencies;
  for (const auto& site : call.asked) {
    if (!site.bid || (site.bid->deferred && !call.compares_all)) continue;
    if (!call.quote && !site.bid->deferred && (site.bid->bids.empty() || !is_alive(site, options_, now))) continue;
    if (!call.quote && view_.link(site.site).state != MemberState::alive) continue;
    if (site.not_paid || is_overtaken(call, site)) continue;
    found.emplace_back().asked = &site;
    options.push_back(option_of(site, call, now));
    currencies.emplace_back(site.bid->terms->price.currency);
  }
  if (const auto currency = currency_among(score_, *call.request, options, currencies); !currency.empty()) {
    pass_over_other_currencies(call, currency);
    return standings(now, call);
  }
  for (std::size_t i = 0; call.compares_all && i < call.own.size(); ++i) {
    found.emplace_back().own = &call.own[i];
    options.push_back(home_option(now, *call.request, call.own[i], call.aims));
  }
  set_basis(now, *call.request, options, call.home, call.aims);
  for (auto& option : options) option.basis = call.aims.basis;
  std::vector<Standing> standings;
  for (auto& ranked : rank(score_, *call.request, options)) {
    const auto& whose = found[ranked.option];
    standings.push_back({whose.asked, whose.own, options[ranked.option], std::move(ranked.card), ranked.total});
  }
  return standings;
}

Market::Standing* Market::best_for(Instant now, const JobId& job, bool only_at_once,
                                   std::vector<Standing>& standings) const {
  for (auto& standing : standings) {
    if (standing.used >= standing.asked->bid->bids.size()) continue;
    if (only_at_once && standing.asked->bid->earliest_start > Duration{0}) continue;
    if (!passing_over_.passes_over(now, standing.asked->site, job)) return &standing;
  }
  return nullptr;
}

// Nothing was held, so nothing is chosen in earnest: it marks what an award would have gone to.
void Market::finish_quote(Now now, Call& call) {
  auto bids = standings(now.instant, call);
  if (call.compares_all) {
    take_best(now.instant, call, {}, bids);
    return quotes_.push_back({*call.quote, explain(now, call, bids, how_of(now.instant, call, bids))});
  }
  const auto home =
      call.home ? std::optional(total_at_home(now.instant, *call.request, *call.home, call.aims)) : std::nullopt;
  const bool stays = call.home && call.home->is_good_enough(now.instant, *call.request) &&
                     !fits_better_elsewhere(now, {}, *call.request, *call.home);
  const bool away = !stays && !bids.empty() && (!home || home->plus(-seconds(options_.margin)) > bids.front().total);
  if (away) bids.front().used = 1;
  auto explanation =
      *explain(now, call, bids, away || !home ? how_of(now.instant, call, bids) : Reason(ReasonCode::runs_here));
  if (!away && home) explanation.sites.front().chosen = 1;
  quotes_.push_back({*call.quote, std::make_shared<const Explanation>(std::move(explanation))});
}

}  // namespace hansa
