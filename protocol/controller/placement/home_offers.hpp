// HomeOffers: what this site's own queue offers the jobs of its users.
//
// A job that the own site gave back is offered nothing for a while, as any other site would be passed over: else a job
// whose start fails at home would be started there again at once, for ever.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "hansa/planner.hpp"
#include "protocol/controller/hosting/pool_offers.hpp"
#include "protocol/controller/options.hpp"
#include "protocol/controller/placement/eligibility.hpp"
#include "protocol/controller/placement/own_load.hpp"
#include "protocol/controller/policy/site_policy.hpp"
#include "protocol/controller/site_condition.hpp"
#include "protocol/handoff/timers.hpp"
#include "protocol/market/market.hpp"

namespace hansa {

class HomeOffers {
 public:
  // All that is referred to outlives it.
  HomeOffers(const ControllerOptions& options, const SiteCondition& condition, const Eligibility& eligibility,
             const SitePolicy& policy, const OwnLoad& load, const Market& market, Planner& planner)
      : options_(options),
        condition_(condition),
        eligibility_(eligibility),
        policy_(policy),
        load_(load),
        market_(market),
        planner_(planner) {}

  // The one that the job would take among those that start as soon as they can.
  std::optional<HomeOffer> offer(Now now, const JobRequest& request);
  // That one first; then the other pools, and better hours. A job that may use any pool gets the others only with
  // `all`.
  std::vector<HomeOffer> offers(Now now, const JobRequest& request, bool all = false);
  // What a run that waits here has agreed to, and when it is expected to start.
  std::optional<HomeOffer> offer_of(Now now, const RunRecord& run);
  bool is_full() const { return planner_.is_full(); }

  void pass_over(Now now, const JobId& job);
  bool is_passed_over(Now now, const JobId& job) const;
  void forget(const JobId& job);
  // Jobs that the own queue may have again.
  std::vector<JobId> take_due(Instant now) { return again_.take_due(now); }
  std::optional<Instant> deadline() const { return again_.next(); }

 private:
  struct Pause {
    std::uint32_t tries = 0;
    Instant until{};
  };

  PoolOffers offers_for(Now now, const JobRequest& request) const;
  HomeOffer home_offer(const PoolOffers& offers, const PoolOffer& offer, const Estimate& estimate) const;

  const ControllerOptions& options_;
  const SiteCondition& condition_;
  const Eligibility& eligibility_;
  const SitePolicy& policy_;
  const OwnLoad& load_;
  const Market& market_;
  Planner& planner_;
  std::map<JobId, Pause> pauses_;
  Timers<JobId> again_;
};

// Takes the first that starts as soon as it can out of `offers`.
std::optional<HomeOffer> take_first(std::vector<HomeOffer>& offers);

}  // namespace hansa
