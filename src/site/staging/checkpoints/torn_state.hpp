// Which part of a checkpoint folder is whole, when a run may have stopped in the middle of a save.
//
// Numbered saves show whether they are complete (numbered_saves.hpp). Nothing marks any other file as complete, so one
// that was written just before a kill counts as torn. But a job that saves all the time would lose its whole run by
// that rule, so its files count as torn only if they have also shrunk. A model file is judged by its size alone,
// also while the run goes on (model_files.hpp).
#pragma once

#include <optional>

#include "hansa/types/bundle.hpp"
#include "hansa/types/time.hpp"
#include "src/files/pack.hpp"
#include "src/site/staging/store/chunk_store.hpp"

namespace hansa::staging {

struct KilledRun {
  WallTime at;
  Duration rest = std::chrono::seconds(5);  // a file that has not changed for so long is complete
  bool has_recent_copy = false;             // little work is lost if the job goes on from the last whole state
};

// An error may have come in the middle of a save. But many programs save on an error, so a fresh file alone is no sign.
inline KilledRun after_error(WallTime at) {
  return {.at = at, .has_recent_copy = false};
}

struct SaveEvidence {
  Manifest whole;  // the last whole state
  std::optional<KilledRun> killed{};
  Manifest rejected{};  // the latest state since `whole` that was at rest, but not whole
  PathFilter is_log = [](const std::string&) { return false; };
  PathFilter was_rewritten = [](const std::string&) { return false; };
};

// Takes unfinished numbered saves out of the files that a run `left`, and returns a remark on them. An error means that
// the rest is not whole. `chunks` has the content of those files.
Result<Reason> keep_whole_part(Manifest& left, const SaveEvidence& evidence, ChunkStore& chunks);

// The first torn file among those that the run `left`, compared with the last `whole` state; null if there is none.
const ManifestEntry* find_torn_file(const Manifest& left, const Manifest& whole, const KilledRun& killed);

}  // namespace hansa::staging
