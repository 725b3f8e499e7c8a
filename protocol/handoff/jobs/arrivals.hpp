// Arrivals: the jobs that wait for the files or the checkpoint of an earlier run, and whether their hosts are silent.
//
// Origin gives such a wait up when the host has been silent, and no bytes have come, for too long (H14).
#pragma once

#include <map>

#include "protocol/handoff/jobs/job_table.hpp"

namespace hansa {

class Arrivals {
 public:
  // The job's record must name an awaited_host() until the job is erased here.
  void expect(Instant now, const JobId& id, bool is_reachable) {
    arrivals_[id] = {.heard = now, .is_reachable = is_reachable};
  }
  void erase(const JobId& id) { arrivals_.erase(id); }

  bool note_bytes(Instant now, const JobId& id, std::uint64_t bytes) {
    const auto found = arrivals_.find(id);
    if (found == arrivals_.end()) return false;
    found->second.bytes = bytes;
    found->second.heard = now;
    return true;
  }
  // Notes whether the job's host is reachable. Returns whether that has changed.
  bool note_host(Instant now, const JobId& id, bool is_reachable) {
    const auto found = arrivals_.find(id);
    if (found == arrivals_.end() || std::exchange(found->second.is_reachable, is_reachable) == is_reachable)
      return false;
    found->second.heard = now;
    return true;
  }

  std::uint64_t bytes(const JobId& id) const { return arrivals_.contains(id) ? arrivals_.at(id).bytes : 0; }
  std::vector<JobId> expected_from(const JobTable& jobs, const SiteName& host) const {
    std::vector<JobId> ids;
    for (const auto& [id, arrival] : arrivals_) {
      if (*awaited_host(jobs.at(id).record) == host) ids.push_back(id);
    }
    return ids;
  }
  // Returns the time at which the job gives up on a silent host. Only jobs with a checkpoint or a lease do (H14a).
  std::optional<Instant> deadline(const JobRecord& record, Duration patience) const {
    const auto found = arrivals_.find(record.id);
    if (found == arrivals_.end() || found->second.is_reachable) return std::nullopt;
    if (record.request->checkpoint.empty() && record.request->on_partition == OnPartition::wait) return std::nullopt;
    return found->second.heard + patience;
  }

 private:
  struct Arrival {
    std::uint64_t bytes = 0;
    Instant heard{};  // when bytes last came, or the host fell silent
    bool is_reachable = true;
  };

  friend struct InsideView;
  std::map<JobId, Arrival> arrivals_;
};

}  // namespace hansa
