// JobLookup: which job of this site a name means; and when it means none, where to ask instead.
#pragma once

#include <string>

#include "hansa/types/api.hpp"
#include "protocol/controller/trust/peer_directory.hpp"
#include "protocol/handoff/origin.hpp"
#include "protocol/membership/membership.hpp"

namespace hansa {

class JobLookup {
 public:
  // `holders`: how many sites keep copies of an origin's records. All that is referred to outlives it.
  JobLookup(SiteName self, std::size_t holders, const Origin& origin, const Membership& membership,
            const PeerDirectory& peers)
      : self_(std::move(self)), holders_(holders), origin_(origin), membership_(membership), peers_(peers) {}

  // Among the jobs that the caller sees.
  Result<JobId> find(const Caller& caller, const JobName& name) const;
  // Of a job of another site that is not known here: who may know it.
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

// As Origin::resolve, among the jobs that the caller sees.
std::optional<JobId> resolve_for(const Caller& caller, const Origin& origin, std::uint64_t number, std::int32_t task);

// "wujiang-1042_7"
std::string text_of(const JobName& name);

}  // namespace hansa
