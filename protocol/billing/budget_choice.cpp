// Which budget pays for a new job.
#include "protocol/billing/job_costs.hpp"

#include "hansa/types/job_rights.hpp"
#include "hansa/types/platform_user.hpp"
#include "messages/billing.hpp"
#include "messages/health.hpp"
#include "protocol/billing/budgets/budget_rights.hpp"
#include "protocol/billing/rental_views.hpp"

namespace hansa::billing {

namespace {

// A member may name a budget with or without the organisation's prefix, but never a budget of another organisation.
const Budget* selected_for(const Budgets& budgets, const std::string& organisation, const std::string& name) {
  const bool is_short = !organisation.empty() && organisation_of(name).empty();
  const auto* named = is_short ? budgets.find(budget_of(organisation, name)) : budgets.selected_by(name);
  return named && organisation_of(named->name) == organisation ? named : nullptr;
}

// A job that another job submits must use its parent's budget, because the parent's host can submit in its name.
Result<const Budget*> inherited_budget(const Budgets& budgets, const JobHome& parent, const JobRequest& request) {
  const auto* named = selected_for(budgets, organisation_id_of(request.user), request.home->billing_account);
  if (named && named->name != parent.budget)
    return refusal({ReasonCode::budget_is_inherited, {{"budget", named->name}}});
  return budgets.find(parent.budget);
}

// The budget of an organisation's member. Null means the main budget, if that has no record yet.
Result<const Budget*> members_budget(const Budgets& budgets, const Caller& caller, const JobRequest& request,
                                     const Budget* named) {
  const auto organisation = organisation_id_of(request.user);
  const auto person = person_of(request);
  const auto* budget = named ? named : budgets.default_of(person, organisation);
  if (budget == nullptr) budget = budgets.find(budget_of(organisation, main_budget));
  if (budget == nullptr || manages(caller, organisation) || budgets.is_granted(*budget, person)) return budget;
  return refusal({ReasonCode::budget_not_granted, {{"budget", short_name_of(budget->name)}}});
}

// A job that runs again already has `home.budget`, and keeps it.
Result<const Budget*> named_budget(const Budgets& budgets, const Caller& caller, const JobRequest& request) {
  const auto& home = *request.home;
  const auto organisation = organisation_id_of(request.user);
  const auto* named = selected_for(budgets, organisation, home.budget.empty() ? home.billing_account : home.budget);
  if (!organisation.empty()) return members_budget(budgets, caller, request, named);
  const auto person = person_of(request);
  if (named == nullptr) return budgets.default_of(person);
  if (is_member(*named, person)) return named;
  return refusal({ReasonCode::budget_not_yours, {{"budget", named->name}, {"user", person}}});
}

// A job that names a rental and no budget uses the rental's budget, if its user may use that budget.
Result<const Budget*> own_budget(const Billing& books, const Caller& caller, const JobRequest& request) {
  const auto* rental = rental_named_by(books, request);
  const auto& home = *request.home;
  if (rental && home.budget.empty() &&
      !selected_for(books.budgets, organisation_id_of(request.user), home.billing_account)) {
    auto paid_by_renter = request;
    paid_by_renter.home.edit().budget = rental->acceptance.budget;
    if (auto budget = named_budget(books.budgets, caller, paid_by_renter)) return budget;
  }
  return named_budget(books.budgets, caller, request);
}

std::string payer_of(const Budget* chosen, const std::string& organisation) {
  if (chosen != nullptr) return chosen->name;
  return organisation.empty() ? "" : budget_of(organisation, main_budget);
}

std::uint64_t family_of_children(const Context& site, const Origin::Job* parent) {
  if (parent == nullptr || !site.policy || !site.policy->descendants_cost_max()) return 0;
  const auto family = parent->record.request->home->family;
  return family != 0 ? family : parent->record.id.number;
}

// If a person reruns a job that another job had submitted, the job keeps the cost caps that it had inherited.
Result<std::vector<CostCap>> caps_for(const Origin::Job* parent, const std::vector<CostCap>& asked) {
  if (parent == nullptr && !asked.empty() && asked.front().job != 0) return asked;
  return inherit_caps(parent != nullptr ? &parent->record : nullptr, asked);
}

}  // namespace

Result<std::vector<Reason>> choose_budget(Now now, const Billing& books, const Caller& caller,
                                          Shared<JobRequest>& request) {
  note_named_rental(books, request);
  const auto& budgets = books.budgets;
  const auto* parent = caller.job.number == 0 ? nullptr : books.origin.find(caller.job);
  const auto chosen =
      parent ? inherited_budget(budgets, *parent->record.request->home, *request) : own_budget(books, caller, *request);
  if (!chosen) return chosen.error();
  const auto* budget = *chosen;
  const auto organisation = organisation_id_of(request->user);
  const auto name = payer_of(budget, organisation);
  if (name.empty() && (books.site.options.budget_required || is_platform_user(request->user)))
    return refusal({ReasonCode::budget_required, {{"user", person_of(*request)}}});
  if (budget && budget->closed) return refusal({ReasonCode::budget_closed, {{"budget", budget->name}}});
  const auto caps = caps_for(parent, request->home->cost_caps);
  if (!caps) return caps.error();
  if (const auto family = family_of_children(books.site, parent);
      request->home->budget != name || request->home->family != family || request->home->cost_caps != *caps) {
    auto& home = request.edit().home.edit();
    home.budget = name;
    home.family = family;
    home.cost_caps = *caps;
  }
  std::vector<Reason> warnings;
  if (!budget) return warnings;
  if (const auto& account = request->home->billing_account;
      !account.empty() && !selected_for(budgets, organisation, account))
    warnings.push_back({ReasonCode::account_not_a_budget, {{"account", account}, {"budget", name}}});
  if (const auto view = budgets.view(now, name); view.low && !caller.family_only) warnings.push_back(low_warning(view));
  return warnings;
}

}  // namespace hansa::billing
