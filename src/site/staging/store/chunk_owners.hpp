// ChunkOwners: who has a claim to which chunk. The store keeps each content once, but a chunk counts as present only
// for owners with a claim. So knowing a hash neither gives its bytes nor reveals that somebody else has stored them.
//
// - A user: what the user sent, until it is unused for the grace time. Inputs and results of the user's jobs.
// - A job: what its run sent, until it is unused for the grace time.
// - A site: what it sent here or fetched from here, while the chunk is stored.
//
// A claim for a sent chunk is an empty file in state/owners/. It is not synced: if it is lost, the sender just sends
// the chunk again. Claims through jobs are rebuilt from their manifests at each start.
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

  // Loads the claims from `folder`, which is created with the first claim.
  ChunkOwners(std::string folder, ChunkStore& chunks, Disk& disk = local_disk());

  // The chunks that are not present for this owner, sorted and unique. The others are then kept for the grace time.
  Hashes missing(const ChunkOwner& owner, const Hashes& hashes);
  bool has(const ChunkOwner& owner, const ContentHash& hash) { return missing(owner, {hash}).empty(); }

  // The owner has sent the chunk's content, which takes `bytes` on disk.
  void note_sent(const ChunkOwner& owner, const ContentHash& hash, std::uint64_t bytes);
  // Gives the owner a claim without an upload, because it may read these chunks anyway. Not kept over a restart.
  void grant(const ChunkOwner& owner, const Hashes& hashes);
  // Claims the chunks for a job of the owner. Holds are counted: each needs its own release().
  void hold(const ChunkOwner& owner, const Hashes& hashes);
  void release(const ChunkOwner& owner, const Hashes& hashes);

  // The disk space of what the owner, or its whole group, has sent and still has a claim to.
  std::uint64_t bytes_sent_by(const ChunkOwner& owner) const;
  void drop_expired();
  HeldShares& held() { return held_; }

 private:
  struct Claim {
    std::uint32_t holds = 0;
    std::uint32_t bytes_sent = 0;  // if not 0, the claim has a file
    Instant promised_until{};      // the claim is kept until then for a coming submission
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
  mutable std::mutex mutex_;  // lock this before the chunk store's mutex
  Claims claims_;
  std::map<ChunkOwner, std::uint64_t> bytes_sent_;
};

}  // namespace hansa::staging
