// HomeOffers: what this site's own queue offers the jobs of its users.
//
// A job that the own site gave back is offered nothing for a while, as any other site would be passed over: else a job
// whose start fails at home would be started there again at once, for ever.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "hansa/planner.hpp"
#include "protocol/controller/options.hpp"
#include "protocol/controller/placement/eligibility.hpp"
#include "protocol/controller/placement/own_load.hpp"
#include "protocol/controller/policy/site_policy.hpp"
#include "protocol/controller/site_condition.hpp"
#include "protocol/handoff/timers.hpp"
#include "protocol/market/order_book.hpp"

namespace hansa {

class HomeOffers {
 public:
  // All that is referred to outlives it.
  HomeOffers(const ControllerOptions& options, const SiteCondition& condition, const Eligibility& eligibility,
             const SitePolicy& policy, const OwnLoad& load, Planner& planner)
      : options_(options),
        condition_(condition),
        eligibility_(eligibility),
        policy_(policy),
        load_(load),
        planner_(planner) {}

  std::optional<HomeOffer> offer(Now now, const JobRequest& request);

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

  const ControllerOptions& options_;
  const SiteCondition& condition_;
  const Eligibility& eligibility_;
  const SitePolicy& policy_;
  const OwnLoad& load_;
  Planner& planner_;
  std::map<JobId, Pause> pauses_;
  Timers<JobId> again_;
};

}  // namespace hansa
