// At the origin: keeps what the earlier runs of a restarted job have left, for its user to read at any time (S49).
//
// The folder state/outputs has one manifest for their files (unmerged_runs.hpp), and one for their logs.
// Each function waits for the disk, and may be repeated.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "hansa/ports/staging.hpp"
#include "src/site/staging/context.hpp"

namespace hansa::staging {

// This option marks a payload whose inputs include the changes of an earlier run.
inline constexpr const char* handed_on_option = "handed-on";

struct HandedOn {
  std::optional<EncodedPayload> payload;  // for the next run; nullopt if its inputs don't change
  std::uint64_t bundle_bytes = 0;
  bool is_whole = true;        // false: the next run gets at most the outputs that the job named
  bool lacks_results = false;  // true: even those outputs exceed the limits for inputs
};

// What the runs of a job have changed so far. `not_found` before the first has come home.
Result<Manifest> earlier_changes(const ManifestBook& outputs, const JobId& job, const Result<JobPayload>& payload);
// Stores the changes of a run that ended early, and builds the next run's inputs from them.
Result<HandedOn> hand_on(const Context& context, const PullOutputs& command, const Manifest& changes);
// Call it when the job has ended. Merges the last run's results with those files of earlier runs that are results too.
Status keep_final_results(const Context& context, const PullOutputs& command, const Manifest& of_last_run);
// Removes the checkpoint folder from the earlier runs' changes, because a later run has a newer state.
Status drop_earlier_state(const Context& context, const RunKey& run, const std::string& checkpoint);
Status keep_logs(const Context& context, const RunKey& run, const Manifest& results);

// The payload as the user submitted it: without the checkpoint and the files that runs have handed on.
JobPayload submitted_payload(const ManifestBook& outputs, const JobId& job, JobPayload payload);

}  // namespace hansa::staging
