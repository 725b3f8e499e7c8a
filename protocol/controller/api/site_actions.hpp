// SiteActions: an operator's acts on sites: to drain or resume this site, and to forget another that is dead.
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

class Centre;

class SiteActions {
 public:
  // The arguments that are passed by reference must outlive this object.
  SiteActions(SiteName self, SiteCondition& condition, const Membership& membership, Placer& placer, Origin& origin,
              Host& host)
      : self_(std::move(self)),
        condition_(condition),
        membership_(membership),
        placer_(placer),
        origin_(origin),
        host_(host) {}

  void restore(Now now, const std::map<std::string, std::uint64_t>& facts,
               const std::map<std::string, std::string>& stored_documents, Effects& out);
  // Adds a maintenance window, or replaces the one with the same beginning. If `when` names no beginning, it drains the
  // site at once, and replaces an earlier drain. A replacement without a reason keeps the former reason.
  Status plan(Now now, Maintenance when, Effects& out);
  // Ends the drain and the windows that have begun. If the site is not drained, it cancels the next window instead,
  // and returns that window.
  Maintenance resume(Now now, Effects& out);
  // Begins and ends the planned drains. Call it after the daemon's start, and at each deadline().
  void follow_plan(Now now, Effects& out);
  std::optional<Instant> deadline() const { return look_again_; }
  // `centre` is null unless this site is one.
  ApiReply forget(Now now, const Caller& caller, const ActOnSite& call, Centre* centre, Effects& out);

  // Refuses to leave the federation while jobs are shared with other sites, unless the call says what becomes of them.
  Status may_leave(const LeaveFederation& call) const;
  // Until open_again(), the site takes no guests and sends no job away. Guests that wait go home.
  void wind_down(Now now, Effects& out);
  // Undoes wind_down() once the site has left the federation. An operator's drain and maintenance windows stay.
  void open_again();

 private:
  Status add_window(Maintenance window);
  void drop_what_is_over(Now now, Effects& out);
  void announce_begun_windows(Now now, Effects& out);
  void set_draining(Now now, bool draining, Effects& out);
  std::optional<Error> why_not_forget(const ActOnSite& call, const Centre* centre) const;

  SiteName self_;
  SiteCondition& condition_;
  const Membership& membership_;
  Placer& placer_;
  Origin& origin_;
  Host& host_;
  std::optional<Instant> look_again_;  // when follow_plan() is due next; set while maintenance is planned
  WallTime announced_until_;           // windows that begin after this time are not announced yet
};

}  // namespace hansa
