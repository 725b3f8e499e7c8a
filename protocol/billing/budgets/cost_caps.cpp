#include "protocol/billing/budgets/cost_caps.hpp"

#include <algorithm>

#include "messages/billing.hpp"

namespace hansa::billing {

// A run that was written off frees its budget, but still counts against caps, because its charge may yet come.
static Amount held_by(const Reservation& reservation) {
  return reservation.host.empty() ? reservation.amount : reservation.payers_terms().most();
}

void CostCaps::restore(const Documents& documents, const std::function<std::set<std::uint64_t>()>& alive,
                       Effects& out) {
  const auto kept = cap_table.load(documents);
  if (kept.empty()) return;
  const auto jobs = alive();
  for (const auto& [job, charged] : kept) {
    if (jobs.contains(job)) {
      uses_[job].charged = charged;
    } else {
      cap_table.drop(std::to_string(job), out);
    }
  }
}

void CostCaps::hold(const Reservation& reservation) {
  for (const auto& cap : reservation.agreement.cost_caps) uses_[cap.job].held += held_by(reservation);
}

void CostCaps::release(const Reservation& reservation) {
  for (const auto& cap : reservation.agreement.cost_caps) uses_[cap.job].held -= held_by(reservation);
}

void CostCaps::charge(const Agreement& agreement, Amount amount, Effects& out) {
  for (const auto& cap : agreement.cost_caps)
    cap_table.put(std::to_string(cap.job), {cap.job, uses_[cap.job].charged += amount}, out);
}

std::optional<Amount> CostCaps::available(const std::vector<CostCap>& caps,
                                          const std::vector<const Reservation*>& freed) const {
  std::optional<Amount> least;
  for (const auto& cap : caps) {
    auto rest = cap.amount;
    if (const auto use = uses_.find(cap.job); use != uses_.end()) rest -= use->second.charged + use->second.held;
    for (const auto* each : freed) rest += held_by(*each);
    least = std::min(least.value_or(rest), rest);
  }
  return least;
}

std::vector<CostCap> caps_of(const JobRecord& job) {
  auto caps = job.request->home->cost_caps;
  if (!caps.empty() && caps.back().job == 0) caps.back().job = job.id.number;
  return caps;
}

// A cap that is not lower than the inherited one is left out. Else a script that resubmits itself would pile them up.
Result<std::vector<CostCap>> inherit_caps(const JobRecord* parent, const std::vector<CostCap>& asked) {
  auto caps = parent != nullptr ? caps_of(*parent) : std::vector<CostCap>();
  if (asked.empty() || asked.back().job != 0) return caps;
  if (!caps.empty() && caps.back().amount <= asked.back().amount) return caps;
  if (caps.size() >= cost_caps_max) return refusal({ReasonCode::max_cost_nested, {{"most", cost_caps_max}}});
  caps.push_back(asked.back());
  return caps;
}

}  // namespace hansa::billing
