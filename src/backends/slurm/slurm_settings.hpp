// What an operator says of the Slurm that a site submits to.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "hansa/types/time.hpp"
#include "src/backends/shared/backend_key.hpp"
#include "src/backends/slurm/preemption.hpp"

namespace hansa {

struct SlurmSettings {
  std::string ssh;                      // commands run there; empty: here
  std::string conf;                     // SLURM_CONF; empty: as the environment has it
  std::string bin;                      // folder of the commands; empty: PATH
  std::string runs;                     // folder of the runs, which every node must see; empty: in the state folder
  std::vector<std::string> partitions;  // "pool=partition"; a pool without one is the partition of its name
  std::string account, qos, reservation;
  std::vector<std::string> arguments;         // of every sbatch
  std::vector<std::string> origin_arguments;  // "wujiang --account=guests": of the jobs of one origin; "*": of guests
  std::vector<std::string> lend_arguments;    // of lent jobs: "--qos=low", or "a100 --partition=low" in one pool
  Duration poll_min = std::chrono::seconds(1);
  Duration poll_max = std::chrono::seconds(10);
  Duration command_time = std::chrono::seconds(30);  // what takes longer is ended and asked again
  Duration pulse = std::chrono::seconds(5);
  Duration clock_skew = std::chrono::seconds(30);
  Duration give_up = std::chrono::minutes(2);  // Slurm away for so long: guests that wait go home
  std::uint32_t ahead_max = 16;
  bool guard_sockets = true;
  std::string reach_address = {};  // a ReachAddress
  std::vector<std::string> organisation_accounts = {};

  // No keys: the backend fills them in.
  std::uint64_t open_files = 0;                      // the soft limit that sbatch hands on to jobs; 0: the daemon's own
  std::map<std::string, std::string> programs = {};  // where the backend found each command when it started
  std::string local_shim = {};                       // the wrapper that starts sbatch, where that runs
  std::string propagated = "ALL";                    // the limits that jobs of this cluster inherit without --propagate
  slurm::Preemption preemption = {};

  bool operator==(const SlurmSettings&) const = default;
};

std::vector<BackendKey> slurm_keys();

}  // namespace hansa
