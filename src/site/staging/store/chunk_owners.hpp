// ChunkOwners: who has a claim to which chunk. The store keeps each content once, but a chunk counts as present only
// for those with a claim. So a hash gives no bytes, and does not tell whether somebody else has that content here.
//
// - A user: what the user sent, until it is unused for the grace time. Inputs and results of the user's jobs.
// - A job: what its run sent, until it is unused for the grace time.
// - A site: what it sent here or fetched from here, while the chunk is stored.
//
// A claim by sending is an empty file in state/owners/. It is not synced: without it the sender sends the chunk again.
// Claims by jobs are rebuilt from their manifests at each start.
//
// Threading: every method may be called from any thread.
#pragma once

#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "src/site/staging/store/chunk_owner.hpp"
#include "src/site/staging/store/chunk_store.hpp"
#include "src/site/staging/store/held_shares.hpp"

namespace hansa::staging {

class ChunkOwners {
 public:
  using Hashes = std::vector<ContentHash>;

  // Takes up the claims that the folder holds. The first claim makes the folder.
  ChunkOwners(std::string folder, ChunkStore& chunks, Disk& disk = local_disk());

  // Those that are not here for this owner, sorted and each once. The others are kept for the grace time.
  Hashes missing(const ChunkOwner& owner, const Hashes& hashes);
  bool has(const ChunkOwner& owner, const ContentHash& hash) { return missing(owner, {hash}).empty(); }

  // The owner has sent the chunk's content, which takes `bytes` on disk.
  void note_sent(const ChunkOwner& owner, const ContentHash& hash, std::uint64_t bytes);
  // The owner may read these by another right. A restart forgets it.
  void grant(const ChunkOwner& owner, const Hashes& hashes);
  // A job of the owner names these. Counted: as many releases as holds.
  void hold(const ChunkOwner& owner, const Hashes& hashes);
  void release(const ChunkOwner& owner, const Hashes& hashes);

  // The disk space of what the owner, or its whole group, has sent and still has a claim to.
  std::uint64_t bytes_sent_by(const ChunkOwner& owner) const;
  void drop_expired();
  HeldShares& held() { return held_; }

 private:
  struct Claim {
    std::uint32_t holds = 0;
    std::uint32_t bytes_sent = 0;  // not 0: it has a file
    Instant promised_until{};      // for a submission that is still to come
  };
  using Key = std::pair<ContentHash, ChunkOwner>;
  using Claims = std::map<Key, Claim>;

  std::string path_of(const Key& key) const;
  bool charge(const Key& key, std::uint64_t bytes);
  Claims::iterator drop_if_expired(Claims::iterator claim);
  Instant end_of_grace() const { return chunks_.options().clock() + chunks_.options().grace; }

  const std::string folder_;
  ChunkStore& chunks_;
  Disk& disk_;
  HeldShares held_{chunks_};
  mutable std::mutex mutex_;  // taken before the store's
  Claims claims_;
  std::map<ChunkOwner, std::uint64_t> bytes_sent_;
};

}  // namespace hansa::staging
