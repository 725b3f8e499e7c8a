// Market: whose bid to take. Every bid id that came is awarded or released here, or on its late arrival.
#include <algorithm>
#include <limits>

#include "protocol/market/market.hpp"
#include "protocol/wire/decline_text.hpp"

namespace hansa {
namespace {

// Why a bid that came may not be taken up.
bool is_alive(const AskedSite& asked, const MarketOptions& options, Instant now) {
  return asked.received + asked.bid->valid_for >= now + options.bid_life_min;
}

}  // namespace

void Market::quote(Now now, QuoteId id, const Shared<JobRequest>& request, const std::optional<HomeOffer>& home,
                   Effects& out) {
  auto found = survey(now.instant, *request, home, nullptr);
  keep_best(found, options_.quote_fanout, std::numeric_limits<double>::infinity());
  Call call{.quote = id, .request = request, .home = home};
  if (found.candidates.empty()) {
    call.not_asked = std::move(found.not_asked);
    call.left_out = found.left_out;
    return finish_quote(now, call);
  }
  open_call(now, std::move(call), std::move(found), out);
}

void Market::close(Now now, CallId id, Effects& out) {
  const auto node = calls_.extract(id);
  const auto& call = node.mapped();
  calls_by_end_.erase({call.deadline, id});
  for (const auto& asked : call.asked) capacity_.give_back(asked.site, asked.expected_pool, asked.expected_units);
  if (call.quote) return finish_quote(now, call);
  const auto reference = reference_of(call);
  auto bids = standings(now.instant, call, reference);
  if (auto* group = book_.group(call.group)) {
    for (const auto& asked : call.asked) {
      if (!asked.decline && !asked.not_paid && !(asked.bid && asked.bid->earliest_start > Duration{0})) continue;
      auto& in_vain = group->asked_in_vain[asked.site] = {.at = now.instant};
      const auto* site = capacity_.find(asked.site);
      const bool by_rule = asked.not_paid || (asked.decline && asked.decline->reason == DeclineReason::policy);
      if (by_rule && site != nullptr) in_vain.refused_with = site->units_free();
    }
    const auto awards = choose(now.instant, call, *group, bids, reference);
    group->explanation = explain(now, call, bids, reference, how_of(now.instant, call, bids));
    if (awards.size() == call.jobs.size()) {
      group->asked_at = Instant::min();  // there may be more where this came from
    } else {
      group->pause = awards.empty() ? std::clamp(2 * group->pause, options_.call_interval, options_.call_interval_max)
                                    : options_.call_interval;
      retry_later(now.instant, *group);
    }
    book_.note_call(*group, std::nullopt);
    decide(now.instant, call, *group, awards);
  }
  release_unused(call, bids, out);
}

// Who gets which bid: in the order of the call the best that is left, if it gains enough over staying.
std::vector<Market::Taken> Market::choose(Instant now, const Call& call, const OrderGroup& group,
                                          std::vector<Standing>& bids, double reference_tflops) {
  std::vector<Taken> taken;
  for (const auto& job : call.jobs) {
    const auto* entry = book_.find(job);
    if (entry == nullptr || entry->group != group.id) continue;  // it wants no place any more, or another one
    auto* best = best_for(now, job, entry->at_home && view_.moves_of(job) + 1 >= options_.moves_max, bids);
    if (best == nullptr) continue;
    if (group.can_stay) {
      const auto home = home_total(now, group, job, reference_tflops);
      if (!home || *home - margin_seconds(job) <= best->total) continue;
    }
    if (best->asked->bid->earliest_start > Duration{0}) queued_at_[best->asked->site] = last_call_;
    taken.push_back({job, best, best->asked->bid->bids[best->used++]});
  }
  return taken;
}

HomeOffer Market::promise_of(Instant now, const Standing& standing) {
  const auto& bid = *standing.asked->bid;
  return {.site = standing.asked->site,
          .start = now + standing.option.start + standing.option.transfer,
          .pool = bid.pool,
          .model = bid.model,
          .tflops = bid.tflops,
          .price_per_hour = bid.price_per_hour,
          .preference = standing.option.preference,
          .terms = bid.terms};
}

void Market::decide(Instant now, const Call& call, OrderGroup& group, const std::vector<Taken>& awards) {
  const auto explanation = group.explanation;
  const bool can_stay = group.can_stay;
  const auto order = group.order;
  const auto home = group.home.value_or(HomeOffer{});
  for (const auto& award : awards) {  // the group may be gone with its last job
    const auto& asked = *award.of->asked;
    const auto& store = asked.bid->store;
    verdicts_.push_back({.job = award.job,
                         .kind = VerdictKind::award,
                         .site = asked.site,
                         .store = store.is_zero() ? capacity_.find(asked.site)->record.store : store,
                         .bid = award.bid,
                         .promise = promise_of(now, *award.of),
                         .was_at_home = book_.find(award.job)->at_home,
                         .explanation = explanation});
    verdicts_.back().promise.order = order;
    ++awards_[award.job];
    book_.erase(award.job);
  }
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
    for (const auto& standing : standings) used += standing.asked == &asked ? standing.used : 0;
    const auto& bids = asked.bid->bids;
    capacity_.take(asked.site, asked.bid->pool, used * asked.units_each);
    if (used == bids.size()) continue;
    out.send.push_back({asked.site, Release{.bids = {bids.begin() + static_cast<std::ptrdiff_t>(used), bids.end()}}});
  }
}

