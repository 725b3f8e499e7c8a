#include "protocol/billing/calls.hpp"

#include <algorithm>

#include "hansa/types/utf8.hpp"

namespace hansa::billing {

bool only_reads(const BillingRequest& request) {
  return std::holds_alternative<ListBudgets>(request.call) || std::holds_alternative<ListBills>(request.call);
}

ApiReply answer(Now now, Billing& books, const Caller& caller, const BillingRequest& request, Effects& out) {
  const bool may_read = std::holds_alternative<ListBudgets>(request.call) || (caller.reads_only && only_reads(request));
  if (!caller.is_operator && !may_read) return refusal(ReasonCode::billing_operators_only);
  CallHandler handler{now, books, caller, out};
  if (auto done = std::visit(handler, request.call); !done) return done.error();
  handler.report.currency = books.site.options.currency;
  handler.report.utc_offset_minutes = books.site.options.utc_offset_minutes;
  return ApiAnswer{BillingAnswer{std::make_shared<const BillingReport>(std::move(handler.report))}};
}

void add_problems(Now now, const Billing& books, std::vector<SiteProblem>& problems) {
  for (const auto& [id, record] : books.lists.all()) {
    if (forked_lately(record, now.wall))
      problems.push_back({.what = fork_of(record.list), .since = record.forked, .is_warning = true});
  }
  if (books.recovery.is_complete() || books.budgets.all().empty()) return;
  for (const auto& peer : books.recovery.awaited())
    problems.push_back(
        {.what = {ReasonCode::charges_awaited, {{"site", peer.value}}}, .since = now.wall, .is_warning = true});
}

Status check_text(std::string_view field, const std::string& text) {
  const bool is_one_line = std::none_of(text.begin(), text.end(), [](unsigned char c) { return c < ' ' || c == 0x7f; });
  if (!text.empty() && text.size() <= Bills::text_bytes_max && is_one_line && shown_as_utf8(text) == text)
    return success();
  return usage_error({ReasonCode::billing_text_invalid, {{"field", field}, {"bytes", Bills::text_bytes_max}}});
}

Status check_amount(std::string_view field, Amount amount, Amount least, Amount most) {
  if (amount >= least && amount <= most) return success();
  return usage_error({ReasonCode::amount_out_of_range,
                      {{"field", field}, {"least", format_amount(least)}, {"most", format_amount(most)}}});
}

}  // namespace hansa::billing
