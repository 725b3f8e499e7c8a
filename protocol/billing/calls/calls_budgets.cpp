// Calls about budgets.
#include "protocol/billing/calls/calls.hpp"

#include <algorithm>

#include "hansa/types/job_rights.hpp"
#include "hansa/types/utf8.hpp"
#include "messages/billing.hpp"
#include "protocol/billing/books/references.hpp"

namespace hansa::billing {

namespace {

constexpr std::size_t budgets_max = 10'000;
constexpr std::size_t budget_names_max = 1'000;  // the most members, and the most accounts, of one budget
constexpr std::size_t budget_entries_max = 10'000;
constexpr std::size_t budget_name_bytes_max = 64;
constexpr std::size_t runs_shown_max = 1'000;

Error kept_by_organisation(const std::string& name) {
  return refusal({ReasonCode::budget_of_organisation, {{"budget", name}}});
}

// A name may have letters of any script, digits, '-', '_' and '.'.
Status check_budget_name(const std::string& name) {
  const auto is_letter = [](unsigned char c) {
    return c >= 0x80 || (c >= '0' && c <= '9') || ((c | 0x20) >= 'a' && (c | 0x20) <= 'z');
  };
  const auto fits = [&](char c) { return is_letter(c) || c == '-' || c == '_' || c == '.'; };
  const bool is_word = !name.empty() && is_letter(name.front()) && std::all_of(name.begin(), name.end(), fits);
  if (is_word && name.size() <= budget_name_bytes_max && shown_as_utf8(name) == name) return success();
  return usage_error({ReasonCode::budget_name_invalid, {{"name", cut_to_bytes(name, budget_name_bytes_max + 1)}}});
}

Status check_budget(const Budgets& budgets, const Budget& budget) {
  constexpr std::size_t member_bytes_max = 128;
  if (std::max(budget.members.size(), budget.accounts.size()) > budget_names_max)
    return too_many("members, accounts", budget_names_max);
  for (const auto& member : budget.members) {
    if (member.size() > member_bytes_max || !check_text("members", member))
      return usage_error({ReasonCode::billing_text_invalid, {{"field", "members"}, {"bytes", member_bytes_max}}});
  }
  if (!organisation_of(budget.name).empty()) {
    const auto name = short_name_of(budget.name);
    if (budget.name.size() <= budget_name_bytes_max) return check_budget_name(name);
    const auto most = budget_name_bytes_max - (budget.name.size() - name.size());
    return usage_error({ReasonCode::billing_text_invalid, {{"field", "name"}, {"bytes", most}}});
  }
  auto names = budget.accounts;
  names.push_back(budget.name);
  for (const auto& name : names) {
    if (auto valid = check_budget_name(name); !valid) return valid;
    const auto* other = budgets.selected_by(name);
    if (other && other->name != budget.name)
      return refusal({ReasonCode::budget_exists, {{"name", name}, {"budget", other->name}}});
  }
  if (auto valid = check_amount("monthly", budget.monthly, {}, amount_max); !valid) return valid;
  return check_amount("overdraft", budget.overdraft, {}, amount_max);
}

Budget with_changes(Budget budget, const SetBudget& call, WallTime now) {
  budget.members = call.members.value_or(budget.members);
  budget.accounts = call.accounts.value_or(budget.accounts);
  budget.monthly = call.monthly.value_or(budget.monthly);
  budget.overdraft = call.overdraft.value_or(budget.overdraft);
  budget.is_default = call.is_default.value_or(budget.is_default);
  budget.closed = call.closed.value_or(budget.closed);
  budget.changed = std::max(now, WallTime{budget.changed.unix_ms + 1});
  return budget;
}

void add_details(const Billing& books, BudgetView& view) {
  for (const auto& [reference, entry] : books.budgets.entries_of(view.budget.name)) view.entries.push_back(entry);
  std::stable_sort(view.entries.begin(), view.entries.end(), [](const auto& a, const auto& b) { return a.at < b.at; });
  add_runs(books, view);
}

}  // namespace

void add_runs(const Billing& books, BudgetView& view) {
  if (view.set_aside.is_zero()) return;
  for (const auto& [run, each] : books.reservations.all()) {
    if (each.agreement.budget != view.budget.name || each.amount.is_zero() || view.runs.size() >= runs_shown_max)
      continue;
    view.runs.push_back({run, each.host, each.user, each.amount, books.reservations.is_given_up(each)});
  }
}

Status CallHandler::operator()(const SetBudget& call) {
  if (!organisation_of(call.name).empty())
    return call.create ? check_budget_name(call.name) : kept_by_organisation(call.name);
  if (call.create && books.budgets.of("").size() >= budgets_max) return too_many("budgets", budgets_max);
  const auto* known = books.budgets.find(call.name);
  const auto members = known && !books.site.options.budget_required ? known->members : std::vector<std::string>();
  if (auto done = apply(call); !done) return done;
  for (const auto& member : members) {
    if (!is_member(*known, member) && !books.budgets.default_of(member)) report.unlimited.push_back(member);
  }
  return (*this)(ListBudgets{call.name});
}

Status CallHandler::apply(const SetBudget& call) {
  const auto* known = books.budgets.find(call.name);
  if (!known && !call.create) return no_budget(call.name);
  if (known && call.create) return refusal({ReasonCode::budget_exists, {{"name", call.name}, {"budget", call.name}}});
  const Budget fresh{
      .name = call.name, .currency = standard_currency(books.site.options.currency), .created = now.wall};
  const auto budget = with_changes(known ? *known : fresh, call, now.wall);
  if (auto valid = check_budget(books.budgets, budget); !valid) return valid;
  books.budgets.put(now, budget, out);
  books.booking.seal(now, {budget}, out);
  return success();
}

Status CallHandler::operator()(const AddToBudget& call) {
  if (!books.budgets.find(call.name)) return no_budget(call.name);
  if (!organisation_of(call.name).empty()) return kept_by_organisation(call.name);
  if (auto added = enter(call); !added) return added;
  return (*this)(ListBudgets{call.name});
}

Status CallHandler::enter(const AddToBudget& call) {
  if (auto valid = check_text("reference", call.reference); !valid) return valid;
  if (auto valid = check_amount("amount", call.amount, Amount{} - amount_max, amount_max); !valid) return valid;
  const auto& entries = books.budgets.entries_of(call.name);
  const auto known = find_reference(entries, call.reference);
  if (known != entries.end() && known->second.amount != call.amount)
    return refusal(
        {ReasonCode::reference_used, {{"reference", call.reference}, {"amount", format_amount(known->second.amount)}}});
  if (known == entries.end() && entries.size() >= budget_entries_max) return too_many("entries", budget_entries_max);
  const BudgetEntry entry{call.name, call.reference, call.amount, caller.user, now.wall};
  report.repeated = known != entries.end() || !books.budgets.put(now, entry, out);
  if (!report.repeated) books.booking.seal(now, {entry}, out);
  return success();
}

// The reservation stays with an amount of zero, so that a charge which comes after all is still booked.
Status CallHandler::operator()(const WriteOff& call) {
  if (!books.budgets.find(call.name)) return no_budget(call.name);
  const auto is_named = [&](const JobId& id) {
    if (!call.job) return true;
    return call.job->site == books.site.self && call.job->number == id.number &&
           (call.job->task == JobId::no_task || call.job->task == id.task);
  };
  for (const auto& [run, each] : books.reservations.all()) {
    if (each.agreement.budget != call.name || !is_named(run.job) || !books.reservations.is_given_up(each)) continue;
    auto rest = each;
    report.written_off += std::exchange(rest.amount, {});
    rest.promised = {};
    books.reservations.put(rest, out);
    // A job that moves to another host would have reused the written-off money. Reserve its next run in full (B8).
    const auto* next = books.reservations.find({run.job, run.epoch.next()});
    if (next == nullptr || !next->host.empty()) continue;
    auto whole = *next;
    whole.amount = std::max(whole.amount, whole.payers_terms().most());
    books.reservations.put(whole, out);
  }
  return (*this)(ListBudgets{call.name});
}

// A job that another site can control (family_only) sees no budgets, so that site can't learn what the user may spend.
Status CallHandler::operator()(const ListBudgets& call) {
  for (const auto& [name, record] : books.budgets.all()) {
    if (!record.exists() || (!call.name.empty() && name != call.name) || caller.family_only) continue;
    if (!sees_budget(books.budgets, caller, record.budget)) continue;
    auto& view = report.budgets.emplace_back(books.budgets.view(now, name));
    view.jobs_waiting = books.funding.waiting_for(name);
    if (!call.name.empty()) add_details(books, view);
    if (is_platform_user(caller.user) && !manages(caller, organisation_of(name))) view.entries.clear();
    if (!sees_every_job(caller))
      std::erase_if(view.runs, [this](const auto& run) { return run.user != person_of(caller); });
  }
  return call.name.empty() || !report.budgets.empty() ? success() : no_budget(call.name);
}

}  // namespace hansa::billing
