// Who may read which chunk: a run's host the inputs of that run's job, a run's origin the outputs of that run.
//
// A site that asks for anything else is told that there is no such chunk, whether there is or not: a hash must not be a
// way to learn what others compute.
#pragma once

#include <optional>
#include <utility>

#include "src/site/staging/seams.hpp"
#include "src/site/staging/store/chunk_index.hpp"
#include "src/site/staging/store/manifest_book.hpp"

namespace hansa::staging {

class Rights {
 public:
  // `collected` holds each run's outputs and checkpoints under the names of holders.hpp.
  Rights(StagingDirectory& directory, ManifestBook& collected) : directory_(directory), collected_(collected) {}

  // Nothing when the asker may not read it.
  std::optional<ChunkPlace> readable_place(const SiteName& asker, const ChunkGet& get);
  // What was remembered of a run's outputs is no longer so.
  void forget(const RunKey& run);

 private:
  std::optional<ChunkIndex> look_up(const ChunkGet& get);

  StagingDirectory& directory_;
  ManifestBook& collected_;
  RecentIndexes<std::pair<RunKey, BundleSide>> recent_;
};

}  // namespace hansa::staging
