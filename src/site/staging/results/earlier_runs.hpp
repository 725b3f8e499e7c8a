// At the origin: what the runs of a job that runs again have left. Its user can read it at any time (S49).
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

struct HandedOn {
  std::optional<EncodedPayload> payload;  // of the next run; nothing if it keeps the inputs that it has
  std::uint64_t bundle_bytes = 0;
  bool is_whole = true;        // else at most the named results go on
  bool lacks_results = false;  // not even those fit
};

// What the runs of a job have changed so far. `not_found` before the first has come home.
Result<Manifest> earlier_changes(const ManifestBook& outputs, const JobId& job, const Result<JobPayload>& payload);
// Keeps the changes of a run that ended early, and makes the inputs of the next run.
Result<HandedOn> hand_on(const Context& context, const PullOutputs& command, const Manifest& changes);
// The job has ended with these results. Of the earlier runs' files, only those stay that belong to them.
Status keep_final_results(const Context& context, const PullOutputs& command, const Manifest& of_last_run);
// The state of the checkpoint folder that came with a run's changes goes, because a later run has another.
Status drop_earlier_state(const Context& context, const RunKey& run, const std::string& checkpoint);
Status keep_logs(const Context& context, const RunKey& run, const Manifest& results);

// Without the checkpoint and the files that runs have handed on.
JobPayload submitted_payload(const ManifestBook& outputs, const JobId& job, JobPayload payload);

}  // namespace hansa::staging
