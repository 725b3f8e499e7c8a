// Budgets: the currency of a budget, or of a job without a budget.
#include "protocol/billing/budgets/budgets.hpp"

namespace hansa::billing {
namespace {

// An organisation has one balance, so its budgets have one currency.
std::string budget_with_currency(const std::string& budget) {
  const auto organisation = organisation_of(budget);
  return organisation.empty() ? budget : budget_of(organisation, main_budget);
}

// Returns the job whose currency `job` must use: its oldest ancestor whose cost cap covers it, or else `job` itself.
std::uint64_t job_with_currency(std::uint64_t family, const std::vector<CostCap>& caps, std::uint64_t job) {
  if (family != 0) return family;
  return caps.empty() || caps.front().job == 0 ? job : caps.front().job;
}

}  // namespace

void Budgets::restore_currencies(const Documents& documents, const std::function<std::set<std::uint64_t>()>& alive,
                                 Effects& out) {
  const auto kept = currency_table.load(documents);
  if (kept.empty()) return;
  const auto jobs = alive();
  for (const auto& [job, currency] : kept) {
    if (jobs.contains(job)) {
      job_currencies_[job] = currency;
    } else {
      currency_table.drop(std::to_string(job), out);
    }
  }
}

std::string Budgets::currency_of(const std::string& budget) const {
  const auto found = records_.find(budget_with_currency(budget));
  return found == records_.end() ? site_.options.currency : site_.or_own(found->second.budget.currency);
}

std::string Budgets::currency_of(const JobHome& home, std::uint64_t job) const {
  if (!home.budget.empty() || !site_.options.currency.empty()) return currency_of(home.budget);
  const auto found = job_currencies_.find(job_with_currency(home.family, home.cost_caps, job));
  return found == job_currencies_.end() ? "" : found->second;
}

void Budgets::keep_currency(const Agreement& agreement, std::uint64_t job, Effects& out) {
  if (!site_.options.currency.empty() || agreement.terms.price.currency.empty() || agreement.terms.most().is_zero())
    return;
  if (!agreement.centre_store.is_zero()) return;  // the job's number is another site's
  const auto currency = standard_currency(agreement.terms.price.currency);
  if (agreement.budget.empty()) {
    const auto payer = job_with_currency(agreement.family, agreement.cost_caps, job);
    if (job_currencies_.emplace(payer, currency).second)
      currency_table.put(std::to_string(payer), {payer, currency}, out);
  } else if (auto& record = record_of(budget_with_currency(agreement.budget)); record.budget.currency.empty()) {
    record.budget.currency = currency;
    budget_table.put(record.budget.name, record, out);
  }
}

}  // namespace hansa::billing
