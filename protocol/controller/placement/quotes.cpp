#include "protocol/controller/placement/quotes.hpp"

#include <algorithm>

#include "protocol/billing/job_costs.hpp"
#include "protocol/controller/reply.hpp"

namespace hansa {
namespace {

// Ranks the offers of a quote: the chosen one first, then the others by their scores.
void number_offers(const Explanation& explanation, Quote& quote) {
  std::vector<std::size_t> order;
  for (std::size_t i = 0; i < quote.lines.size(); ++i) {
    if (quote.lines[i].offers) order.push_back(i);
  }
  std::ranges::stable_sort(
      order, {}, [&](std::size_t i) { return std::pair(!quote.lines[i].chosen, explanation.sites[i].card.rank()); });
  std::uint32_t place = 0;
  for (const auto i : order) quote.lines[i].rank = ++place;
}

Quote quote_of(const Explanation& explanation, const PlacementWishes& wishes) {
  Quote quote;
  if (wishes.ranks_by_figure() || explanation.score == "cheapest") quote.ranked_by = wishes.greenest ? "co2" : "cost";
  for (const auto& site : explanation.sites) {
    const bool offers = site.part == Part::bid || site.part == Part::home;
    quote.lines.push_back({.site = site.site,
                           .offers = offers,
                           .reason = site.reason.empty() && !offers
                                         ? Reason(ReasonCode::said, {{"text", to_word(site.part)}})
                                         : site.reason,
                           .pool = site.pool,
                           .model = site.model,
                           .start = site.start + site.transfer,
                           .price_per_hour = site.asked_per_hour,
                           .tflops = site.tflops,
                           .chosen = site.chosen > 0,
                           .terms = *site.terms,
                           .figures = site.figures});
  }
  number_offers(explanation, quote);
  return quote;
}

}  // namespace

void Quotes::ask(Now now, Ticket ticket, const Shared<JobRequest>& request, Effects& out) {
  const QuoteId id{ticket.value};
  asked_.emplace(id, std::pair(ticket, request));
  auto offers = home_.offers(now, *request, true);
  const auto home = take_first(offers);
  market_.quote(now, id, request, home, out, std::move(offers));
}

void Quotes::hear_market(Now now, Effects& out) {
  for (const auto& verdict : market_.take_quotes()) {
    const auto asked = asked_.extract(verdict.quote);
    if (!asked) continue;
    const auto& [ticket, request] = asked.mapped();
    auto quote = quote_of(*verdict.explanation, request->wishes);
    for (auto& line : quote.lines) line.usual_memory_mib = eligibility_.usual_memory_in(line.site, line.pool, request);
    billing::add_costs(now, billing_, *request, quote);
    reply(out, ticket, ApiAnswer{std::move(quote)});
  }
}

}  // namespace hansa
