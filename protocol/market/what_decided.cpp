#include "protocol/market/what_decided.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "messages/outlook.hpp"

namespace hansa {
namespace {

// A smaller lead is the noise of round trips, and would be shown as "0.0 s".
constexpr double noticeable_lead_s = 1;

// The transfer of the job's files counts as part of its start, as in the sentences about starts.
double seconds_in_term(const ScoreCard& card, std::string_view name) {
  double sum = 0;
  for (const auto& term : card.terms) {
    if (term.name == name || (name == "start" && term.name == "transfer")) sum += term.seconds;
  }
  return sum;
}

double lead_in_term(const ScoredOffer& winner, const ScoredOffer& loser, std::string_view name) {
  return seconds_in_term(loser.card, name) - seconds_in_term(winner.card, name);
}

// For ranks that differ before their seconds are compared.
ReasonId code_before_terms(const OfferRank& winner, const OfferRank& loser, const JobRequest& request) {
  if (winner.drawback != loser.drawback) {
    if (loser.drawback == Drawback::late) return ReasonCode::decided_by_deadline;
    return loser.drawback == Drawback::unreliable ? ReasonCode::decided_by_promises : ReasonCode::decided_by_carbon;
  }
  const bool by_co2 =
      request.wishes.greenest && winner.drawback != Drawback::co2_unknown && winner.figure != loser.figure;
  return by_co2 ? ReasonCode::decided_by_carbon : ReasonCode::decided_by_price;
}

// The term of the price grows with the time to the job's end. What it owes to the loser's longer time is left out.
double lead_in_price(const ScoredOffer& winner, const ScoredOffer& loser) {
  const auto time_of = [](const ScoreCard& card) {
    return std::max(1.0, card.total() - seconds_in_term(card, "price"));
  };
  return lead_in_term(winner, loser, "price") * std::min(1.0, time_of(winner.card) / time_of(loser.card));
}

ReasonId code_of_largest_lead(const ScoredOffer& winner, const ScoredOffer& loser, bool is_cheaper) {
  using TermCode = std::pair<std::string_view, ReasonId>;
  constexpr std::array term_codes{
      TermCode{"start", ReasonCode::decided_by_start},         TermCode{"price", ReasonCode::decided_by_price},
      TermCode{"run", ReasonCode::decided_by_speed},           TermCode{"preference", ReasonCode::decided_by_model},
      TermCode{"reputation", ReasonCode::decided_by_promises}, TermCode{"packing", ReasonCode::decided_by_packing},
      TermCode{"distance", ReasonCode::decided_by_distance}};
  ReasonId found = ReasonCode::offers_alike;
  double largest = noticeable_lead_s;
  for (const auto& [name, code] : term_codes) {
    const double lead = name == "price" ? lead_in_price(winner, loser) : lead_in_term(winner, loser, name);
    if (lead < largest || (name == "price" && !is_cheaper)) continue;
    largest = lead;
    found = code;
  }
  return found;
}

}  // namespace

std::string cost_in_sentence(Amount cost, const std::string& currency) {
  return format_money({cost < amount_of(1) ? cost : rounded_to_cents(cost), currency});
}

Reason what_decided(const ScoredOffer& winner, const ScoredOffer& loser, const JobRequest& request,
                    const std::string& currency) {
  const auto cost = figures_of(winner.option, request).cost;
  const auto peer_cost = figures_of(loser.option, request).cost;
  const auto code = winner.card.before_terms == loser.card.before_terms
                        ? code_of_largest_lead(winner, loser, cost.millionths < peer_cost.millionths)
                        : code_before_terms(winner.card.before_terms, loser.card.before_terms, request);
  Reason decided(code, {{"site", winner.option.site.value}, {"peer", loser.option.site.value}});
  if (code == ReasonCode::decided_by_start) decided.values.emplace_back("lead_s", lead_in_term(winner, loser, "start"));
  if (code == ReasonCode::decided_by_price) {
    decided.values.emplace_back("cost", cost_in_sentence(cost, currency));
    decided.values.emplace_back("peer_cost", cost_in_sentence(peer_cost, currency));
  }
  return decided;
}

}  // namespace hansa
