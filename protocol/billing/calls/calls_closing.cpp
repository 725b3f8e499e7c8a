// Calls that settle the books: refunds, and the closing of statements.
#include "protocol/billing/calls/calls.hpp"

#include <algorithm>

#include "messages/billing.hpp"
#include "messages/health.hpp"
#include "protocol/billing/selling/sale_rules.hpp"

namespace hansa::billing {
namespace {

// A restored site may still lack charges, refunds and closings.
Status check_books_returned(const Billing& books) {
  const auto awaited = books.recovery.awaited();
  if (awaited.empty()) return success();
  return overloaded({ReasonCode::charges_awaited, {{"site", awaited.front().value}}});
}

// A job from behind a centre has a name such as "gansu-3fa9c1-17". "gansu-17" means it only while no other job fits.
std::vector<ChargeRow> rows_of_job(const Billing& books, const SiteName& site, const JobId& id) {
  const auto site_of = [](const ChargeRow& row) {
    return site_in_job_name(row.origin, row.charge.value.run.job.store);
  };
  const auto is_of_other_job = [&](const ChargeRow& row) { return site_of(row) != site; };
  auto rows = books.lists.of_job(site, id);
  if (rows.empty()) {
    rows = books.lists.of_job({site.value.substr(0, site.value.rfind('-'))}, id);
  } else if (std::ranges::all_of(rows, [&](const ChargeRow& row) { return site_of(row) == site_of(rows.front()); })) {
    return rows;
  }
  std::erase_if(rows, is_of_other_job);
  return rows;
}

// The job's charges that this site can refund: those it wrote as the host, in the currency of the last one.
Result<std::vector<ChargeRow>> refundable_rows(const Billing& books, const JobName& name) {
  const JobId id{.number = name.number, .task = name.task};
  auto rows = rows_of_job(books, name.site, id);
  if (rows.empty()) return not_found({ReasonCode::refund_no_charge, {{"job", format_job(name.site, id)}}});
  const auto host = rows.back().host;
  std::erase_if(rows, [&](const ChargeRow& row) { return row.host != books.site.self; });
  if (rows.empty()) return refusal({ReasonCode::refund_at_host, {{"site", host.value}}});
  const auto currency = rows.back().booked.currency;
  std::erase_if(rows, [&](const ChargeRow& row) { return !currencies_match(row.booked.currency, currency); });
  return rows;
}

// Whether this refund was made before. A refund has one line for each run, and all are written at the same time.
bool is_refunded(const std::vector<ChargeRow>& rows, const RefundCharge& call) {
  std::map<WallTime, Amount> refunds;
  for (const auto& row : rows) {
    const auto& line = row.charge.value;
    if (!line.is_of_a_run() && line.text == call.text) refunds[line.written] -= line.amount + row.margin;
  }
  return std::ranges::any_of(refunds, [&](const auto& refund) { return refund.second == call.amount; });
}

// `difference` is at the payer's price. The host's amount and the platform's margin shrink in proportion.
void write_refund(Now now, Billing& books, const ChargeRow& row, Amount difference, const std::string& text,
                  Effects& out) {
  const auto& charge = row.charge.value;
  const auto& list = books.lists.at(charge.id.list).list;
  if (!row.sold_on->exists()) return books.booking.write(now, list, correction_of(charge, difference, text), out);
  const auto sum = sum_of_lines(books.lists.of_run(row.origin, charge.run));
  books.booking.write_sold(now, list, correction_of(charge, in_proportion(sum.bought, difference, sum.sold), text),
                           row.sold_on, difference, out);
}

}  // namespace

Status CallHandler::operator()(const RefundCharge& call) {
  if (auto valid = check_text("reason", call.text); !valid) return valid;
  if (auto valid = check_amount("amount", call.amount, {1}, amount_max); !valid) return valid;
  if (auto whole = check_books_returned(books); !whole) return whole;
  const auto rows = refundable_rows(books, call.job);
  if (!rows) return rows.error();
  report.refunded = {call.amount, rows->back().booked.currency};
  report.repeated = is_refunded(*rows, call);
  if (report.repeated) return success();
  std::map<RunKey, Amount> costs;
  Money all{{}, report.refunded.currency};
  for (const auto& row : *rows) {
    costs[row.charge.value.run] += row.charge.value.amount + row.margin;
    all.amount += row.charge.value.amount + row.margin;
  }
  if (call.amount > all.amount) return usage_error({ReasonCode::refund_too_large, {{"most", format_money(all)}}});
  auto rest = call.amount;
  for (auto at = rows->size(); at-- > 0;) {
    const auto& charge = (*rows)[at].charge.value;
    const auto part = charge.is_of_a_run() ? std::min(rest, std::exchange(costs[charge.run], {})) : Amount{};
    if (part <= Amount{}) continue;
    write_refund(now, books, (*rows)[at], Amount{} - part, call.text, out);
    rest -= part;
  }
  return success();
}

Status CallHandler::operator()(const CloseStatement& call) {
  if (call.month >= books.site.month_at(now.wall))
    return refusal({ReasonCode::statement_month_open, {{"month", format_month(call.month)}}});
  if (auto whole = check_books_returned(books); !whole) return whole;
  auto& closings = books.budgets.closings();
  report.repeated = closings.late_month(call.organisation, call.month) != 0;
  if (!report.repeated) {
    const StatementClosing closing{call.organisation, call.month, now.wall, books.site.options.payment};
    closings.put(closing, out);
    books.booking.seal(now, {closing}, out);
  }
  return (*this)(ShowBalance{call.organisation});
}

}  // namespace hansa::billing
