#include "protocol/controller/placement/quotes.hpp"

#include "protocol/billing/job_costs.hpp"
#include "protocol/controller/reply.hpp"

namespace hansa {
namespace {

Quote quote_of(const Explanation& explanation) {
  Quote quote;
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
                           .price_per_hour = site.price_per_hour,
                           .tflops = site.tflops,
                           .chosen = site.chosen > 0,
                           .terms = *site.terms});
  }
  return quote;
}

}  // namespace

void Quotes::ask(Now now, Ticket ticket, const Shared<JobRequest>& request, Effects& out) {
  const QuoteId id{ticket.value};
  asked_.emplace(id, std::pair(ticket, request));
  market_.quote(now, id, request, home_.offer(now, *request), out);
}

void Quotes::hear_market(Now now, Effects& out) {
  for (const auto& verdict : market_.take_quotes()) {
    const auto asked = asked_.extract(verdict.quote);
    if (!asked) continue;
    const auto& [ticket, request] = asked.mapped();
    auto quote = quote_of(*verdict.explanation);
    billing::add_costs(now, billing_, *request, quote);
    reply(out, ticket, ApiAnswer{std::move(quote)});
  }
}

}  // namespace hansa
