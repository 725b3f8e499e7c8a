// JournalShares: how much of the disk each organisation takes with its jobs' records and scripts.
//
// A job that waits for money costs nothing, so an organisation may fill only a quarter of the room that everything else
// leaves. The payloads of its ended jobs are dropped beyond a much smaller limit, so cancelling jobs frees room.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "hansa/types/api.hpp"
#include "protocol/controller/options.hpp"
#include "protocol/controller/site_condition.hpp"
#include "protocol/handoff/origin.hpp"

namespace hansa {

class JournalShares {
 public:
  // The arguments that are passed by reference must outlive this object.
  JournalShares(const ControllerOptions& options, const SiteCondition& condition, Origin& origin)
      : options_(options), condition_(condition), origin_(origin) {}

  std::optional<Error> refuse(const Caller& caller, const SubmitJobs& call) const;
  // Call it when a job has changed, or is gone.
  void follow(const JobId& id, Effects& out);

 private:
  struct Party {
    std::uint64_t bytes = 0;
    std::uint64_t ended_bytes = 0;
    // The bytes that dropping each payload frees. The key orders them: jobs without results first, then the oldest.
    std::map<std::pair<bool, JobId>, std::uint64_t> ended;
  };
  struct Counted {
    Party* party = nullptr;
    std::uint64_t bytes = 0;
  };

  std::uint64_t room() const;
  void forget(const JobId& id);
  void note_if_ended(const JobId& whole, Party& party) const;
  void drop_payloads(Party& party, Effects& out);

  const ControllerOptions& options_;
  const SiteCondition& condition_;
  Origin& origin_;
  std::map<std::string, Party> parties_;
  std::map<JobId, Counted> jobs_;
};

}  // namespace hansa
