// The bytes of chunks that have just come, for those who are about to lay them out.
//
// Each of them takes a chunk once; the last one leaves nothing behind. Who comes late, or wants it twice, reads it from
// the disk. Bounded: the oldest goes first.
#pragma once

#include <cstddef>
#include <deque>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

#include "hansa/types/crypto.hpp"

namespace hansa::staging {

class FreshChunks {
 public:
  explicit FreshChunks(std::size_t chunks_max) : chunks_max_(chunks_max) {}

  void put(const ContentHash& hash, std::string bytes, std::size_t readers) {
    if (readers == 0) return;
    const std::lock_guard lock(mutex_);
    chunks_.push_back({hash, std::move(bytes), readers});
    if (chunks_.size() > chunks_max_) chunks_.pop_front();
  }

  std::optional<std::string> take(const ContentHash& hash) {
    const std::lock_guard lock(mutex_);
    for (auto chunk = chunks_.begin(); chunk != chunks_.end(); ++chunk) {
      if (chunk->hash != hash) continue;
      if (--chunk->readers > 0) return chunk->bytes;
      auto bytes = std::move(chunk->bytes);
      chunks_.erase(chunk);
      return bytes;
    }
    return std::nullopt;
  }

  void clear() {
    const std::lock_guard lock(mutex_);
    chunks_.clear();
  }

 private:
  struct Chunk {
    ContentHash hash;
    std::string bytes;
    std::size_t readers = 0;
  };
  const std::size_t chunks_max_;
  std::mutex mutex_;
  std::deque<Chunk> chunks_;  // a window of them at most
};

}  // namespace hansa::staging