double Market::reference_of(const Call& call) const {
  if (call.home && call.home->tflops > 0) return call.home->tflops;
  double slowest = 0;
  for (const auto& asked : call.asked) {
    if (asked.bid && asked.bid->tflops > 0 && (slowest <= 0 || asked.bid->tflops < slowest))
      slowest = asked.bid->tflops;
  }
  return slowest;
}

// A bid for later holds nothing: calls that were open together were all offered the same gap, which one job has taken.
// A job that has no other queue takes it all the same.
bool Market::is_overtaken(const Call& call, const AskedSite& asked) const {
  if (call.quote || !call.home || asked.bid->earliest_start <= Duration{0}) return false;
  const auto queued = queued_at_.find(asked.site);
  return queued != queued_at_.end() && call.id <= queued->second;
}

// The bids that may be taken up, best first.
std::vector<Market::Standing> Market::standings(Instant now, const Call& call, double reference_tflops) const {
  std::vector<const AskedSite*> asked;
  std::vector<Option> options;
  for (const auto& site : call.asked) {
    if (!site.bid || (!call.quote && (site.bid->bids.empty() || !is_alive(site, options_, now)))) continue;
    if (!call.quote && view_.link(site.site).state != MemberState::alive) continue;
    if (site.not_paid || is_overtaken(call, site)) continue;
    asked.push_back(&site);
    options.push_back(option_of(site, *call.request, now));
    options.back().reference_tflops = reference_tflops;
  }
  std::vector<Standing> standings;
  for (auto& ranked : rank(score_, *call.request, options)) {
    standings.push_back({asked[ranked.option], options[ranked.option], std::move(ranked.card), ranked.total});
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

// What was decided.
Reason Market::how_of(Instant now, const Call& call, const std::vector<Standing>& bids) const {
  if (bids.empty()) return ReasonCode::no_usable_bid;
  const auto& best = bids.front();
  Reason how(ReasonCode::starts_there,
             {{"site", best.asked->site.value}, {"start_s", best.option.start + best.option.transfer}});
  if (!call.home) return how;
  const auto& waits_at = call.home->site.value;
  const bool is_self = waits_at.empty();
  if (best.used > 0) {
    how.code = is_self ? ReasonCode::sooner_than_here : ReasonCode::sooner_than_there;
  } else {
    how.code = is_self ? ReasonCode::gains_little_here : ReasonCode::gains_little_there;
  }
  if (!is_self) how.values.emplace_back("host", waits_at);
  how.values.emplace_back("here_s", std::max(Duration{0}, call.home->start - now));
  return how;
}

ExplainedSite Market::explain_home(Instant now, const Call& call, double reference_tflops) const {
  const auto& home = *call.home;
  const Option option = home_option(now, home, reference_tflops);
  return {.site = option.site,
          .part = Part::home,
          .pool = home.pool,
          .model = home.model,
          .start = option.start,
          .tflops = home.tflops,
          .price_per_hour = home.price_per_hour,
          .card = score_.card(option, *call.request),
          .terms = home.terms};
}

ExplainedSite Market::explain_asked(const AskedSite& asked, const std::vector<Standing>& standings,
                                    bool closed_early) const {
  ExplainedSite line{.site = asked.site, .part = Part::asked, .reason = ReasonCode::no_answer};
  if (closed_early) line.reason = ReasonCode::closed_early;
  if (asked.decline) {
    line.part = Part::declined;
    line.reason = reason_of(*asked.decline);
  }
  if (!asked.bid) return line;
  if (asked.not_paid) return {.site = asked.site, .part = Part::declined, .reason = *asked.not_paid};
  line.terms = asked.bid->terms;
  line.part = Part::bid;
  line.reason = {};
  line.pool = asked.bid->pool;
  line.model = asked.bid->model;
  line.offered = static_cast<std::uint32_t>(asked.bid->bids.size());
  const auto standing =
      std::find_if(standings.begin(), standings.end(), [&](const auto& s) { return s.asked == &asked; });
  if (standing == standings.end()) {
    line.reason = ReasonCode::bid_expired;
    return line;
  }
  line.start = standing->option.start;
  line.transfer = standing->option.transfer;
  line.tflops = standing->option.tflops;
  line.price_per_hour = standing->option.price_per_hour;
  line.chosen = static_cast<std::uint32_t>(standing->used);
  line.card = standing->card;
  return line;
}

SharedExplanation Market::explain(Now now, const Call& call, const std::vector<Standing>& standings,
                                  double reference_tflops, Reason how) const {
  Explanation explanation{.at = now.wall,
                          .jobs = static_cast<std::uint32_t>(std::max<std::size_t>(1, call.jobs.size())),
                          .score = std::string(score_.name()),
                          .how = std::move(how)};
  if (call.home) explanation.sites.push_back(explain_home(now.instant, call, reference_tflops));
  const bool closed_early = now.instant < call.deadline;
  for (const auto& asked : call.asked) {
    explanation.sites.push_back(explain_asked(asked, standings, closed_early));
    if (asked.bid && !call.request->volumes.empty()) explanation.sites.back().missing_bytes = asked.bid->missing_bytes;
  }
  explanation.sites.insert(explanation.sites.end(), call.not_asked.begin(), call.not_asked.end());
  explanation.sites_left_out = call.left_out;
  return std::make_shared<const Explanation>(std::move(explanation));
}

// Nothing was held, so nothing is chosen in earnest: it marks what an award would have gone to.
void Market::finish_quote(Now now, const Call& call) {
  const auto reference = reference_of(call);
  auto bids = standings(now.instant, call, reference);
  const auto home =
      call.home ? std::optional(total_at_home(now.instant, *call.request, *call.home, reference)) : std::nullopt;
  const bool stays = call.home && call.home->is_good_enough(now.instant, *call.request);
  const bool away = !stays && !bids.empty() && (!home || *home - seconds(options_.margin) > bids.front().total);
  if (away) bids.front().used = 1;
  auto explanation = *explain(now, call, bids, reference,
                              away || !home ? how_of(now.instant, call, bids) : Reason(ReasonCode::runs_here));
  if (!away && home) explanation.sites.front().chosen = 1;
  quotes_.push_back({*call.quote, std::make_shared<const Explanation>(std::move(explanation))});
}

}  // namespace hansa
