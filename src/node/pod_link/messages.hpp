// What the daemon and the agent of a pod tell each other. The agent dials, once for each purpose.
//
// Reports and orders are whole states, sent again every second: a lost one is replaced by the next, and a new
// connection needs nothing of the old. Agents outlive an upgrade of the daemon, so fields and numbers are only added.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "hansa/types/run_steps.hpp"
#include "src/node/run/run_files.hpp"
#include "src/node/run/stop_request.hpp"

namespace hansa::kubernetes {

enum class Purpose : std::uint8_t {
  control,     // reports and orders
  inputs,      // the agent pulls the roots `control`, `work` and the volumes by their numbers
  logs,        // the daemon says how much it has of both streams, and the agent sends the rest
  checkpoint,  // the daemon pulls it, and the agent then says whether it stayed the same meanwhile
  results,     // the daemon pulls `work` and `home`
  call,        // a connection of the job to $HANSA_SOCKET
  unchanged,   // the agent confirms for a round that its checkpoint is still the one it last sent
  workspace,   // the daemon pulls it, while the job runs
  exec,        // a stream into the job, for each new name in Orders::execs
};
// The daemon asks for checkpoints in numbered rounds. A pod whose job has ended confirms this number, which covers all.
inline constexpr std::int64_t last_round = INT64_MAX;

// The first frame that the agent sends on each connection.
struct Hello {
  Purpose purpose = Purpose::control;
  std::string instance;  // a random id, new with each start of an agent

  std::string to_text() const;
  static std::optional<Hello> from(const FieldText& in);
};

enum class PodStage : std::uint8_t { preparing, ready, running, ended };

struct Report {
  PodStage stage = PodStage::preparing;
  std::string node;
  std::string address;
  std::string problem;          // why it does not get ready
  std::int64_t started_ms = 0;  // 0: the job has not started
  bool is_terminating = false;  // Kubernetes ends the pod: the job is dead within its grace and `ending_margin_us`
  std::string status;           // once ended: the wrapper's RunStatus; empty: the job's container was killed
  RunSteps steps;
  std::string use = {};     // the wrapper's file (use_file.hpp)
  bool lacks_room = false;  // from a pod that fills the volume claim: the claim is full
  bool is_idle = false;     // the pod runs neither script nor task, so no checkpoint shard is due
  // The latest Orders::workspace_round that the agent has answered. nullopt: an agent of 0.4.0, which answers none.
  std::optional<std::int64_t> workspace_round = 0;
  bool is_workspace_unsent = false;
  std::string restless_file = {};  // in the checkpoint folder: it has kept the folder from resting for over a minute

  std::string to_text(std::int64_t clock_us) const;
  static Report from(const FieldText& in);
  static std::int64_t clock_in(const FieldText& in) { return in.number("clock_us"); }  // the node's boot time
  bool operator==(const Report&) const = default;
};
inline constexpr std::int64_t ending_margin_us = 2'000'000;
// The time limit of a run's other pods exceeds that of the script's pod by this much.
inline constexpr std::int64_t other_pods_outlast_us = 300'000'000;

struct Orders {
  std::string granted;                 // the one instance that may start the job
  std::vector<std::string> addresses;  // of all pods of the run
  std::int64_t lease_until_us = 0;     // by the node's boot time
  std::optional<StopRequest> stop;
  std::string signals;  // the whole file (run_signs.hpp)
  bool wants_results = false;
  bool dismissed = false;               // nothing more is wanted of this pod
  std::int64_t checkpoint_round = 0;    // to be answered by Purpose::unchanged; 0: none
  std::string notice = {};              // the whole file (notice.hpp)
  std::vector<std::string> execs = {};  // streams that wait
  std::int64_t workspace_round = 0;     // a new number asks for the workspace as it is now

  std::string to_text() const;
  static Orders from(const FieldText& in);
};

}  // namespace hansa::kubernetes
