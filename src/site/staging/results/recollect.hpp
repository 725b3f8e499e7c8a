// Recollector: rebuilds lost chunks of a run's collected outputs from the files that are still in the run's folder.
//
// A host does not sync collected chunks, because the run's own files are a second copy until the results are home. A
// file that has changed since it was collected is of no use, as its chunks have other hashes.
//
// Threading: every method may be called from any thread.
#pragma once

#include <mutex>
#include <set>

#include "src/site/staging/seams.hpp"
#include "src/site/staging/store/manifest_book.hpp"

namespace hansa::staging {

class Recollector {
 public:
  // `collected` holds each run's outputs under collected_holder(run).
  Recollector(RunFolders& folders, ManifestBook& collected, ChunkStore& chunks)
      : folders_(folders), collected_(collected), chunks_(chunks) {}

  // Rebuilds all missing chunks. If some can't be rebuilt, later calls for this run do nothing.
  void recollect(const RunKey& run);
  void forget(const RunKey& run);

 private:
  void store_missing(const RunKey& run, const Manifest& manifest, const std::vector<ContentHash>& missing);

  RunFolders& folders_;
  ManifestBook& collected_;
  ChunkStore& chunks_;
  std::mutex mutex_;  // one rebuild at a time: many requests for a run's chunks arrive at once
  std::set<RunKey> incomplete_;
};

}  // namespace hansa::staging
