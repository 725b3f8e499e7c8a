// Calls about the money of an organisation. Only a top-up changes the sum of its budgets.
#include "protocol/billing/calls/calls.hpp"

#include <algorithm>
#include <tuple>

#include "hansa/types/job_rights.hpp"
#include "messages/billing.hpp"
#include "messages/health.hpp"
#include "protocol/billing/books/references.hpp"

namespace hansa::billing {

namespace {

constexpr std::size_t own_budgets_max = 100;
constexpr std::size_t moves_max = 10'000;

// A restored site does not know its balances until all peers have answered.
Status check_withdrawal(Now now, const Billing& books, const std::string& budget, Amount amount) {
  if (const auto awaited = books.recovery.awaited(); !awaited.empty())
    return overloaded({ReasonCode::charges_awaited, {{"site", awaited.front().value}}});
  const auto available = books.budgets.available(now, budget).value_or(Amount{});
  if (amount <= available) return success();
  return refusal(
      {ReasonCode::budget_lacks,
       {{"budget", short_name_of(budget)}, {"available", format_money({available, books.site.options.currency})}}});
}

Status check_move(Now now, const Billing& books, const MoveMoney& call) {
  const auto* from = books.budgets.find(budget_of(call.organisation, call.from));
  const auto* to = books.budgets.find(budget_of(call.organisation, call.to));
  if (!from || !to) return no_budget(from ? call.to : call.from);
  if (from == to) return usage_error(ReasonCode::budget_same);
  if (to->closed || !currencies_match(from->currency, to->currency))
    return refusal({ReasonCode::budget_closed, {{"budget", call.to}}});
  if (auto valid = check_text("reference", call.reference); !valid) return valid;
  if (auto valid = check_amount("amount", call.amount, {1}, amount_max); !valid) return valid;
  if (books.budgets.moves_of(call.organisation).size() >= moves_max) return too_many("moves", moves_max);
  return check_withdrawal(now, books, from->name, call.amount);
}

}  // namespace

Status CallHandler::operator()(const ShowBalance& call) {
  auto& budgets = books.budgets;
  budgets.open_main(call.organisation);
  report.storage = budgets.selling().storage_of(call.organisation);
  const bool sees_all = manages(caller, call.organisation);
  for (const auto* budget : budgets.of(call.organisation)) {
    if (!sees_all && !budgets.is_granted(*budget, person_of(caller))) continue;
    auto& view = report.budgets.emplace_back(budgets.view(now, budget->name));
    view.jobs_waiting = books.funding.waiting_for(budget->name);
    add_runs(books, view);
    std::erase_if(view.runs, [&](const auto& run) { return !sees_all && run.user != person_of(caller); });
    if (!sees_all) continue;
    for (const auto& [reference, entry] : budgets.entries_of(budget->name)) view.entries.push_back(entry);
  }
  for (const auto* record : budgets.vouchers().of(call.organisation))
    report.vouchers.push_back(budgets.vouchers().view(now, *record));
  report.currency = budgets.currency_of(budget_of(call.organisation, main_budget));
  for (const auto& [month, closing] : budgets.closings().of(call.organisation)) report.closings.push_back(closing);
  if (!sees_all) return success();
  for (const auto& [reference, move] : budgets.moves_of(call.organisation)) report.moves.push_back(move);
  return success();
}

// The sum of all top-ups is limited to amount_max, so that no balance saturates.
Status CallHandler::operator()(const TopUp& call) {
  books.budgets.open_main(call.organisation);
  const auto name = budget_of(call.organisation, main_budget);
  if (const auto& entries = books.budgets.entries_of(name); find_reference(entries, call.reference) == entries.end()) {
    auto room = amount_max;
    for (const auto& [reference, entry] : entries) room -= entry.amount;
    auto valid = call.amount < Amount{} ? check_withdrawal(now, books, name, Amount{} - call.amount)
                                        : check_amount("amount", call.amount, {1}, room);
    if (!valid) return valid;
  }
  if (auto added = enter({name, call.amount, call.reference}); !added) return added;
  settle_requests(call.organisation);
  return (*this)(ShowBalance{call.organisation});
}

Status CallHandler::operator()(const SetOwnBudget& call) {
  books.budgets.open_main(call.organisation);
  if (call.create && books.budgets.of(call.organisation).size() >= own_budgets_max)
    return too_many("budgets", own_budgets_max);
  const SetBudget change{.name = budget_of(call.organisation, call.name),
                         .create = call.create,
                         .members = call.members,
                         .closed = call.closed};
  if (auto done = apply(change); !done) return done;
  return (*this)(ShowBalance{call.organisation});
}

Status CallHandler::operator()(const MoveMoney& call) {
  books.budgets.open_main(call.organisation);
  const auto& moves = books.budgets.moves_of(call.organisation);
  if (const auto known = find_reference(moves, call.reference); known != moves.end()) {
    const auto& made = known->second;
    if (std::tie(made.from, made.to, made.amount) != std::tie(call.from, call.to, call.amount))
      return refusal(
          {ReasonCode::reference_used, {{"reference", call.reference}, {"amount", format_amount(made.amount)}}});
    report.repeated = true;
    return (*this)(ShowBalance{call.organisation});
  }
  if (auto valid = check_move(now, books, call); !valid) return valid;
  const BudgetMove move{call.organisation, call.from, call.to, call.reference, call.amount, caller.user, now.wall};
  books.budgets.put(now, move, out);
  books.booking.seal(now, {move}, out);
  return (*this)(ShowBalance{call.organisation});
}

Status CallHandler::operator()(const ExchangeChanges& call) {
  report.exchanged = books.booking.exchange(now, call, out);
  report.exchanged.awaits_more = books.possible_holders.awaits_changes(now.instant);
  if (!books.recovery.is_complete() || !call.changes.empty()) return success();
  for (const auto& [name, record] : books.budgets.all()) {
    if (!organisation_of(name).empty() && !books.budgets.entries_of(name).empty())
      report.exchanged.organisations.emplace_back(organisation_of(name));
  }
  return success();
}

}  // namespace hansa::billing
