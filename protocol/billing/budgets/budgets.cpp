#include "protocol/billing/budgets/budgets.hpp"

#include <algorithm>
#include <tuple>

#include "messages/health.hpp"
#include "protocol/billing/records/rules.hpp"

namespace hansa::billing {

void Budgets::restore(const Documents& documents, const std::function<std::set<std::uint64_t>()>& families,
                      Effects& out) {
  for (const auto& record : budget_table.load(documents)) records_[record.budget.name] = record;
  for (const auto& entry : entry_table.load(documents)) entries_[entry.budget][entry.reference] = entry;
  for (const auto& move : move_table.load(documents)) moves_[move.organisation][move.reference] = move;
  vouchers_.restore(documents);
  selling_.restore(documents);
  requests_.restore(documents);
  closings_.restore(documents);
  restore_currencies(documents, families, out);
  caps_.restore(documents, families, out);
  const auto kept = family_table.load(documents);
  if (kept.empty()) return;
  const auto alive = families();
  for (const auto& [family, charged] : kept) {
    if (alive.contains(family)) {
      families_[family].charged = charged;
    } else {
      family_table.drop(std::to_string(family), out);
    }
  }
}

BudgetRecord& Budgets::record_of(const std::string& name) {
  auto& record = records_[name];
  record.budget.name = name;
  if (!record.exists() && is_main_budget(name))
    record.budget = {
        .name = name, .currency = site_.options.currency, .members = {std::string(other_members)}, .created = {1}};
  return record;
}

bool Budgets::put(Now now, const Budget& budget, Effects& out) {
  auto& record = record_of(budget.name);
  if (budget.changed <= record.budget.changed) return false;
  const auto former = std::exchange(record.budget, budget);
  if (budget.currency.empty()) record.budget.currency = former.currency;
  for (auto& [month, use] : record.months) {
    if (month >= site_.month_at(budget.changed)) use.allowance = budget.monthly;
  }
  raised_.insert(budget.name);
  save(now, record, out);
  return true;
}

bool Budgets::put(Now now, const BudgetEntry& entry, Effects& out) {
  if (!entries_[entry.budget].emplace(entry.reference, entry).second) return false;
  entry_table.put(entry.budget + "/" + entry.reference, entry, out);
  auto& record = record_of(entry.budget);
  record.added += entry.amount;
  if (entry.amount > Amount{}) record.full = left(now, record, {});
  raised_.insert(entry.budget);
  save(now, record, out);
  return true;
}

bool Budgets::put(Now now, const BudgetMove& move, Effects& out) {
  if (!moves_[move.organisation].emplace(move.reference, move).second) return false;
  move_table.put(move.organisation + "/" + move.reference, move, out);
  for (const auto& [name, amount] : {std::pair(move.from, Amount{} - move.amount), std::pair(move.to, move.amount)}) {
    auto& record = record_of(budget_of(move.organisation, name));
    record.added += amount;
    record.full = left(now, record, {});
    save(now, record, out);
  }
  raised_.insert(budget_of(move.organisation, move.to));
  return true;
}

void Budgets::open_month(const Agreement& agreement, Effects& out) {
  if (agreement.budget.empty()) return;
  auto& record = record_of(agreement.budget);
  if (record.months.try_emplace(agreement.month, BudgetMonth{.allowance = record.budget.monthly}).second)
    budget_table.put(agreement.budget, record, out);
}

void Budgets::set_aside(const Reservation& reservation) {
  const auto& agreement = reservation.agreement;
  if (!agreement.budget.empty()) set_aside_[agreement.budget][reservation.month()] += reservation.amount;
  if (agreement.family != 0) families_[agreement.family].set_aside += reservation.amount + reservation.promised.amount;
}

void Budgets::release(const Reservation& reservation) {
  const auto& agreement = reservation.agreement;
  const auto whole = reservation.amount + reservation.promised.amount;
  if (!agreement.budget.empty()) set_aside_[agreement.budget][reservation.month()] -= reservation.amount;
  if (agreement.family != 0) families_[agreement.family].set_aside -= whole;
  if (!whole.is_zero()) raised_.insert(agreement.budget);
}

void Budgets::charge(Now now, const Agreement& agreement, const ChargeRow& row, Effects& out) {
  const auto amount = row.paid();
  if (amount.is_zero()) return;
  vouchers_.book(row, out);
  keep_currency(agreement, row.charge.value.run.job.number, out);
  if (amount < Amount{}) raised_.insert(agreement.budget);
  caps_.charge(agreement, amount, out);
  if (const auto family = agreement.family; family != 0)
    family_table.put(std::to_string(family), {family, families_[family].charged += amount}, out);
  if (agreement.budget.empty()) return;
  open_month(agreement, out);
  auto& record = record_of(agreement.budget);
  record.months[agreement.month].charged += amount - row.subsidy.amount;
  save(now, record, out);
}

// Saves the record, and warns members of a low balance: once, and again after a top-up or in a new month.
void Budgets::save(Now now, BudgetRecord& record, Effects& out) const {
  const auto seen = view(now, record.budget.name);
  if (seen.low && record.warned != seen.month) {
    const auto text = to_text(low_warning(seen));
    for (const auto& member : record.budget.members)
      out.events.push_back({.kind = "budget_low", .at = now.wall, .site = site_.self, .text = text, .user = member});
    if (const auto& name = record.budget.name; !organisation_of(name).empty()) {  // the daemon mails this event
      const auto balance = format_money({rounded_to_cents(seen.balance), seen.budget.currency});
      out.events.push_back({.kind = "balance_low", .at = now.wall, .site = site_.self, .text = balance, .user = name});
    }
  }
  record.warned = seen.low ? seen.month : 0;
  budget_table.put(record.budget.name, record, out);
}

Budgets::ByMonth Budgets::set_aside_in(const std::string& name) const {
  const auto found = set_aside_.find(name);
  return found == set_aside_.end() ? ByMonth() : found->second;
}

// The budget's balance less `used`. Unused allowance counts only for the current month: that of others has lapsed.
Amount Budgets::left(Now now, const BudgetRecord& record, ByMonth used) const {
  const auto current = site_.month_at(now.wall);
  auto sum = record.added + (record.months.contains(current) ? Amount{} : record.budget.monthly);
  for (const auto& [month, use] : record.months) {
    const auto rest = use.allowance - use.charged - used[month];
    sum += month == current ? rest : std::min(rest, Amount{});
  }
  return sum;
}

std::optional<Amount> Budgets::available(Now now, const std::string& name,
                                         const std::vector<const Reservation*>& freed) const {
  if (name.empty()) return std::nullopt;
  if (find(name) == nullptr) return Amount{};
  auto used = keeps(MoneyRule::set_aside_counts) ? set_aside_in(name) : ByMonth();
  for (const auto* each : freed) used[each->month()] -= each->amount;
  const auto& record = records_.at(name);
  return left(now, record, std::move(used)) + record.budget.overdraft;
}

std::optional<Amount> Budgets::available_for(const std::string& name, ByMonth costs) const {
  if (name.empty()) return std::nullopt;
  if (find(name) == nullptr) return Amount{};
  const auto& record = records_.at(name);
  auto used = set_aside_in(name);
  auto months = record.months;
  for (const auto& [month, cost] : costs) months.try_emplace(month, BudgetMonth{.allowance = record.budget.monthly});
  auto sum = record.added + record.budget.overdraft;
  for (const auto& [month, use] : months) sum += std::min(use.allowance - use.charged - used[month], costs[month]);
  return sum;
}

std::optional<Amount> Budgets::available_to_family(std::uint64_t family,
                                                   const std::vector<const Reservation*>& freed) const {
  const auto cap = family != 0 && site_.policy ? site_.policy->descendants_cost_max() : std::nullopt;
  if (!cap) return std::nullopt;
  Amount rest{*cap};
  if (const auto used = families_.find(family); used != families_.end())
    rest -= used->second.charged + used->second.set_aside;
  for (const auto* each : freed) rest += each->amount;
  return rest;
}

const Budget* Budgets::find(const std::string& name) const {
  const auto found = records_.find(name);
  return found != records_.end() && found->second.exists() ? &found->second.budget : nullptr;
}

const Budget* Budgets::selected_by(const std::string& account) const {
  if (const auto* named = find(account); named != nullptr || account.empty()) return named;
  for (const auto& [name, record] : records_) {
    const auto& accounts = record.budget.accounts;
    if (std::find(accounts.begin(), accounts.end(), account) != accounts.end()) return &record.budget;
  }
  return nullptr;
}

std::vector<const Budget*> Budgets::of(const std::string& organisation) const {
  const auto prefix = organisation.empty() ? "" : budget_of(organisation, "");
  std::vector<const Budget*> found;
  for (auto at = records_.lower_bound(prefix); at != records_.end() && at->first.starts_with(prefix); ++at) {
    if (at->second.exists() && organisation_of(at->first) == organisation) found.push_back(&at->second.budget);
  }
  return found;
}

// A closed budget ranks last, but is still chosen: without a budget, its members would spend without a limit.
const Budget* Budgets::default_of(const std::string& person, const std::string& organisation) const {
  const auto rank = [](const Budget& budget) { return std::tuple(budget.closed, !budget.is_default, budget.created); };
  const Budget* best = nullptr;
  for (const auto* budget : of(organisation)) {
    if (is_member(*budget, person) && (best == nullptr || rank(*budget) < rank(*best))) best = budget;
  }
  return best;
}

bool Budgets::is_granted(const Budget& budget, const std::string& person) const {
  return is_member(budget, person) ||
         (is_member(budget, std::string(other_members)) && !default_of(person, organisation_of(budget.name)));
}

const std::map<std::string, BudgetMove>& Budgets::moves_of(const std::string& organisation) const {
  static const std::map<std::string, BudgetMove> none;
  const auto found = moves_.find(organisation);
  return found == moves_.end() ? none : found->second;
}

const std::map<std::string, BudgetEntry>& Budgets::entries_of(const std::string& name) const {
  static const std::map<std::string, BudgetEntry> none;
  const auto found = entries_.find(name);
  return found == entries_.end() ? none : found->second;
}

BudgetView Budgets::view(Now now, const std::string& name) const {
  const auto& record = records_.at(name);
  BudgetView seen{.budget = record.budget, .month = site_.month_at(now.wall), .added = record.added};
  seen.budget.currency = currency_of(name);
  for (const auto& [month, use] : record.months) {
    seen.charged += use.charged;
    if (month == seen.month) seen.charged_this_month = use.charged;
  }
  for (const auto& [month, amount] : set_aside_in(name)) seen.set_aside += amount;
  seen.balance = left(now, record, {});
  seen.available = available(now, name).value_or(Amount{});
  const auto percent = std::max(record.full, record.budget.monthly).millionths / 100;
  seen.low = !record.budget.closed && seen.balance.millionths < percent * std::min(site_.options.warn_percent, 100u);
  return seen;
}

bool is_member(const Budget& budget, const std::string& person) {
  return std::find(budget.members.begin(), budget.members.end(), person) != budget.members.end();
}

Reason low_warning(const BudgetView& view) {
  return {ReasonCode::budget_low,
          {{"budget", view.budget.name}, {"balance", format_money({view.balance, view.budget.currency})}}};
}

}  // namespace hansa::billing
