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

  // Returns this site's best offer for the job, leaving out offers for a later, cheaper or greener hour.
  std::optional<HomeOffer> offer(Now now, const JobRequest& request);
  // Returns offer() first, then the offers of other pools and later hours. For a job with no preference among pools,
  // the other pools' offers are included only if `all` is set.
  std::vector<HomeOffer> offers(Now now, const JobRequest& request, bool all = false);
  // Returns the agreed terms and the expected start of a run that waits here, in the form of an offer.
  std::optional<HomeOffer> offer_of(Now now, const RunRecord& run);
  bool is_full() const { return planner_.is_full(); }

  void pass_over(Now now, const JobId& job);
  bool is_passed_over(Now now, const JobId& job) const;
  void forget(const JobId& job);
  // Returns the jobs that this site gave back and whose backoff has ended, so that its queue may take them again.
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
