// A run in pods: what is known of it, and what follows from that. Pure: time is an argument.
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

// A pod that is heard every second counts as silent after so long.
inline constexpr Duration pod_silence = std::chrono::seconds(15);

inline constexpr const char* witness_suffix = "-witness";

struct RunPod {
  std::string name;
  std::string instance = {};  // of its agent
  Report report = {};
  Instant heard = {};                  // or when this daemon began to listen for it
  std::optional<PodState> state = {};  // as last seen
  bool is_gone = false;                // from the API server

  // Before the grant.
  Json manifest = {};  // null once it is created
  Instant create_at = {};
  std::string refusal = {};  // of its creation, or else the latest warning of it
  Instant ask_warnings_at = end_of_time;
  std::string events = {};  // as last asked

  // After it.
  Instant terminating_since = end_of_time;
  Instant started_by = end_of_time;
  Instant dead_by = end_of_time;    // by the longest lease that it was given
  Instant witness_at = {};          // when to create one
  Instant witnessed = end_of_time;  // when a kubelet was seen to have taken it up
  bool has_results = false;         // they are on the daemon's disk
  Instant no_room_since = end_of_time;

  std::string witness_name() const { return name + witness_suffix; }
  bool is_silent(Instant now) const { return now - heard >= pod_silence; }
};

// What earlier pods of a run have found out about the site's claim.
struct FillAttempt {
  bool was_filled = false;
  bool copies = false;           // the claim has no room, so each pod gets a copy
  std::uint64_t room_bytes = 0;  // to be freed first
};

// See pod_claims.cpp.
struct ClaimUse {
  std::shared_ptr<const StartRun> command;  // until the grant
  FillAttempt attempt;
  std::vector<ClaimedVolume> volumes;
  std::vector<ClaimedVolume> fills, removes;  // by the run's filler
  bool waits = false;                         // for the filler of another run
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
  Duration notice{0};  // of a lent run

  Instant placed_since = end_of_time;    // its pods are being created
  Instant hindered_since = end_of_time;  // by an obstacle
  std::optional<Instant> granted = {};
  bool told_started = false;
  std::optional<StopRequest> stop = {};
  bool has_notice = false;
  Instant settled_since = end_of_time;
  Instant answer_look_by = end_of_time;  // a LookForRun waits for its agents
  bool is_forgotten = false;

  // Before the grant.
  std::vector<std::uint32_t> planned = {};  // the nodes of its pool
  bool needs_new_node = false;              // the cluster lacks one of them
  Json network_policy = {};

  // What outlasts the daemon: written with the grant.
  std::string to_text() const;
  static std::optional<PodRun> from_text(std::string text);
};

// Why it does not start yet.
struct Hindrance {
  enum Kind { none, takes_time, obstacle, failure };
  Kind kind = none;
  std::string text = {};
};
Hindrance hindrance_of(const PodRun& run, Instant now);

// Two runs that each hold some nodes of a pool could wait for each other for ever.
bool holds_up(const PodRun& placed, const PodRun& next);

// On proof alone: a missing pod is none.
bool is_dead(const PodRun& run, const RunPod& pod, Instant now);
// It is dead, and its results have come or never will.
bool is_settled(const PodRun& run, const RunPod& pod, Instant now);
// What a person should know of a granted run; empty: all is as it should be.
std::string trouble_of(const PodRun& run, Instant now);

Orders orders_for(const PodRun& run, std::size_t index, Instant now);

// Of a run whose pods are all settled. Nothing while Kubernetes may yet say why it ended. `unheard` has the times for
// a run whose wrapper left no status.
std::optional<RunStatus> final_status(const PodRun& run, RunStatus unheard, Instant now);

}  // namespace hansa::kubernetes
