// JobSubmission: takes new jobs in, or says why this site takes none.
#pragma once

#include <optional>

#include "hansa/types/api.hpp"
#include "protocol/controller/options.hpp"
#include "protocol/controller/placement/eligibility.hpp"
#include "protocol/controller/policy/user_quotas.hpp"
#include "protocol/controller/shares/journal_shares.hpp"
#include "protocol/controller/site_condition.hpp"
#include "protocol/effects.hpp"
#include "protocol/handoff/origin.hpp"

namespace hansa {

struct Billing;

class JobSubmission {
 public:
  // The arguments that are passed by reference must outlive this object.
  JobSubmission(const ControllerOptions& options, const SiteCondition& condition, const Eligibility& eligibility,
                UserQuotas& quotas, Origin& origin, Billing& billing)
      : options_(options),
        condition_(condition),
        eligibility_(eligibility),
        quotas_(quotas),
        origin_(origin),
        billing_(billing) {}

  // Submits all jobs of the call, or none.
  ApiReply submit(Now now, const Caller& caller, const SubmitJobs& call, Effects& out);
  ApiReply submit_again(Now now, const Caller& caller, const Submission& submission, Effects& out);
  // Returns the error with which a submission of this job would be refused now. Quotes and updates use this check too.
  std::optional<Error> refuse(Now now, const Caller& caller, const JobRequest& request,
                              const ScriptNeeds& needs = {}) const;
  void job_changed(const JobId& id, Effects& out) { journal_.follow(id, out); }

 private:
  enum class Source : std::uint8_t { user, ended_job };
  ApiReply take_in(Now now, const Caller& caller, const SubmitJobs& call, Source source, Effects& out);
  std::optional<Error> refuse_dependencies(const Caller& caller, const JobRequest& request) const;
  std::optional<Error> refuse_for_site(Now now, const JobRequest& request, const ScriptNeeds& needs) const;

  const ControllerOptions& options_;
  const SiteCondition& condition_;
  const Eligibility& eligibility_;
  UserQuotas& quotas_;
  Origin& origin_;
  Billing& billing_;
  JournalShares journal_{options_, condition_, origin_};
};

}  // namespace hansa
