// EasyPlanner: checks the invariants that easy_planner.hpp numbers, before a start is persisted or a bid is sent.
//
// Each check takes constant time for each pool, however many runs wait.
#include "hansa/invariant.hpp"
#include "src/scheduling/planner/easy_planner.hpp"

namespace hansa {

// Checks each pool's head of the queue after a pass. `after_starts` says that the pass has started all that may start.
void EasyPlanner::check_heads(bool after_starts) {
  for (std::size_t pool = 0; pool < states_.size(); ++pool) {
    auto& state = states_[pool];
    if (!state.has_head) {
      state.promise.reset();
      continue;
    }
    const auto& job = state.head.job;
    const auto start = state.known->reservation.start;
    invariant(!after_starts || start != Instant::min(), "a run that finds room is started in its turn (3)", job);
    const auto& last = state.promise;
    const bool same_head = last && last->head == state.head && last->shape == state.known->shape;
    invariant(!same_head || start <= last->start, "a head's reserved start never moves later (2)", job);
    if (ledgers_[pool].has_overlaps()) {
      state.promise.reset();
    } else {
      state.promise = Promise{state.head, state.known->shape, start};
    }
  }
}

void EasyPlanner::check_holds(Instant now) const {
  const bool in_time = holds_by_end_.empty() || holds_by_end_.begin()->first > now;
  invariant(in_time && holds_by_end_.size() == holds_.size(), "what is held is given back at its time (4)");
  std::size_t taken = 0;
  for (const auto& ledger : ledgers_) taken += ledger.commitments().size();
  invariant(taken <= running_.size() + holds_.size() + claims_.size(), "only what runs or is held takes units (4)");
}

}  // namespace hansa
