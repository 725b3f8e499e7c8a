#include "protocol/billing/calls/calls.hpp"

#include "messages/billing.hpp"
#include "messages/health.hpp"

namespace hansa::billing {

template <class... Calls>
static bool is_call_among(const BillingRequest& request) {
  return (std::holds_alternative<Calls>(request.call) || ...);
}

bool only_reads(const BillingRequest& request) {
  return is_call_among<ListBudgets, ListRentals, ListBills, ShowBalance, ShowSelling, ListTopUpRequests, ShowLending,
                       ListVouchers>(request);
}

static bool may_call(const Caller& caller, const BillingRequest& request) {
  const auto own = organisation_id_of(caller.user);
  if (caller.is_operator || is_call_among<ListBudgets, ListRentals>(request)) return true;
  if (own.empty()) return caller.reads_only && is_call_among<ListBills>(request);
  if (const auto* call = std::get_if<ShowBalance>(&request.call)) return call->organisation == own;
  if (const auto* call = std::get_if<SetOwnBudget>(&request.call)) return manages(caller, call->organisation);
  if (const auto* call = std::get_if<ListTopUpRequests>(&request.call)) return manages(caller, call->organisation);
  if (const auto* call = std::get_if<RequestTopUp>(&request.call)) return manages(caller, call->organisation);
  if (const auto* call = std::get_if<MoveMoney>(&request.call)) return manages(caller, call->organisation);
  return is_call_among<ListVouchers>(request) || (is_call_among<AddVoucher>(request) && manages(caller, own));
}

ApiReply answer(Now now, Billing& books, const Caller& caller, const BillingRequest& request, Effects& out) {
  if (!may_call(caller, request)) return refusal(ReasonCode::billing_operators_only);
  CallHandler handler{now, books, caller, out};
  handler.report.currency = books.site.options.currency;
  if (auto done = std::visit(handler, request.call); !done) return done.error();
  handler.report.utc_offset_minutes = books.site.options.utc_offset_minutes;
  handler.report.month = books.site.month_at(now.wall);
  handler.report.payment = books.site.options.payment;
  handler.report.site_key = books.site.crypto.identity();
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

Error no_budget(const std::string& name) {
  return not_found({ReasonCode::budget_not_found, {{"budget", name}}});
}

Error too_many(std::string_view what, std::size_t most) {
  return refusal({ReasonCode::billing_limit, {{"what", what}, {"most", most}}});
}

Status check_text(std::string_view field, const std::string& text) {
  if (is_one_line(text)) return success();
  return usage_error({ReasonCode::billing_text_invalid, {{"field", field}, {"bytes", line_bytes_max}}});
}

Status check_amount(std::string_view field, Amount amount, Amount least, Amount most) {
  if (amount >= least && amount <= most) return success();
  return usage_error({ReasonCode::amount_out_of_range,
                      {{"field", field}, {"least", format_amount(least)}, {"most", format_amount(most)}}});
}

}  // namespace hansa::billing
