// The nodes of this site with their jobs and health, as its operator sees them.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "hansa/types/ids.hpp"
#include "hansa/types/reason.hpp"
#include "hansa/types/time.hpp"

namespace hansa {

// A node. With an empty `node` it stands for the whole pool, and with an empty `pool` for the whole site.
struct NodePlace {
  std::string pool;
  std::string node;  // its name in Slurm or Kubernetes, or else its number in the pool

  auto operator<=>(const NodePlace&) const = default;
};

// The runs that have failed soon after their start at one place, since a run last worked there.
struct FailureStreak {
  NodePlace place;
  std::size_t runs = 0;
  std::size_t users = 0;
  WallTime since;
  std::string last_job;  // "wujiang-1042"
  Reason last_reason;
};

struct NodeView {
  struct Job {
    RunKey run;
    std::string name;  // "wujiang-1042"
    std::uint32_t units = 0;
  };
  NodePlace place;
  std::uint32_t units = 0;
  std::uint32_t units_used = 0;  // including those of the batch system's own users
  std::uint32_t units_down = 0;
  bool is_reserved = false;
  std::string why_closed;  // in the batch system's words
  std::vector<Job> jobs;

  bool is_down() const { return !why_closed.empty() || units_down >= units; }
};

struct ListNodes {};
struct NodeList {
  std::vector<NodeView> nodes;
  std::vector<FailureStreak> failures;
  bool is_current = true;  // false while the batch system does not answer
};

}  // namespace hansa
