// Finds whether a chunk belongs to a bundle, and where it is stored. It is consulted for every chunk that is served.
#pragma once

#include <list>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include "src/site/staging/store/chunk_store.hpp"

namespace hansa::staging {

struct ChunkPlace {
  ContentHash hash;
  ContentHash stored;                  // the chunk itself, or the shared chunk of which it is a part
  std::uint32_t offset = 0, size = 0;  // where a part lies in its shared chunk

  bool is_part() const { return stored != hash; }
};

// The chunk's compressed frame, ready to send, after a full check of its hash.
Result<std::string> frame_at(const ChunkPlace& place, ChunkStore& chunks);

class ChunkIndex {
 public:
  explicit ChunkIndex(const Manifest& manifest, const std::vector<ContentHash>& others = {});

  std::optional<ChunkPlace> find(const ContentHash& hash) const;

 private:
  std::vector<ChunkPlace> places_;  // sorted by hash
};

// An LRU cache of the indexes of 16 bundles. Every method may be called from any thread.
template <class Key>
class RecentIndexes {
 public:
  // `load` gives the bundle's index, or nothing when there is no such bundle.
  template <class Load>
  std::optional<ChunkPlace> find(const Key& key, const ContentHash& hash, Load load) {
    constexpr std::size_t remembered_max = 16;
    const std::lock_guard lock(mutex_);
    for (auto one = recent_.begin(); one != recent_.end(); ++one) {
      if (one->first != key) continue;
      recent_.splice(recent_.begin(), recent_, one);
      return one->second.find(hash);
    }
    std::optional<ChunkIndex> index = load();
    if (!index) return std::nullopt;
    if (recent_.size() >= remembered_max) recent_.pop_back();
    return recent_.emplace_front(key, std::move(*index)).second.find(hash);
  }

  void forget(const Key& key) {
    const std::lock_guard lock(mutex_);
    recent_.remove_if([&](const auto& one) { return one.first == key; });
  }

 private:
  std::mutex mutex_;
  std::list<std::pair<Key, ChunkIndex>> recent_;  // the latest first
};

}  // namespace hansa::staging
