// SiteCondition: whether this site works and takes new jobs in, and if not, why.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "hansa/types/closed_port.hpp"
#include "hansa/types/maintenance.hpp"
#include "hansa/types/time.hpp"
#include "hansa/types/words.hpp"
#include "messages/health.hpp"
#include "protocol/controller/closed_pools.hpp"
#include "protocol/controller/maintenance_plan.hpp"
#include "protocol/handoff/timers.hpp"

namespace hansa {

struct SiteCondition {
  bool ready = false;     // no run of an older store is left, so the site may talk to peers
  bool draining = false;  // as of the last check of `maintenance`
  MaintenancePlan maintenance;
  bool leaving = false;  // the site is leaving the federation, and settles with its peers first
  bool disk_full = false;
  std::uint64_t disk_free_bytes = 0;
  std::string degraded;         // what the daemon found wrong with itself
  std::string read_only;        // why nothing may change; empty: the site works
  std::string backend_problem;  // why its batch system does not answer; empty: it answers
  Reason trial;                 // the result of the site's trial job; empty: it passed
  Reason original;              // why a restored site takes no jobs: its original may still run
  ClosedPorts closed_ports;     // connected sites that no files can travel to and from
  ClosedPools closed_pools;
  std::vector<Reason> backend_warnings;
  std::vector<std::string> unpriced_pools;  // pools without a price, at a site where others have one
  bool organisations_meet = false;          // several organisations could run under one account outside the sandbox
  Instant started_at{};
  Timers<RunKey> silent_behind_centres;  // the runs whose centre has lately said that it does not hear their host

  bool has_failed_trial() const { return trial.code == ReasonCode::trial_failed; }
  // Whether the site's health is unknown until its first trial job ends. It takes jobs meanwhile.
  bool awaits_trial() const { return trial.code == ReasonCode::trial_running && problem().empty(); }
  // Why the site takes no new guests now; nothing if it takes them.
  std::optional<DeclineReason> closed_to_guests() const {
    if (disk_full) return DeclineReason::disk_full;
    if (draining || leaving) return DeclineReason::draining;
    if (!backend_problem.empty()) return DeclineReason::no_backend;
    if (has_failed_trial() || !original.empty()) return DeclineReason::draining;
    return std::nullopt;
  }
  // Like closed_to_guests(), for one job. A job that would have to wait for a maintenance without an end is declined.
  std::optional<DeclineReason> closed_to(WallTime now, Duration time_limit) const {
    if (const auto closed = closed_to_guests()) return closed;
    const auto windows = windows_in_the_way(maintenance, now, time_limit);
    if (!windows.empty() && !windows.back().until.known()) return DeclineReason::draining;
    return std::nullopt;
  }
  // The site's worst problem, as text for people; empty when all is well.
  std::string problem() const {
    if (!read_only.empty()) return read_only;
    if (disk_full) return "the disk is full: no new jobs or bids";
    if (!degraded.empty()) return degraded;
    if (!original.empty()) return to_text(original);
    return backend_problem.empty() && has_failed_trial() ? to_text(trial) : backend_problem;
  }
};

}  // namespace hansa
