// HeldShares: what the store holds for each party beside its uploads: results, and the inputs of guests.
//
// It only counts, and gives no claim to a chunk. A chunk that several holders of one party name counts once.
//
// Threading: every method may be called from any thread.
#pragma once

#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "src/site/staging/store/chunk_owner.hpp"
#include "src/site/staging/store/chunk_store.hpp"

namespace hansa::staging {

class HeldShares {
 public:
  struct Use {
    std::uint64_t stored = 0;
    std::uint64_t coming = 0;
  };
  // A request for room for files that are about to be stored. Requests with the same `list` share one reservation.
  struct Wish {
    std::string holder;
    ChunkOwner party;
    ContentHash list;
    std::uint64_t bytes = 0;
  };

  explicit HeldShares(const ChunkStore& chunks) : chunks_(chunks) {}

  // Replaces what the holder had with a reservation, and returns its size: at most what `room_after` returns.
  std::uint64_t reserve(const Wish& wish, const std::function<std::uint64_t(const Use&)>& room_after);
  // Replaces what the holder had with the `stored` chunks.
  void count(const std::string& holder, const ChunkOwner& party, std::vector<ContentHash> stored);
  void drop(const std::string& holder);
  Use use_of(const ChunkOwner& party) const;

 private:
  struct Item {
    std::uint64_t holders = 0;
    Use use;
  };
  struct Party {
    Use use;
    std::map<ContentHash, Item> items;
  };
  static void add(Party& party, const ContentHash& hash, const Use& use);
  void release(const std::string& holder);

  const ChunkStore& chunks_;
  mutable std::mutex mutex_;  // lock this before the chunk store's mutex
  std::map<ChunkOwner, Party> parties_;
  std::map<std::string, std::pair<ChunkOwner, std::vector<ContentHash>>> holders_;
};

}  // namespace hansa::staging
