// The rules that keep a service up: which replicas go, and where the next one starts. No I/O, and no state.
#pragma once

#include <map>
#include <vector>

#include "hansa/types/api.hpp"

namespace hansa::serving {

struct PlannedReplica {
  JobId id;
  bool is_ready = false;
  bool is_leaving = false;  // it needs a successor, and serves until that is ready
  bool has_started = false;
};

// One array of the service. An update adds another.
struct PlannedVersion {
  std::uint32_t wanted = 0;
  bool may_work = false;  // a replica of it has been ready, or that is not known
  std::vector<PlannedReplica> replicas;
  bool is_on_trial = false;  // it has not yet served for long enough to do without the version before it
  bool is_failing = false;   // a replica has failed, and none has lasted since
};

struct VersionPlan {
  bool starts_one = false;
  bool is_replaced = false;  // it ends when its replicas have
  std::vector<JobId> surplus;
};

// For each version, the oldest first. An older version gives up one replica for each ready one of a newer version.
// While the newest is on trial, one older version is kept without replicas. It starts again if the newest fails.
std::vector<VersionPlan> plan_versions(const std::vector<PlannedVersion>& versions);

// When each replica needs its successor. `ends` has the ends of their terms in ascending order. Replicas that would end
// together are renewed one after the other, so that the service needs only one spare place.
std::vector<Instant> renewal_times(const std::vector<Instant>& ends, Duration term);

// The sites that a new replica should keep away from, given the number of its siblings at each. It shares a site only
// with as few as the offers allow that would start it soon, and that its budget can pay.
std::vector<SiteName> sites_to_avoid(const Quote& quote, const std::map<SiteName, unsigned>& siblings);
// The offers within --max-cost that start at most a quarter of an hour after the earliest, the best first.
std::vector<QuoteLine> timely_offers(const Quote& quote);

// How long a version waits with its next start after so many failures in a row.
Duration pause_after(unsigned failures);
inline constexpr unsigned failures_until_pause = 3;

}  // namespace hansa::serving
