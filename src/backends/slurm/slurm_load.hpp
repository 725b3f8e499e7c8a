// What Slurm's nodes, reservations and jobs mean for our pools: who is on which of their nodes, and until when.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "hansa/ports/backend.hpp"
#include "src/backends/slurm/slurm_pools.hpp"

namespace hansa {

enum class Taker : std::uint8_t { job = 1, closed_node, reservation, unseen_jobs, faulty_cards };

// A run key of no store, for what is not ours: never 0 in its upper bits, so that kinds do not meet.
inline RunKey foreign_key(Taker kind, std::size_t pool, std::uint64_t number) {
  const auto upper = (std::uint64_t{static_cast<std::uint8_t>(kind)} << 60) | (std::uint64_t{pool} << 44);
  return {.job = {.store = {}, .number = upper | number}, .epoch = {1}};
}

// Instants from Slurm's wall times: the difference between the two clocks, kept while it stays about the same.
class WallOffset {
 public:
  Instant instant_of(std::int64_t unix_s);
  void update(std::int64_t boot_us, std::int64_t wall_ms);

 private:
  std::int64_t offset_us_ = 0;  // boot − wall
};

// What Slurm said at the last reading: of its nodes, and then of its jobs. The jobs of this site may be newer.
struct SlurmState {
  std::vector<slurm::Node> nodes;
  std::vector<slurm::Job> jobs;
  std::vector<slurm::Reservation> reservations;
  std::int64_t now_s = 0;  // since 1970
  std::int64_t nodes_asked_s = 0;
  std::map<std::uint64_t, std::string> excluded_nodes = {};  // the --exclude of jobs, as last asked for
  // What the jobs of the reading took of each node. Nothing while `jobs` are still those of the reading.
  std::optional<std::map<std::string, NodeResources>> listed_use = {};

  // `newer` has all jobs of these runs, and perhaps others. Jobs keep their order.
  void refresh_jobs(const std::set<RunKey>& runs, std::vector<slurm::Job> newer);
};

// `ours`: which runs are of this site; all other jobs are foreign.
LoadReported load_of(const SlurmPools& pools, const SlurmState& state, const SlurmSettings& settings,
                     const std::set<RunKey>& ours, WallOffset& clock);

}  // namespace hansa
