// The names that a job sees of its user and its two sites.
//
// A centre hides the origin from the host, and the host from the origin. A job's log goes back to its origin, so a job
// that came through a centre is not told the host's name either.
#pragma once

#include <string>

#include "hansa/ports/backend.hpp"

namespace hansa {

// Behind a centre, the centre from which this host has the job.
inline const std::string& shown_host(const StartRun& start, const SiteName& host) {
  return start.request->route->exists() ? start.origin.value : host.value;
}

// Behind a centre, the origin's region.
inline const std::string& shown_origin(const StartRun& start) {
  return start.request->route->exists() ? start.request->route->region : start.origin.value;
}

// Behind a centre, the request has only a pseudonym, but the job's own variables usually have the name. The user can
// set those freely, so the result must not decide any right.
inline std::string shown_user(const StartRun& start, const JobPayload& payload) {
  constexpr std::size_t name_bytes_max = 256;
  if (!start.request->route->exists() || is_platform_user(start.request->user)) return start.request->user;
  for (const auto* variable : {"HANSA_JOB_USER", "USER", "LOGNAME"}) {
    const auto found = payload.environment.find(variable);
    if (found != payload.environment.end() && !found->second.empty() && found->second.size() <= name_bytes_max)
      return found->second;
  }
  return start.request->user;
}

}  // namespace hansa
