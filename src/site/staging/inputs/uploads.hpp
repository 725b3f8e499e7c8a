// Uploads: stores the chunks that users bring, by the API or in submission folders, within each user's share of the
// disk.
//
// The room is what the store's limit and its disk allow, less a reserve for operators. A user may fill a share of what
// everything else leaves of it. So there is room for the next user, however many have filled their shares.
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

  // Those that the uploader has to send before a job may name them; sorted.
  std::vector<ContentHash> missing(const Uploader& uploader, const std::vector<ContentHash>& hashes) const;
  // As those of ChunkStore. `overloaded` beyond the share, whether or not another has stored the same.
  Status put_frame(const Uploader& uploader, const ContentHash& hash, std::string_view zstd) const;
  Status put_bytes(const Uploader& uploader, const ContentHash& hash, std::string_view bytes) const;
  // Room in the same share for files that no user uploads. Returns how many of the bytes fit. They count until the
  // holder is dropped, or counted by what it holds.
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
