// SitePolicy: applies the operator's policy, and counts how much of each pool guests have under it.
//
// The policy is asked before a bid, before a call for bids leaves, and by `hansa policy test`. What it allows guests
// depends on what they have already, so their use is counted from the bid on. A decline names the rule and its
// sentence, so that the other site's users can read them (`hansa why`). Without a policy, none of this costs any time.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "hansa/planner.hpp"
#include "hansa/policy.hpp"
#include "hansa/types/api.hpp"
#include "protocol/capacity/capacity_view.hpp"
#include "protocol/controller/policy/guest_terms.hpp"
#include "protocol/controller/policy/guest_use.hpp"
#include "protocol/controller/shares/fair_shares.hpp"
#include "protocol/effects.hpp"
#include "protocol/handoff/host.hpp"
#include "protocol/market/view.hpp"
#include "protocol/membership/membership.hpp"

namespace hansa {

class SitePolicy {
 public:
  // `policy` is null where there is none. The references must outlive this object.
  SitePolicy(SiteName self, std::string region, const Planner& planner, const Membership& membership,
             const BackendAbilities& abilities, std::shared_ptr<const Policy> policy);

  bool in_force() const { return policy_ != nullptr; }
  // Replaces the policy; null removes it. The caller must then count the guests' use again.
  void exchange(std::shared_ptr<const Policy> policy);
  // Returns the pool's list price for a unit-hour. own_price() returns what this site's own users pay instead.
  double price_of(const Pool& pool) const;
  std::vector<WallTime> price_changes(WallTime from, WallTime until) const {
    return policy_ ? policy_->price_changes(from, until) : std::vector<WallTime>();
  }
  double own_price(Now now, const JobRequest& request, const Pool& pool, Duration starts_in,
                   std::optional<Duration> length = {}) const;

  // --- Pools without a price at a site that has prices. They are free, unless prices are required.
  void require_prices(bool are_required) { requires_prices_ = are_required; }
  PoolNames unpriced_pools() const;

  // The policy's bandwidth limit towards this peer, in bytes a second; 0: no limit.
  std::uint64_t bandwidth_to(const SiteName& peer, WallTime at) const {
    return policy_ ? lower_cap(policy_->bandwidth_max({}, at), policy_->bandwidth_max(peer, at)) : 0;
  }

  // --- Guests: on which terms a job is taken in.
  GuestTerms terms_for(Now now, const SiteName& origin, const JobRequest& request) const;
  double guest_price(Now now, const SiteName& origin, const JobRequest& request, const Pool& pool,
                     Duration starts_in = {}, std::optional<Duration> length = {}) const;
  // Whether a run in one of these pools may grow to the most nodes that it asks for. A guest may, unless more nodes
  // could exceed a limit or share of the policy, or would have another price.
  bool lets_grow(Now now, const SiteName& origin, const JobRequest& request, const PoolNames& pools) const;
  // Completes the start commands in `out`: whether each run may grow, and a guest's account and network.
  void complete_starts(Now now, Effects& out) const;
  // These two write the policy's decisions to the audit log.
  void note_terms(const SiteName& origin, const JobRequest& request, const GuestTerms& terms, Effects& out) const;
  void note_award(const SiteName& from, const AwardTask& task, bool taken_in, Effects& out) const;

  // --- Guests: what they have. A bid is for one pool, and its run stays there.
  void offered(const BidId& bid, const SiteName& origin, const Estimate& estimate, bool is_lent = false);
  void withdrawn(const BidId& bid) { guests_.withdraw(bid); }
  void taken_up(const BidId& bid, const RunKey& run) { guests_.taken_up(bid, run); }
  void count(const Host::Run& run);
  void gone(const RunKey& run) { guests_.erase(run); }
  // The pool that a guest's run was promised. After a restart or a change of policy, the pools that it may use now.
  PoolNames pools_of(Now now, const Host::Run& run);

  // Why a job of this site's own user may not be sent to `site`; nothing if it may.
  std::optional<Reason> why_not_sent(const JobRequest& request, const SiteName& site) const;

  // --- Centres. A site that bans others can't tell whether they are behind a centre, so it has to opt in.
  void set_has_bans(bool has_bans) { has_bans_ = has_bans; }
  bool takes_guests_of_centres() const { return !has_bans_ || (whole_policy_ && whole_policy_->opts_into_centres()); }
  // Why a job may not be sent to the unnamed sites of `region`, behind `centre`; nothing if it may.
  std::optional<Reason> why_not_sent_behind(const JobRequest& request, const SiteName& centre,
                                            const std::string& region) const;
  // At a centre: whether a job of `origin` may be passed on to this pool of another site.
  GuestRuling on_passing(Now now, const SiteName& origin, const std::string& origin_region, const JobRequest& request,
                         const Pool& pool, std::uint64_t units) const;

