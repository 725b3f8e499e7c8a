// CostCaps: what jobs with a --max-cost have spent, with their tasks and descendants.
//
// Invariant: for each cap, charged + the most that its open runs can cost ≤ its amount.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "protocol/billing/records/records.hpp"

namespace hansa::billing {

class CostCaps {
 public:
  // `alive` returns the jobs whose caps still bind some job. The records of all other caps are dropped.
  void restore(const Documents& documents, const std::function<std::set<std::uint64_t>()>& alive, Effects& out);

  // Add and subtract a reservation in the totals of its job's caps, which a restart rebuilds from the reservations.
  void hold(const Reservation& reservation);
  void release(const Reservation& reservation);
  void charge(const Agreement& agreement, Amount amount, Effects& out);

  // What the tightest of `caps` leaves for a new run if `freed` is released first; nothing without a cap.
  std::optional<Amount> available(const std::vector<CostCap>& caps,
                                  const std::vector<const Reservation*>& freed = {}) const;

 private:
  struct Use {
    Amount charged;
    Amount held;
  };
  std::map<std::uint64_t, Use> uses_;
};

// The job's caps, each with the number of the job that it belongs to.
std::vector<CostCap> caps_of(const JobRecord& job);
// The caps of a new job: those of `parent` (null if a person submits it), plus the job's own cap from `asked`.
Result<std::vector<CostCap>> inherit_caps(const JobRecord* parent, const std::vector<CostCap>& asked);

}  // namespace hansa::billing
