// VolumeDownload: fetches the chunks of one volume from its origin into a folder, for a thread that waits for them.
//
// Windows, lost requests and back-off are those of Downloads. An origin that is away is waited for until stop().
//
// Threading: want() and read() from one thread; the others from any.
#pragma once

#include <atomic>
#include <condition_variable>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "src/bundle/volumes/volume_list.hpp"
#include "src/staging/seams.hpp"
#include "src/staging/transfer/downloads.hpp"

namespace hansa::staging {

class VolumeDownload {
 public:
  // Each request is `pattern` with the hash of a chunk.
  VolumeDownload(BulkSender& sender, SiteName origin, const VolumeGet& pattern)
      : sender_(sender), origin_(std::move(origin)), pattern_(pattern) {}

  void want(const SizedChunk& chunk);
  // From the folder, or else from the origin. Other chunks that arrive meanwhile are stored there too.
  Result<std::string> read(const std::string& folder, const ContentHash& hash);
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
  Status receive(const std::string& folder);
  Status store(const std::string& folder, const std::vector<ChunkData>& chunks);

  BulkSender& sender_;
  const SiteName origin_;
  const VolumeGet pattern_;
  Downloads downloads_{{.window_per_peer = 4, .requests_per_peer = 16}};
  std::map<ContentHash, std::string> fresh_;  // what arrived last, uncompressed
  std::uint64_t bytes_fetched_ = 0;
  bool was_interrupted_ = false;

  std::mutex mutex_;
  std::condition_variable changed_;
  Inbox inbox_;
  std::atomic<bool> is_stopped_ = false;
};

}  // namespace hansa::staging
