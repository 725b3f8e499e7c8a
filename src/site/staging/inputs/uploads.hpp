// Uploads: stores the chunks that users send through the API or in submission folders, within each user's disk share.
//
// The total room is what the store's limit and its disk allow, less a reserve for operators. A user may fill only a
// fraction of the room that others leave free. So the next user finds room, however many have filled their shares.
//
// Threading: every method may be called from any thread.
#pragma once

#include <string_view>
#include <vector>

#include "src/site/staging/options.hpp"
#include "src/site/staging/store/chunk_owners.hpp"
#include "src/site/staging/store/manifest_book.hpp"

namespace hansa::staging {

class Uploads {
 public:
  Uploads(const StagingOptions& options, ChunkStore& chunks, ChunkOwners& owners, const ManifestBook& bundles)
      : options_(options), chunks_(chunks), owners_(owners), bundles_(bundles) {}

  // Returns, sorted, the chunks that the uploader must still send before a job may name them.
  std::vector<ContentHash> missing(const Uploader& uploader, const std::vector<ContentHash>& hashes) const;
  // Both store a chunk. They fail with `overloaded` beyond the user's share, even if another user has stored the chunk.
  Status put_frame(const Uploader& uploader, const ContentHash& hash, std::string_view zstd) const;
  Status put_bytes(const Uploader& uploader, const ContentHash& hash, std::string_view bytes) const;
  // Reserves room for results or a guest's inputs in the share that uploads use, and returns how many bytes fit. The
  // reservation lasts until HeldShares::drop() or count() is called for `wish.holder`.
  std::uint64_t reserve(const HeldShares::Wish& wish) const;

 private:
  std::vector<ContentHash> inputs_of(const JobId& job) const;
  Status admit(const Uploader& uploader, const ContentHash& hash, std::uint64_t bytes) const;
  void note_sent(const Uploader& uploader, const ContentHash& hash, std::uint64_t bytes) const;

  const StagingOptions& options_;
  ChunkStore& chunks_;
  ChunkOwners& owners_;
  const ManifestBook& bundles_;
};

std::vector<ContentHash> without(std::vector<ContentHash> hashes, const std::vector<ContentHash>& sorted);

}  // namespace hansa::staging
