// JobLookup: finds the job of this site that a name means. If there is none, the error says where to ask instead.
#pragma once

#include <string>

#include "hansa/types/api.hpp"
#include "protocol/controller/trust/peer_directory.hpp"
#include "protocol/handoff/origin.hpp"
#include "protocol/membership/membership.hpp"

namespace hansa {

class JobLookup {
 public:
  // `holders`: how many sites keep copies of an origin's records. The references must outlive this object.
  JobLookup(SiteName self, std::size_t holders, const Origin& origin, const Membership& membership,
            const PeerDirectory& peers)
      : self_(std::move(self)), holders_(holders), origin_(origin), membership_(membership), peers_(peers) {}

  // Searches only the jobs that the caller sees.
  Result<JobId> find(const Caller& caller, const JobName& name) const;
  // The error for another site's job that is unknown here. It names the sites that may know the job.
  Error ask_elsewhere(const JobName& name) const;
  Error act_elsewhere(const ActOnJob& call) const;

 private:
  Error is_elsewhere(const JobName& name, const Reason& next) const;
  Error why_no_task(const JobId& array, std::int32_t task) const;

  SiteName self_;
  std::size_t holders_;
  const Origin& origin_;
  const Membership& membership_;
  const PeerDirectory& peers_;
};

// Like Origin::resolve(), but only among the jobs that the caller sees.
std::optional<JobId> resolve_for(const Caller& caller, const Origin& origin, std::uint64_t number, std::int32_t task);

// Formats a job's name, such as "wujiang-1042_7".
std::string text_of(const JobName& name);

}  // namespace hansa
