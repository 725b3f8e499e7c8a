// HomeOffers: what this site's own queue offers the jobs of its users.
//
// A job that this site gave back gets no offer here for a while, as at any other host. Else a job whose start fails at
// home would be started there again at once, for ever.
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
  // The arguments that are passed by reference must outlive this object.
  HomeOffers(const ControllerOptions& options, const SiteCondition& condition, const Eligibility& eligibility,
             const SitePolicy& policy, const OwnLoad& load, const Market& market, Planner& planner)
      : options_(options),
        condition_(condition),
        eligibility_(eligibility),
        policy_(policy),
        load_(load),
        market_(market),
        planner_(planner) {}

  // The offer that the job would take, among those that are not deferred to a better hour.
  std::optional<HomeOffer> offer(Now now, const JobRequest& request);
  // Returns offer() first, then the offers of other pools and better hours. A job that may use any pool gets those
  // others only with `all`.
  std::vector<HomeOffer> offers(Now now, const JobRequest& request, bool all = false);
  // What a run that waits here has agreed to, and when it is expected to start.
  std::optional<HomeOffer> offer_of(Now now, const RunRecord& run);
  bool is_full() const { return planner_.is_full(); }

  void pass_over(Now now, const JobId& job);
  bool is_passed_over(Now now, const JobId& job) const;
  void forget(const JobId& job);
  // The jobs whose pause is over, so that this site's queue may take them again.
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

// Removes from `offers`, and returns, the first offer that is not deferred to a better hour.
std::optional<HomeOffer> take_first(std::vector<HomeOffer>& offers);

}  // namespace hansa
