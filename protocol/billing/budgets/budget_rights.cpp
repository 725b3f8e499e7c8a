#include "protocol/billing/budgets/budget_rights.hpp"

#include "hansa/types/job_rights.hpp"
#include "hansa/types/platform_user.hpp"

namespace hansa::billing {

bool manages(const Caller& caller, const std::string& organisation) {
  return caller.is_operator || (caller.org_role == OrgRole::administrator && !organisation.empty() &&
                                organisation_id_of(caller.user) == organisation);
}

bool sees_budget(const Budgets& budgets, const Caller& caller, const Budget& budget) {
  const auto organisation = organisation_of(budget.name);
  if (manages(caller, organisation)) return true;
  if (organisation != organisation_id_of(caller.user)) return false;
  if (!organisation.empty()) return budgets.is_granted(budget, person_of(caller));
  return caller.reads_only || is_member(budget, person_of(caller));
}

}  // namespace hansa::billing
