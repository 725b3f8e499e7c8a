// A reclaimable job may run several times. Each run does a share of the work, and the next continues from there.
#pragma once

#include <algorithm>

#include "hansa/types/job.hpp"
#include "src/simulator/replay/lending.hpp"

namespace hansa::replay {

// How long the job's next run takes. `whole_s` is the time that the whole job would take on that run's model.
inline double rest_s(const Fate& fate, double whole_s) {
  double done = 0;
  for (const auto& part : fate.parts) done += part.share_done;
  return done == 0 ? whole_s : std::min(whole_s, loading_s + std::max(0.0, 1 - done) * whole_s);
}

inline void end_last_part(Fate& fate, const Outcome& outcome, double whole_s) {
  auto& part = fate.parts.back();
  part.is_over = true;
  part.is_reclaimed = outcome.state == FinalState::preempted;
  part.run_s = seconds(outcome.usage.elapsed);
  const auto until_s =
      part.is_reclaimed ? static_cast<double>(outcome.noticed.unix_ms - outcome.started.unix_ms) / 1'000 : part.run_s;
  const auto worked_s = std::clamp(until_s - (fate.parts.size() > 1 ? loading_s : 0), 0.0, part.run_s);
  part.lost_s = part.run_s - worked_s;
  part.share_done = worked_s / whole_s;
  fate.end_s = part.is_reclaimed ? -1 : part.start_s + part.run_s;
  fate.run_s = 0;
  for (const auto& each : fate.parts) fate.run_s += each.run_s;
}

}  // namespace hansa::replay
