// JobViews: shows a job to users, with its state in Slurm's words (docs/contributors/internals/job-states.md).
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/planner.hpp"
#include "hansa/types/api.hpp"
#include "protocol/controller/api/job_outlook.hpp"
#include "protocol/handoff/host.hpp"
#include "protocol/handoff/origin.hpp"
#include "protocol/membership/membership.hpp"

namespace hansa {

inline bool is_one_of(std::string_view state, const std::vector<std::string>& states) {
  return std::find(states.begin(), states.end(), state) != states.end();
}

// Strips the folders and the budget from the request of another site's job: they do not concern users here.
Shared<JobRequest> without_home(Shared<JobRequest> request);

class JobViews {
 public:
  // The arguments that are passed by reference must outlive this object.
  JobViews(SiteName self, const Origin& origin, const Host& host, const Membership& membership,
           const JobOutlook& outlook, Planner& planner)
      : self_(std::move(self)),
        origin_(origin),
        host_(host),
        membership_(membership),
        outlook_(outlook),
        planner_(planner) {}

  std::string_view state_of(const Origin::Job& job) const;
  std::string_view state_of(const Host::Run& run) const;

  JobView view(Now now, const Origin::Job& job) const;
  JobView guest_view(Now now, const Host::Run& run) const;
  // Fills in what only the host knows of a run at this site. Returns the run's reason.
  Reason fill_from_run(Now now, const Host::Run& run, JobView& view) const;
  std::vector<Reason> still_waits(const JobId& id) const { return outlook_.still_waits(id); }

 private:
  std::string_view state_of(const Origin::Job& job, const Delegated& delegated) const;
  Reason waiting_reason(const JobRecord& record) const;
  void view_delegated(Now now, const Origin::Job& job, const Delegated& delegated, JobView& view) const;

  SiteName self_;
  const Origin& origin_;
  const Host& host_;
  const Membership& membership_;
  const JobOutlook& outlook_;
  Planner& planner_;
};

}  // namespace hansa
