// SiteHealth: what is wrong with this site, since when, and what its operator can do: `hansa status`.
//
// Each part knows its own trouble, and few know since when. So all are asked now and then, and what was first seen is
// kept while it lasts. Nothing decides by it.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "hansa/ports/backend.hpp"
#include "hansa/types/api.hpp"
#include "protocol/controller/options.hpp"
#include "protocol/controller/site_condition.hpp"
#include "protocol/controller/trust/trust_service.hpp"
#include "protocol/membership/membership.hpp"

namespace hansa {

class SiteHealth {
 public:
  // All that is referred to outlives it.
  SiteHealth(const ControllerOptions& options, const SiteCondition& condition, const Membership& membership,
             const TrustService& trust)
      : options_(options), condition_(condition), membership_(membership), trust_(trust) {}

  // The end of a run can show what the machine lacks.
  void hear(const BackendEvent& event);
  // The worst first.
  std::vector<SiteProblem> look(Now now, const std::vector<FailureStreak>& failures = {});

 private:
  using Problems = std::vector<SiteProblem>;

  void look_at_site(Problems& found) const;
  void look_at_memory(Now now, Problems& found) const;
  void look_at_federation(Now now, Problems& found) const;
  void look_at_sandboxes(Problems& found) const;
  void look_at_members(Now now, Problems& found) const;

  const ControllerOptions& options_;
  const SiteCondition& condition_;
  const Membership& membership_;
  const TrustService& trust_;
  std::map<std::pair<ReasonId, std::string>, WallTime> since_;
  WallTime last_memory_shortage_;
};

}  // namespace hansa
