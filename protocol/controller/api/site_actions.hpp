// SiteActions: what operators do to this site, and to one that they hold for dead: drain, resume, forget.
#pragma once

#include <optional>

#include "hansa/types/api.hpp"
#include "protocol/controller/placement/placer.hpp"
#include "protocol/controller/site_condition.hpp"
#include "protocol/effects.hpp"
#include "protocol/handoff/host.hpp"
#include "protocol/handoff/origin.hpp"
#include "protocol/membership/membership.hpp"

namespace hansa {

// In the journal, in milliseconds since 1970.
inline constexpr const char* maintenance_from_fact = "maintenance_from_ms";
inline constexpr const char* maintenance_until_fact = "maintenance_until_ms";

class SiteActions {
 public:
  // All that is referred to outlives them.
  SiteActions(SiteName self, SiteCondition& condition, const Membership& membership, Placer& placer, Origin& origin,
              Host& host)
      : self_(std::move(self)),
        condition_(condition),
        membership_(membership),
        placer_(placer),
        origin_(origin),
        host_(host) {}

  void drain(Now now, Effects& out);
  // Ends a drain, and a planned one before it begins.
  void resume(Effects& out);
  // Drains the site when it is time, and resumes it afterwards; at once when `when` names no beginning.
  Status plan(Now now, Maintenance when, Effects& out);
  // Carries out what was planned: after a start, and at each deadline.
  void follow_plan(Now now, Effects& out);
  std::optional<Instant> deadline() const { return look_again_; }
  ApiReply forget(Now now, const Caller& caller, const ActOnSite& call, Effects& out);

  // Before the site leaves its federation: drains it, and refuses while jobs are shared with others, unless `at_once`.
  Status wind_down(Now now, bool at_once, Effects& out);
  // After that: it works on alone.
  void open_again(Effects& out);

 private:
  void set_draining(bool draining, Effects& out);
  void set_maintenance(const Maintenance& when, Effects& out);
  std::optional<Error> why_not_forget(const ActOnSite& call) const;

  SiteName self_;
  SiteCondition& condition_;
  const Membership& membership_;
  Placer& placer_;
  Origin& origin_;
  Host& host_;
  std::optional<Instant> look_again_;  // while maintenance is planned
};

}  // namespace hansa
