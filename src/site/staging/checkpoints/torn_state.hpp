// Whether a run was killed in the middle of a save.
//
// Nothing marks a file as complete, so one that was written just before the kill counts as torn. But a job that saves
// all the time would lose its whole run by that rule, so its files count as torn only if they have also shrunk.
#pragma once

#include "hansa/types/bundle.hpp"
#include "hansa/types/time.hpp"

namespace hansa::staging {

struct KilledRun {
  WallTime at;
  Duration rest;         // a file that has not changed for so long is complete
  bool has_recent_copy;  // little work is lost if the job goes on from the last whole state
};

// The first torn file among those that the run `left`, compared with the last `whole` state; null if there is none.
const ManifestEntry* find_torn_file(const Manifest& left, const Manifest& whole, const KilledRun& killed);

}  // namespace hansa::staging
