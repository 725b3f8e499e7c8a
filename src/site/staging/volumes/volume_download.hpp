// VolumeDownload: fetches the chunks of one volume from its origin, for a thread that waits for them.
//
// Windows, lost requests and back-off are those of Downloads. An origin that is away is waited for until stop().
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

  // In the order in which they will be taken. Only a window of them is fetched ahead, and kept in memory.
  void want(const SizedChunk& chunk) { wanted_.push_back(chunk); }
  // Whether it was wanted and its turn has come. It then blocks the window until it is taken.
  bool awaits(const ContentHash& hash) const {
    return ahead_.contains(hash) || (!wanted_.empty() && wanted_.front().hash == hash);
  }
  Result<StoredChunk> take(const ContentHash& hash);
  // Of a linked data set.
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
