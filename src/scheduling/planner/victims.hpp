// Chooses the lent runs that must leave a pool so that a shape fits.
//
// The soonest start comes first. Runs that leave anyway cost nothing. Of the others as few as possible go, preferring
// those with the least work since their last checkpoint. The search is greedy, but no run of its answer can be spared.
#pragma once

#include <optional>
#include <vector>

#include "hansa/loan_planner.hpp"
#include "src/scheduling/planner/pool_ledger.hpp"

namespace hansa {

struct Borrower {
  RunKey run;
  const Allocation* allocation = nullptr;
  LentRun loan;
};

struct Vacancy {
  Allocation allocation;        // names no accelerators: which ones become free is not known yet
  std::vector<RunKey> victims;  // the runs that need a notice
  std::size_t victim_nodes = 0;
  Duration notice{0};  // the longest notice among the victims
  Instant notice_at;   // when all victims have had their least run
  Instant start;       // equals `now` if the shape fits without preempting
};

// Returns nothing if the shape would not fit even with all `borrowers` gone. `open` says which nodes it may use.
std::optional<Vacancy> find_vacancy(const PoolLedger& ledger, const Shape& shape, const std::vector<bool>& open,
                                    const std::vector<Borrower>& borrowers, Instant now);

}  // namespace hansa
