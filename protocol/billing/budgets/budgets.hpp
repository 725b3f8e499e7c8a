// Budgets: what this site's users may spend, what is set aside of it, and what was charged.
//
// A run counts in the month of its award. It takes from that month's allowance first, and then from the entries.
// The jobs that one job submitted are a family; policy may cap what a family costs.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "protocol/billing/books/closings.hpp"
#include "protocol/billing/budgets/cost_caps.hpp"
#include "protocol/billing/budgets/vouchers.hpp"
#include "protocol/billing/finance/top_up_requests.hpp"
#include "protocol/billing/records/context.hpp"
#include "protocol/billing/records/records.hpp"
#include "protocol/billing/selling/selling.hpp"

namespace hansa::billing {

class Budgets {
 public:
  using ByMonth = std::map<Month, Amount>;

  explicit Budgets(const Context& site) : site_(site) {}
  // `families` returns the families that still have a job. The records of all others are dropped.
  void restore(const Documents& documents, const std::function<std::set<std::uint64_t>()>& families, Effects& out);

  // --- Each put() is idempotent, and returns false if nothing changed. Later settings win; a reference counts once.
  bool put(Now now, const Budget& budget, Effects& out);
  bool put(Now now, const BudgetEntry& entry, Effects& out);
  bool put(Now now, const BudgetMove& move, Effects& out);
  // Makes an organisation's main budget exist in memory. It is saved with its first change.
  void open_main(const std::string& organisation) { record_of(budget_of(organisation, main_budget)); }

  // Records the allowance for the agreement's month. Call it before money is set aside in that month.
  void open_month(const Agreement& agreement, Effects& out);
  // Add and subtract a reservation in its budget's and family's totals, which a restart rebuilds from the reservations.
  void set_aside(const Reservation& reservation);
  void release(const Reservation& reservation);
  // Books a charge. Cost caps count its whole amount, and the budget only the part that no voucher pays.
  void charge(Now now, const Agreement& agreement, const ChargeRow& row, Effects& out);

  // What a new run may set aside if `freed` is released first; nothing where there is no limit.
  std::optional<Amount> available(Now now, const std::string& name,
                                  const std::vector<const Reservation*>& freed = {}) const;
  // What is available for costs in several months, where each month may use only its own allowance.
  std::optional<Amount> available_for(const std::string& name, ByMonth costs) const;
  std::optional<Amount> available_to_family(std::uint64_t family, const std::vector<const Reservation*>& freed) const;
  // The budgets that have more available than at the last call. The empty name stands for jobs without a budget.
  std::set<std::string> take_raised() { return std::exchange(raised_, {}); }

  // --- budget_currencies.cpp. At a site without a currency, a budget or job keeps that of its first paid award (B3a).
  // Until then, currency_of() is empty.
  std::string currency_of(const std::string& budget) const;
  std::string currency_of(const JobHome& home, std::uint64_t job) const;
  void keep_currency(const Agreement& agreement, std::uint64_t job, Effects& out);

  Closings& closings() { return closings_; }
  Vouchers& vouchers() { return vouchers_; }
  const Vouchers& vouchers() const { return vouchers_; }
  TopUpRequests& requests() { return requests_; }
  const TopUpRequests& requests() const { return requests_; }
  Selling& selling() { return selling_; }
  const Selling& selling() const { return selling_; }
  CostCaps& caps() { return caps_; }
  const CostCaps& caps() const { return caps_; }
  const std::map<std::string, BudgetRecord>& all() const { return records_; }
  const Budget* find(const std::string& name) const;
  // The budget that has this name, or lists it among its accounts.
  const Budget* selected_by(const std::string& account) const;
  // The budgets of an organisation. The empty name stands for the budgets that the operator keeps.
  std::vector<const Budget*> of(const std::string& organisation) const;
  const Budget* default_of(const std::string& person, const std::string& organisation = "") const;
  // Whether `person`, a member of the budget's organisation, may use the budget.
  bool is_granted(const Budget& budget, const std::string& person) const;
  const std::map<std::string, BudgetMove>& moves_of(const std::string& organisation) const;
  const std::map<std::string, BudgetEntry>& entries_of(const std::string& name) const;
  // The view leaves out entries, runs and waiting jobs.
  BudgetView view(Now now, const std::string& name) const;

 private:
  BudgetRecord& record_of(const std::string& name);
  void restore_currencies(const Documents& documents, const std::function<std::set<std::uint64_t>()>& alive,
                          Effects& out);
  ByMonth set_aside_in(const std::string& name) const;
  Amount left(Now now, const BudgetRecord& record, ByMonth used) const;
  void save(Now now, BudgetRecord& record, Effects& out) const;

  const Context& site_;
  std::map<std::string, BudgetRecord> records_;
  std::map<std::string, std::map<std::string, BudgetEntry>> entries_;  // by budget and reference
  std::map<std::string, std::map<std::string, BudgetMove>> moves_;     // by organisation and reference
  std::map<std::string, ByMonth> set_aside_;
  struct Family {
    Amount charged;
    Amount set_aside;
  };
  std::map<std::uint64_t, Family> families_;
  CostCaps caps_;
  Selling selling_;
  TopUpRequests requests_;
  Closings closings_;
  std::map<std::uint64_t, std::string> job_currencies_;
  Vouchers vouchers_{site_};
  std::set<std::string> raised_;
};

bool is_member(const Budget& budget, const std::string& person);
Reason low_warning(const BudgetView& view);

}  // namespace hansa::billing
