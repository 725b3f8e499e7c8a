// OwnLoad: how much this site's jobs ask of the federation, against what the site brings to it.
//
// A job counts while it waits in a queue or runs, at any site. Accelerators and cores are counted apart. Hosts order
// their queues by this figure, so that a site loses nothing by sharing its machines (docs/contributors/quality.md).
#pragma once

#include <absl/container/btree_map.h>

#include <cstdint>
#include <optional>
#include <utility>

#include "hansa/planner.hpp"
#include "protocol/handoff/origin.hpp"

namespace hansa {

class OwnLoad {
 public:
  // The arguments that are passed by reference must outlive this object.
  OwnLoad(const Planner& planner, const Origin& origin) : planner_(planner), origin_(origin) {}

  // Updates the count for a changed or removed job. Returns the load in percent at the time when the job was queued.
  std::uint32_t follow(const JobId& id);
  // The load with one more job, in percent. 0 when no pool of this site could hold the job.
  std::uint32_t percent_with(const JobRequest& request) const;

 private:
  struct Part {
    std::uint32_t units = 0;
    std::uint16_t percent = 0;
    bool of_accelerators = false;
  };
  std::optional<Part> part_of(const JobRequest& request) const;

  const Planner& planner_;
  const Origin& origin_;
  absl::btree_map<std::pair<std::uint64_t, std::int32_t>, Part> parts_;  // by job number and task
  std::uint64_t accelerators_ = 0;
  std::uint64_t cores_ = 0;
};

}  // namespace hansa
