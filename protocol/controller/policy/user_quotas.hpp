// UserQuotas: how much this site's own users may have at once by the operator's policy. Operators have no limit.
#pragma once

#include <memory>
#include <optional>

#include "hansa/types/api.hpp"
#include "protocol/controller/policy/user_use.hpp"
#include "protocol/handoff/origin.hpp"

namespace hansa {

class UserQuotas {
 public:
  // `policy` is null where there is none.
  UserQuotas(const Origin& origin, std::shared_ptr<const Policy> policy)
      : origin_(origin), policy_(std::move(policy)) {}

  // Replaces the policy; null removes it. The caller must then count() all jobs again.
  void exchange(std::shared_ptr<const Policy> policy) {
    policy_ = std::move(policy);
    use_.clear();
  }
  // Updates the count for a job that has changed. `job` is null when it is gone.
  void count(const JobId& id, const Origin::Job* job);
  // Why the caller may not submit these jobs now. If there is no reason, they are counted as submitted.
  std::optional<Error> refuse(Now now, const Caller& caller, const SubmitJobs& call);
  // Whether a job with a node range must stay at its minimum. The quota counts only that, so growing could exceed it.
  bool keeps_at_fewest(const Caller& caller, const ResourceRequest& resources) const;

 private:
  const Origin& origin_;
  std::shared_ptr<const Policy> policy_;
  UserUse use_;  // counted only for users who have a limit
};

}  // namespace hansa
