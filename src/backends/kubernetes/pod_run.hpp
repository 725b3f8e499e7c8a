// The state of a run's pods, and the decisions that follow from it. No I/O; the caller passes the current time.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "hansa/ports/backend.hpp"
#include "src/backends/kubernetes/claim_index.hpp"
#include "src/backends/kubernetes/pod_state.hpp"
#include "src/node/pod_link/messages.hpp"

namespace hansa::kubernetes {

// A pod reports every second, and counts as silent after this time without a report.
inline constexpr Duration pod_silence = std::chrono::seconds(15);

inline constexpr const char* witness_suffix = "-witness";

struct RunPod {
  std::string name;
  std::string instance = {};  // identifies the pod's agent; empty until it has reported
  Report report = {};
  Instant heard = {};                  // the last report, or when this daemon began to listen
  std::optional<PodState> state = {};  // as last seen
  bool is_gone = false;                // the API server no longer lists the pod

  // Used before the start is granted.
  Json manifest = {};  // null once the pod is created
  Instant create_at = {};
  std::string refusal = {};  // why creating the pod failed, or else its latest warning event
  Instant ask_warnings_at = end_of_time;
  std::string events = {};  // the pod's warning events at the last query

  // Used after the start is granted.
  Instant terminating_since = end_of_time;
  Instant started_by = end_of_time;
  Instant dead_by = end_of_time;    // follows from the longest lease that the pod was given
  Instant witness_at = {};          // when to create a witness pod (pod_manifest.hpp)
  Instant witnessed = end_of_time;  // when a kubelet was seen to have accepted the witness
  bool has_results = false;         // the pod's results are on the daemon's disk
  Instant no_room_since = end_of_time;

  std::string witness_name() const { return name + witness_suffix; }
  bool is_silent(Instant now) const { return now - heard >= pod_silence; }
};

// What earlier filler pods of a run have found out about the site's volume claim.
struct FillAttempt {
  bool was_filled = false;
  bool copies = false;           // the claim has no room, so each pod gets a copy
  std::uint64_t room_bytes = 0;  // how much the next filler must free first
};

// How a run uses the site's volume claim. pod_claims.cpp explains fillers.
struct ClaimUse {
  std::shared_ptr<const StartRun> command;  // kept until the start is granted, to prepare the run again
  FillAttempt attempt;
  std::vector<ClaimedVolume> volumes;
  std::vector<ClaimedVolume> fills, removes;  // what the run's filler copies in and deletes
  bool waits = false;                         // another run's filler is working on one of the volumes
};

struct PodRun {
  std::string pool;
  std::string image;
  std::string checkpoint;
  Duration time_limit{0};  // 0: none
  Duration grace{0};
  std::vector<RunPod> pods = {};
  bool has_shards = false;  // all of its agents send their checkpoints; those of older releases don't
  int first_port = 0;
  ClaimUse claim = {};
  Duration notice{0};  // how long a lent run gets to leave; 0: the run is not lent

  Instant placed_since = end_of_time;    // when the creation of its pods began
  Instant hindered_since = end_of_time;  // since when an obstacle has blocked the start
  std::optional<Instant> granted = {};
  bool told_started = false;
  std::optional<StopRequest> stop = {};
  bool has_notice = false;
  Instant settled_since = end_of_time;
  Instant answer_look_by = end_of_time;  // the deadline of a LookForRun that waits for the agents' reports
  bool is_forgotten = false;

  // Used before the start is granted.
  std::vector<std::uint32_t> planned = {};  // the planner's nodes, by their numbers in the pool
  bool needs_new_node = false;              // a planned node does not exist yet
  Json network_policy = {};

  // The fields that a restarted daemon needs. They are written to disk when the start is granted.
  std::string to_text() const;
  static std::optional<PodRun> from_text(std::string text);
};

struct Hindrance {
  enum Kind { none, takes_time, obstacle, failure };
  Kind kind = none;
  std::string text = {};
};
Hindrance hindrance_of(const PodRun& run, Instant now);

// Whether `next` must wait until `placed` has all its nodes. Two runs with some nodes each could deadlock.
bool holds_up(const PodRun& placed, const PodRun& next);

// True only on proof that the pod's job has ended. That the API server no longer lists the pod is no proof.
bool is_dead(const PodRun& run, const RunPod& pod, Instant now);
// Whether the pod is dead, and its results have arrived or never will.
bool is_settled(const PodRun& run, const RunPod& pod, Instant now);
// A message for people about a granted run that is stuck; empty if there is no trouble.
std::string trouble_of(const PodRun& run, Instant now);

Orders orders_for(const PodRun& run, std::size_t index, Instant now);

// The status of a run whose pods are all settled; nothing while Kubernetes may yet say why a pod ended. `unheard`
// supplies the times if the wrapper left no status.
std::optional<RunStatus> final_status(const PodRun& run, RunStatus unheard, Instant now);

}  // namespace hansa::kubernetes
