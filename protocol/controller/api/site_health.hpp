// SiteHealth: what is wrong with this site, since when, and what its operator can do: `hansa status`.
//
// Each part of the site knows its own problems, but few know when they began. So this class polls them, and remembers
// when it first saw each problem. The result is only displayed; no decision depends on it.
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
  // The arguments that are passed by reference must outlive this object.
  SiteHealth(const ControllerOptions& options, const SiteCondition& condition, const Membership& membership,
             const TrustService& trust)
      : options_(options), condition_(condition), membership_(membership), trust_(trust) {}

  // Notes runs that ended because the machine lacked memory.
  void hear(const BackendEvent& event);
  // The current problems, with errors before warnings.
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
