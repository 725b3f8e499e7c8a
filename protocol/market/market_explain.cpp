// Market: how a choice was made, for `hansa why` and for quotes.
#include <algorithm>
#include <iterator>

#include "messages/outlook.hpp"
#include "protocol/market/market.hpp"
#include "protocol/market/what_decided.hpp"
#include "protocol/wire/decline_text.hpp"

namespace hansa {

// Sites without a score made no usable offer, and come last.
static void sort_by_rank(std::vector<ExplainedSite>& lines) {
  std::ranges::stable_sort(
      lines, {}, [](const ExplainedSite& line) { return std::pair(line.card.terms.empty(), line.card.rank()); });
}

static Reason start_of_offer(const Option& offer) {
  return {ReasonCode::starts_there, {{"site", offer.site.value}, {"start_s", offer.start + offer.transfer}}};
}

// For a bid that is ahead by its start: both starts, and whether the gain was enough.
static Reason both_starts(const Option& bid, const Option& home, bool is_taken) {
  auto how = start_of_offer(bid);
  if (is_taken) {
    how.code = home.is_self ? ReasonCode::sooner_than_here : ReasonCode::sooner_than_there;
  } else {
    how.code = home.is_self ? ReasonCode::gains_little_here : ReasonCode::gains_little_there;
  }
  if (!home.is_self) how.values.emplace_back("host", home.site.value);
  how.values.emplace_back("here_s", home.start);
  return how;
}

// `home` is the place where the job would wait otherwise, which may be another site's queue.
static Reason how_against_home(const ScoredOffer& bid, const ScoredOffer& home, bool is_taken,
                               const JobRequest& request, const std::string& currency) {
  if (is_taken && bid.option.looseness < home.option.looseness)
    return {ReasonCode::fills_gap, {{"site", bid.option.site.value}}};
  const bool is_ahead = bid.card.rank() < home.card.rank();
  auto decided = is_ahead ? what_decided(bid, home, request, currency) : what_decided(home, bid, request, currency);
  if (is_ahead && decided.code == ReasonCode::decided_by_start) return both_starts(bid.option, home.option, is_taken);
  auto how = start_of_offer(bid.option);
  if (is_ahead && !is_taken) decided = Reason(ReasonCode::not_worth_moving, {{"site", home.option.site.value}});
  how.add(std::move(decided));
  return how;
}

Reason Market::how_by_figure(const Call& call, const Standing& best) {
  const auto figures = figures_of(best.option, *call.request);
  const ReasonValue site("site", best.option.site.value);
  if (figures.late) return {ReasonCode::earliest_offer, {site}};
  const auto& terms = best.asked ? *best.asked->bid->terms : *best.own->terms;
  const ReasonValue cost("cost", cost_in_sentence(figures.cost, terms.price.currency));
  if (!call.request->wishes.greenest) return {ReasonCode::cheapest_offer, {site, cost, {"pool", best.pool()}}};
  if (!figures.energy.knows_co2) return {ReasonCode::co2_unknown, {site, cost}};
  return {ReasonCode::greenest_offer, {site, {"co2_g", figures.energy.co2_kg * 1000}, {"pool", best.pool()}}};
}

Reason Market::how_of(Instant now, const Call& call, const std::vector<Standing>& bids) const {
  if (bids.empty()) return ReasonCode::no_usable_bid;
  if (call.request->wishes.ranks_by_figure()) {
    const auto taken = std::ranges::find_if(bids, [](const Standing& each) { return each.used > 0; });
    if (taken != bids.end()) {
      auto how = how_by_figure(call, *taken);
      if (bids.size() == 1) how.add(ReasonCode::only_offer);
      return how;
    }
    if (call.compares_all) return ReasonCode::no_usable_bid;
  }
  auto chosen = std::ranges::find_if(bids, [](const Standing& each) { return each.used > 0; });
  if (chosen == bids.end()) chosen = bids.begin();
  const ScoredOffer best{chosen->option, chosen->card};
  const auto& currency = chosen->asked->bid->terms->price.currency;
  if (call.home) {
    const auto home = home_option(now, *call.request, *call.home, call.aims);
    return how_against_home(best, {home, score_.card(home, *call.request)}, chosen->used > 0, *call.request, currency);
  }
  auto how = start_of_offer(best.option);
  if (bids.size() == 1) how.add(ReasonCode::only_offer);
  if (const auto next = std::next(chosen); next != bids.end())
    how.add(what_decided(best, {next->option, next->card}, *call.request, currency));
  return how;
}

ExplainedSite Market::explain_home(Instant now, const Call& call, const HomeOffer& home) const {
  const Option option = home_option(now, *call.request, home, call.aims);
  return {.site = option.site,
          .part = Part::home,
          .pool = home.pool,
          .model = home.model,
          .start = option.start,
          .tflops = home.tflops,
          .price_per_hour = option.price_per_hour,
          .card = score_.card(option, *call.request),
          .terms = home.terms,
          .figures = figures_of(option, *call.request),
          .asked_per_hour = home.price_per_hour};
}

ExplainedSite Market::explain_asked(const Call& call, const AskedSite& asked, const std::vector<Standing>& standings,
                                    bool closed_early) {
  ExplainedSite line{.site = asked.site, .part = Part::asked, .reason = ReasonCode::no_answer};
  if (closed_early) line.reason = ReasonCode::closed_early;
  if (asked.decline) {
    line.part = Part::declined;
    line.reason = reason_of(*asked.decline);
  }
  if (!asked.bid) return line;
  if (asked.not_paid)
    return {.site = asked.site, .part = Part::declined, .reason = *asked.not_paid, .pool = asked.bid->pool};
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
  line.asked_per_hour = asked.bid->price_per_hour;
  line.chosen = static_cast<std::uint32_t>(standing->used);
  line.card = standing->card;
  line.figures = figures_of(standing->option, *call.request);
  if (standing->passed_over) line.reason = ReasonCode::failed_this_job;
  return line;
}

SharedExplanation Market::explain(Now now, const Call& call, const std::vector<Standing>& standings, Reason how) const {
  Explanation explanation{.at = now.wall,
                          .jobs = static_cast<std::uint32_t>(std::max<std::size_t>(1, call.jobs.size())),
                          .score = std::string(score_.name()),
                          .how = std::move(how)};
  if (call.home) explanation.sites.push_back(explain_home(now.instant, call, *call.home));
  for (const auto& own : call.own) {
    auto& line = explanation.sites.emplace_back(explain_home(now.instant, call, own));
    const auto standing = std::ranges::find(standings, &own, &Standing::own);
    if (standing != standings.end()) line.chosen = static_cast<std::uint32_t>(standing->used);
  }
  const bool closed_early = now.instant < call.deadline;
  for (const auto& asked : call.asked) {
    explanation.sites.push_back(explain_asked(call, asked, standings, closed_early));
    if (asked.bid && call.request->may_send_volumes())
      explanation.sites.back().missing_bytes = asked.bid->missing_bytes;
  }
  if (call.request->wishes.ranks_by_figure()) sort_by_rank(explanation.sites);
  explanation.sites.insert(explanation.sites.end(), call.not_asked.begin(), call.not_asked.end());
  explanation.sites_left_out = call.left_out;
  return std::make_shared<const Explanation>(std::move(explanation));
}

}  // namespace hansa
