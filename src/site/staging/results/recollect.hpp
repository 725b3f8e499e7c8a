// Gives the chunk store back what it lost of a run's collected outputs, out of the files that the run left.
//
// At the host collected chunks are not synced: until they are home, the run's own files are their second copy. A file
// that changed since it was collected does not count, as its chunks have other names.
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

  // Brings back all chunks that are missing. Once it could not bring them all, it does not try again for this run.
  void recollect(const RunKey& run);
  void forget(const RunKey& run);

 private:
  void store_missing(const RunKey& run, const Manifest& manifest, const std::vector<ContentHash>& missing);

  RunFolders& folders_;
  ManifestBook& collected_;
  ChunkStore& chunks_;
  std::mutex mutex_;  // one run at a time: many chunks of it are asked for at once
  std::set<RunKey> incomplete_;
};

}  // namespace hansa::staging
