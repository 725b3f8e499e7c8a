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
  // Caps that `alive` does not name bind no job any more, and are dropped.
  void restore(const Documents& documents, const std::function<std::set<std::uint64_t>()>& alive, Effects& out);

  // Neither is persisted: reservations are.
  void hold(const Reservation& reservation);
  void release(const Reservation& reservation);
  void charge(const Agreement& agreement, Amount amount, Effects& out);

  // What the tightest of these leaves a new run if `freed` is released first; nothing without a cap.
  std::optional<Amount> available(const std::vector<CostCap>& caps,
                                  const std::vector<const Reservation*>& freed = {}) const;

 private:
  struct Use {
    Amount charged;
    Amount held;
  };
  std::map<std::uint64_t, Use> uses_;
};

// Each with the number of the job that it belongs to.
std::vector<CostCap> caps_of(const JobRecord& job);
// For a new job that `parent` submits (null: a person does) with `asked`. Only its own cap counts of those.
Result<std::vector<CostCap>> inherit_caps(const JobRecord* parent, const std::vector<CostCap>& asked);

}  // namespace hansa::billing