  std::optional<Reason> against_own_job(const JobRequest& request) const;

  // --- Pools that the batch system closes to a job's account. learn() returns true if they have changed.
  bool learn(const PoolAccess& access) { return std::exchange(access_, access) != access; }
  // Whether a job of one organisation could read the files of another, because it may leave the sandbox.
  bool lets_organisations_meet() const;
  // The pools that a job of this site may use here; empty: any.
  PoolNames pools_at_home(const JobRequest& request) const;

  // --- Lending. An empty origin is this site.
  struct Lending {
    bool has_begun = false;        // a rule lends, or did so earlier, so runs may have loans
    std::set<std::string> paused;  // the pools in which lending is paused
  };
  Lending& lending() { return lending_; }
  const Lending& lending() const { return lending_; }
  // The terms on which the pool is lent to this job; nothing if the job would be firm there.
  std::optional<LendTerms> lending_for(const JobRequest& request, const std::string& pool) const;
  Tenure tenure_of(const SiteName& origin, const JobRequest& request, bool is_lent) const;
  // Takes the pools out of `names` whose lending is paused. If none would be left, it changes nothing and says why.
  std::optional<Reason> without_paused(PoolNames& names, const JobRequest& request) const;

  // Fair shares, with this policy's weights. They are mutable, because looking up a new owner opens an account.
  FairShares& shares() const { return shares_; }

  PolicyAnswer test(Now now, const TestPolicy& call, const CapacityView& capacity) const;

 private:
  GuestTerms terms_of_policy(Now now, const SiteName& origin, const JobRequest& request) const;
  const PoolAccess::Closed* closed_to(const SiteName& origin, const JobRequest& request) const;
  // Takes the closed pools out of `names`. If none that fits would be left, it changes nothing and says why.
  std::optional<Reason> keep_open(PoolNames& names, const SiteName& origin, const JobRequest& request) const;
  bool lacks_price(const Policy& policy, const Pool& pool) const;
  bool is_closed_for_lack_of_price(const Policy& policy, const Pool& pool, const JobRequest& request) const;
  bool is_free_by_accident(const Policy& policy, const GuestAsk& ask) const;
  const Policy& rules() const;  // the policy, or the defaults if the site has none
  GuestRights rights_of(const SiteName& origin, const JobRequest& request) const;
  // The name under which the policy's hooks are asked. It tells them that a guest is behind a centre.
  static SiteName name_for_rules(const SiteName& origin, const JobRequest& request) {
    return name_of_owner(origin, request.route->owner);
  }
  bool denies_cluster(const SiteName& origin, const JobRequest& request) const;
  std::string region_of(const SiteName& site) const;
  std::string region_of_guest(const SiteName& origin, const JobRequest& request) const {
    return request.route->exists() ? request.route->region : region_of(origin);
  }
  bool cuts_off_object_store(const SiteName& origin, const JobRequest& request) const;
  GuestRuling ruling_by(const Policy& policy, const GuestAsk& ask) const;
  GuestRuling ruling_on(Now now, const SiteName& origin, const JobRequest& request, const Pool& pool,
                        std::uint64_t units, Duration starts_in = {}, std::optional<Duration> length = {}) const;
  std::uint64_t units_in(const std::string& pool, const Shape& shape) const;
  std::vector<PolicyLine> guest_lines(const Policy& policy, Now at, const TestPolicy& call) const;
  std::vector<PolicyLine> sending_lines(const Policy& policy, const TestPolicy& call,
                                        const CapacityView& capacity) const;
  std::vector<PolicyLine> lines_behind(const Policy& policy, const JobRequest& request, const SiteRecord& centre,
                                       bool opts_in) const;

  SiteName self_;
  std::string region_;
  const Planner& planner_;
  const Membership& membership_;
  const BackendAbilities& abilities_;
  std::shared_ptr<const Policy> whole_policy_;
  std::shared_ptr<const Policy> policy_;  // whole_policy_, or null if that has only [reach]
  mutable FairShares shares_{self_, policy_};
  bool requires_prices_ = false;
  bool has_bans_ = false;
  PoolAccess access_;
  Lending lending_{.has_begun = rules().lends(), .paused = {}};
  GuestUse guests_;  // counted only while there is a policy
};

}  // namespace hansa
