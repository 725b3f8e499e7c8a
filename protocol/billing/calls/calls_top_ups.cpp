// Transfers that organisations announce.
#include <algorithm>

#include "messages/finance.hpp"
#include "messages/health.hpp"
#include "protocol/billing/books/references.hpp"
#include "protocol/billing/calls/calls.hpp"

namespace hansa::billing {
namespace {

constexpr std::size_t open_requests_max = 5;

bool is_topped_up(const Budgets& budgets, const std::string& organisation, const std::string& reference) {
  const auto& entries = budgets.entries_of(budget_of(organisation, main_budget));
  return find_reference(entries, reference) != entries.end();
}

// A reference such as "3FA91C07T12". It has only capitals and digits, because banks pass those on unchanged.
std::string next_reference_of(const Budgets& budgets, const std::string& organisation) {
  std::string prefix;
  for (const char c : organisation) prefix += c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
  for (std::size_t number = 1;; ++number) {
    auto reference = prefix + "T" + std::to_string(number);
    if (!budgets.requests().find(reference) && !is_topped_up(budgets, organisation, reference)) return reference;
  }
}

void keep_request(Now now, Billing& books, const TopUpRequest& request, Effects& out) {
  books.budgets.requests().put(request, out);
  books.booking.seal(now, {request}, out);
}

}  // namespace

void CallHandler::settle_requests(const std::string& organisation) {
  for (auto& request : books.budgets.requests().open_of(organisation)) {
    request.is_settled = is_topped_up(books.budgets, organisation, request.reference);
    if (request.is_settled) keep_request(now, books, request, out);
  }
}

Status CallHandler::operator()(const ListTopUpRequests& call) {
  report.top_up_requests = books.budgets.requests().open_of(call.organisation);
  if (!call.organisation.empty()) report.next_reference = next_reference_of(books.budgets, call.organisation);
  return success();
}

// A restored site does not know which references it gave until all peers have answered.
Status CallHandler::operator()(const RequestTopUp& call) {
  if (const auto awaited = books.recovery.awaited(); !awaited.empty())
    return overloaded({ReasonCode::charges_awaited, {{"site", awaited.front().value}}});
  if (auto valid = check_amount("amount", call.amount, {one_million / 100}, amount_max); !valid) return valid;
  if (call.amount != rounded_to_cents(call.amount)) return usage_error(ReasonCode::top_up_in_cents);
  const auto open = books.budgets.requests().open_of(call.organisation);
  report.repeated = std::any_of(open.begin(), open.end(), [&](const TopUpRequest& each) {
    return each.reference == call.reference && each.amount == call.amount;
  });
  if (report.repeated) return (*this)(ListTopUpRequests{call.organisation});
  const auto next = next_reference_of(books.budgets, call.organisation);
  if (!call.reference.empty() && call.reference != next)
    return refusal({ReasonCode::top_up_other_reference, {{"reference", next}}});
  if (open.size() >= open_requests_max) return refusal({ReasonCode::top_ups_too_many, {{"count", open.size()}}});
  keep_request(now, books, {call.organisation, next, call.amount, now.wall}, out);
  return (*this)(ListTopUpRequests{call.organisation});
}

Status CallHandler::operator()(const DismissTopUpRequest& call) {
  const auto* found = books.budgets.requests().find(call.reference);
  if (found == nullptr || found->organisation != call.organisation)
    return not_found({ReasonCode::top_up_not_requested, {{"reference", call.reference}}});
  auto request = *found;
  report.repeated = std::exchange(request.is_settled, true);
  if (!report.repeated) keep_request(now, books, request, out);
  return (*this)(ListTopUpRequests{call.organisation});
}

}  // namespace hansa::billing
