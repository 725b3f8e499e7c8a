// The part of a planner that reclaims lent units for waiting runs. Its decisions are made within Planner::starts().
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "hansa/types/ids.hpp"
#include "hansa/types/job.hpp"

namespace hansa {

// Which lent runs a waiting run may preempt.
enum class Tenure : std::uint8_t {
  guest,  // a lent run whose `yields_to` covers the waiting run's time limit, unless the wait is short anyway
  owner,  // any lent run
  lent,   // none: the waiting run is lent itself
};

struct LentRun {
  Instant reclaimable_at;  // the end of its guaranteed run time (Loan::least_run)
  Duration notice{0};
  Duration yields_to{0};
  Instant saved_at;  // its last checkpoint, else its start
  Instant ends_at;   // when its notice ends, or else its time limit
  bool is_leaving = false;

  bool operator==(const LentRun&) const = default;
};

class LoanPlanner {
 public:
  virtual ~LoanPlanner() = default;

  // Records the loan of a run that occupies units. Idempotent.
  virtual void put_loan(const RunKey& run, const LentRun& loan) = 0;
  virtual void end_loan(const RunKey& run) = 0;
  // Sets the maintenance windows, as (begin, end). Nothing is reclaimed for a run that would reach into one.
  virtual void set_closed(std::vector<std::pair<Instant, Instant>> times) = 0;
  // Returns the runs that must get their notice now. The planner counts them as leaving from this call on.
  virtual std::vector<RunKey> take_notices() = 0;
  // Returns the time at which the request could start in this pool by preempting lent runs. Returns nothing if that is
  // impossible, or gains too little over `otherwise`, its start without preemption.
  virtual std::optional<Instant> start_by_reclaiming(const JobRequest& request, Tenure tenure, const std::string& pool,
                                                     Instant otherwise, Instant now) = 0;
};

}  // namespace hansa
