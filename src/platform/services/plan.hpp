// The rules that keep a service up: which replicas go, and where the next one starts. No I/O, and no state.
#pragma once

#include <map>
#include <vector>

#include "hansa/types/api.hpp"

namespace hansa::serving {

struct PlannedReplica {
  JobId id;
  bool is_ready = false;
  bool is_leaving = false;  // the replica must be replaced, and serves until its successor is ready
  bool has_started = false;
  bool is_unheard =
      false;  // it is never surplus: it may be sound, and a cancel could only reach it when it answers again
};

// One array of the service. An update adds another.
struct PlannedVersion {
  std::uint32_t wanted = 0;
  bool may_work = false;  // one of its replicas has been ready, or may have been before the daemon restarted
  std::vector<PlannedReplica> replicas;
  bool is_on_trial = false;    // it has served too briefly for the previous version to be dropped
  bool is_failing = false;     // the older versions can't rely on it
  bool is_given_room = false;  // the older versions keep one replica fewer, so that one of this version can start
};

struct VersionPlan {
  bool starts_one = false;
  bool is_replaced = false;  // the version is to be cancelled once its last replica has ended
  std::vector<JobId> surplus;
};

// Returns a plan for each version, oldest first. An older version gives up one replica for each ready newer replica.
// While the newest is on trial, one older version is kept without replicas. It starts again if the newest fails.
std::vector<VersionPlan> plan_versions(const std::vector<PlannedVersion>& versions);

// Returns the time at which to start each replica's successor. `ends` lists when their time limits (`term`) expire,
// ascending. The times are staggered, so that the service needs room for only one extra replica. A successor
// gets at least the `start_timeout` that its user has named.
std::vector<Instant> renewal_times(const std::vector<Instant>& ends, Duration term, Duration start_timeout = {});

// Returns the sites that a new replica should avoid, to spread the service. `siblings` counts its replicas by site. A
// site is avoided if it has more replicas than some site that could start one soon and within the budget.
std::vector<SiteName> sites_to_avoid(const Quote& quote, const std::map<SiteName, unsigned>& siblings);
// The offers within --max-cost that start at most a quarter of an hour after the earliest, the best first.
std::vector<QuoteLine> timely_offers(const Quote& quote);

// How long a version waits before it starts another replica, after `failures` failures in a row.
Duration pause_after(unsigned failures);
inline constexpr unsigned failures_until_pause = 3;

}  // namespace hansa::serving
