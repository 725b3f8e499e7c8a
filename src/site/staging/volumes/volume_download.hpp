// VolumeDownload: fetches the chunks of one volume from its origin, for a thread that waits for them.
//
// Downloads handles the window, lost requests and back-off. An unreachable origin is waited for until stop().
//
// Threading: want(), take() and take_key() from one thread; the others from any.
#pragma once

#include <atomic>
#include <condition_variable>
#include <deque>
#include <map>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "src/files/volumes/volume_list.hpp"
#include "src/site/staging/seams.hpp"
#include "src/site/staging/transfer/downloads.hpp"
#include "src/site/staging/volumes/stored_chunk.hpp"

namespace hansa::staging {

class VolumeDownload {
 public:
  // Each request is `pattern` with the hash of a chunk.
  VolumeDownload(BulkSender& sender, SiteName origin, const VolumeGet& pattern)
      : sender_(sender), origin_(std::move(origin)), pattern_(pattern) {}

  // Call it in the order of the later take() calls. Only a window of chunks is fetched ahead and kept in memory.
  void want(const SizedChunk& chunk) { wanted_.push_back(chunk); }
  // Whether the chunk is requested, or next in line. Such a chunk occupies the window until take() is called for it.
  bool awaits(const ContentHash& hash) const {
    return ahead_.contains(hash) || (!wanted_.empty() && wanted_.front().hash == hash);
  }
  Result<StoredChunk> take(const ContentHash& hash);
  // Fetches the access key of a linked data set's bucket.
  Result<std::string> take_key();
  std::uint64_t bytes_fetched() const { return bytes_fetched_; }
  bool was_interrupted() const { return was_interrupted_; }

  void on_data(ChunkData data);
  void on_missing(const ChunkMissing& missing);
  void on_link(bool up);
  void stop();
  const std::atomic<bool>& is_stopped() const { return is_stopped_; }

 private:
  struct Inbox {
    std::vector<ChunkData> chunks;
    std::size_t bytes = 0;
    std::optional<Reason> refusal;
    std::optional<bool> link;
  };
  void send_requests();
  Status receive();
  Status keep(std::span<ChunkData> chunks);

  BulkSender& sender_;
  const SiteName origin_;
  const VolumeGet pattern_;
  Downloads downloads_{DownloadOptions{}};
  std::deque<SizedChunk> wanted_;
  ChunkSizes ahead_;  // asked for, and not taken yet
  std::uint64_t ahead_bytes_ = 0;
  std::map<ContentHash, StoredChunk> arrived_;
  bool awaits_key_ = false;
  std::uint64_t bytes_fetched_ = 0;
  bool was_interrupted_ = false;

  std::mutex mutex_;
  std::condition_variable changed_;
  Inbox inbox_;
  std::atomic<bool> is_stopped_ = false;
};

}  // namespace hansa::staging
