// Maintenance: when an operator has drained a site or plans to, and why.
//
// It uses wall time, because people enter the times, and they must outlast restarts of the daemon and the machine.
#pragma once

#include <string>
#include <vector>

#include "hansa/types/fields.hpp"
#include "hansa/types/time.hpp"

namespace hansa {

struct Maintenance {
  WallTime from;         // unknown: none is planned
  WallTime until;        // unknown: it lasts until an operator resumes the site
  std::string reason{};  // the operator's text; it is not sent to other sites

  bool planned() const { return from.known(); }
  bool has_begun(WallTime now) const { return planned() && from <= now; }
  bool is_over(WallTime now) const { return until.known() && until <= now; }
  // Whether a run that starts now with this time limit would overlap the maintenance.
  bool collides(WallTime now, Duration limit) const {
    return planned() && !is_over(now) && limit > std::chrono::milliseconds(from.unix_ms - now.unix_ms);
  }

  HANSA_FIELDS(from, until, reason)
  bool operator==(const Maintenance&) const = default;
};

// An operator's immediate drain and planned maintenance windows. The site is drained while any one of them lasts.
struct MaintenancePlan {
  Maintenance drain;                 // the drain that an operator ordered to begin at once
  std::vector<Maintenance> windows;  // sorted by their beginnings, which all differ; they may overlap

  HANSA_FIELDS(drain, windows)
  bool operator==(const MaintenancePlan&) const = default;
};

}  // namespace hansa
