// The part of a planner that takes lent units back for runs that wait. It decides within Planner::starts().
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "hansa/types/ids.hpp"
#include "hansa/types/job.hpp"

namespace hansa {

// What a waiting run may take back.
enum class Tenure : std::uint8_t {
  guest,  // lent runs that yield to its time limit, unless it would soon start anyway
  owner,  // any lent run
  lent,   // nothing
};

struct LentRun {
  Instant reclaimable_at;  // the end of its least run
  Duration notice{0};
  Duration yields_to{0};
  Instant saved_at;  // its last checkpoint, else its start
  Instant ends_at;   // by its notice, else by its time limit
  bool is_leaving = false;

  bool operator==(const LentRun&) const = default;
};

class LoanPlanner {
 public:
  virtual ~LoanPlanner() = default;

  // Of a run that occupies units. Idempotent.
  virtual void put_loan(const RunKey& run, const LentRun& loan) = 0;
  virtual void end_loan(const RunKey& run) = 0;
  // Nothing is reclaimed for a run that would reach into one of these times, each a beginning and an end.
  virtual void set_closed(std::vector<std::pair<Instant, Instant>> times) = 0;
  // The runs that must get their notice now. They count as leaving from here on.
  virtual std::vector<RunKey> take_notices() = 0;
  // When a request would start in this pool by reclaiming; nothing if it would wait until `otherwise` instead.
  virtual std::optional<Instant> start_by_reclaiming(const JobRequest& request, Tenure tenure, const std::string& pool,
                                                     Instant otherwise, Instant now) = 0;
};

}  // namespace hansa
