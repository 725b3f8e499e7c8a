#include "src/site/staging/volumes/volume_download.hpp"

#include "messages/transfers.hpp"
#include "src/files/chunk.hpp"
#include "src/files/volumes/volume_link.hpp"
#include "src/site/staging/clock.hpp"

namespace hansa::staging {

static constexpr std::uint64_t window_bytes = DownloadOptions{}.window_per_peer * chunk_bytes_max;
static constexpr std::size_t window_chunks = DownloadOptions{}.requests_per_peer;

Result<StoredChunk> VolumeDownload::take(const ContentHash& hash) {
  send_requests();
  if (!ahead_.contains(hash)) downloads_.want({}, origin_, {hash});
  while (!arrived_.contains(hash)) {
    send_requests();
    if (auto received = receive(); !received) return received.error();
  }
  auto chunk = std::move(arrived_.extract(hash).mapped());
  if (const auto size = ahead_.extract(hash)) ahead_bytes_ -= size.mapped();
  send_requests();
  return chunk;
}

Result<std::string> VolumeDownload::take_key() {
  awaits_key_ = true;
  auto key = take(key_of_link);
  awaits_key_ = false;
  if (!key) return key.error();
  return std::move(key->bytes);
}

void VolumeDownload::send_requests() {
  for (; !wanted_.empty() && ahead_bytes_ < window_bytes && ahead_.size() < window_chunks; wanted_.pop_front()) {
    const auto& [hash, bytes] = wanted_.front();
    if (!ahead_.emplace(hash, bytes).second) continue;
    ahead_bytes_ += bytes;
    downloads_.want({}, origin_, {hash}, {{hash, bytes}});
  }
  for (const auto& ask : downloads_.due(boot_now(), std::bind_front(&BulkSender::is_receiving_from, &sender_))) {
    auto get = pattern_;
    get.hash = ask.get.hash;
    if (!sender_.send(origin_, get)) downloads_.not_sent(ask, boot_now());
  }
}

Status VolumeDownload::receive() {
  // Wait for a batch, because hashing several chunks at once takes little more time than hashing one.
  const auto is_due = [this](const auto& chunk) { return !arrived_.contains(chunk.first); };
  const auto batch = std::clamp<std::size_t>(std::ranges::count_if(ahead_, is_due), 1, hash_lanes);
  std::unique_lock lock(mutex_);
  changed_.wait_for(lock, std::chrono::milliseconds(200),
                    [&] { return is_stopped_ || inbox_.chunks.size() >= batch || inbox_.refusal || inbox_.link; });
  auto news = std::exchange(inbox_, {});
  lock.unlock();
  if (is_stopped_) return internal_error(ReasonCode::transfer_stopped);
  if (news.refusal) return make_error(ErrorKind::internal, *news.refusal);
  std::erase_if(news.chunks, [this](const ChunkData& chunk) {
    return !downloads_.answered(origin_, chunk.hash, boot_now(), chunk.zstd.size());
  });
  for (std::span rest(news.chunks); !rest.empty();) {
    const auto count = std::min<std::size_t>(rest.size(), hash_lanes);
    if (auto kept = keep(rest.first(count)); !kept) return kept;
    rest = rest.subspan(count);
  }
  if (news.link) downloads_.link(origin_, *news.link, boot_now());
  was_interrupted_ = was_interrupted_ || news.link.has_value();
  return success();
}

Status VolumeDownload::keep(std::span<ChunkData> chunks) {
  std::vector<SealedChunk> sealed;
  for (const auto& chunk : chunks) sealed.push_back({chunk.hash, chunk.zstd});
  auto opened = open_chunks(sealed);
  for (std::size_t i = 0; i < chunks.size(); ++i) {
    const auto& hash = chunks[i].hash;
    auto& frame = chunks[i].zstd;
    if (awaits_key_ && hash == key_of_link) opened[i] = frame;
    if (!opened[i]) {
      if (downloads_.again({origin_, hash})) continue;
      return make_error(ErrorKind::internal, ReasonCode::chunk_damaged);
    }
    // Reject a chunk that is larger than listed, and recompress a padded frame: they could fill the memory or the disk.
    if (ahead_.contains(hash) && opened[i]->size() > ahead_.at(hash)) return invalid_volume();
    if (frame.size() > opened[i]->size() + 1'024) frame = seal_chunk(*opened[i]);
    downloads_.arrived({origin_, hash});
    bytes_fetched_ += opened[i]->size();
    arrived_[hash] = {std::move(frame), std::move(*opened[i])};
  }
  return success();
}

// Queues a chunk. Drops it if the queue holds twice what may be requested at once, so a peer can't fill the memory.
void VolumeDownload::on_data(ChunkData data) {
  const std::lock_guard lock(mutex_);
  if (inbox_.bytes > 2 * window_bytes || inbox_.chunks.size() > 2 * window_chunks) return;
  inbox_.bytes += data.zstd.size();
  inbox_.chunks.push_back(std::move(data));
  changed_.notify_one();
}

void VolumeDownload::on_missing(const ChunkMissing& missing) {
  const std::lock_guard lock(mutex_);
  inbox_.refusal = missing.reason.why();
  changed_.notify_one();
}

void VolumeDownload::on_link(bool up) {
  const std::lock_guard lock(mutex_);
  inbox_.link = up;
  changed_.notify_one();
}

void VolumeDownload::stop() {
  const std::lock_guard lock(mutex_);
  is_stopped_ = true;
  changed_.notify_one();
}

}  // namespace hansa::staging
