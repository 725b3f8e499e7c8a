#include "src/staging/volumes/volume_download.hpp"

#include "messages/transfers.hpp"
#include "src/bundle/chunk.hpp"
#include "src/os/replace_file.hpp"
#include "src/staging/clock.hpp"

namespace hansa::staging {

void VolumeDownload::want(const SizedChunk& chunk) {
  downloads_.want({}, origin_, {chunk.hash}, {{chunk.hash, chunk.bytes}});
}

Result<std::string> VolumeDownload::read(const std::string& folder, const ContentHash& hash) {
  if (!fresh_.contains(hash)) {
    const auto frame = read_file(folder + "/" + to_hex(hash), 2 * chunk_bytes_max);
    if (auto bytes = frame ? reopen_chunk(hash, *frame) : frame.error()) return bytes;
    downloads_.want({}, origin_, {hash});
  }
  while (!fresh_.contains(hash)) {
    send_requests();
    if (auto received = receive(folder); !received) return received.error();
  }
  send_requests();
  return std::move(fresh_.extract(hash).mapped());
}

void VolumeDownload::send_requests() {
  for (const auto& ask : downloads_.due(boot_now(), std::bind_front(&BulkSender::is_receiving_from, &sender_))) {
    auto get = pattern_;
    get.hash = ask.get.hash;
    if (!sender_.send(origin_, get)) downloads_.not_sent(ask, boot_now());
  }
}

Status VolumeDownload::receive(const std::string& folder) {
  std::unique_lock lock(mutex_);
  changed_.wait_for(lock, std::chrono::milliseconds(200),
                    [this] { return is_stopped_ || !inbox_.chunks.empty() || inbox_.refusal || inbox_.link; });
  const auto news = std::exchange(inbox_, {});
  lock.unlock();
  if (is_stopped_) return internal_error(ReasonCode::transfer_stopped);
  if (news.refusal) return make_error(ErrorKind::internal, *news.refusal);
  auto stored = store(folder, news.chunks);
  if (news.link) downloads_.link(origin_, *news.link, boot_now());
  was_interrupted_ = was_interrupted_ || news.link.has_value();
  return stored;
}

Status VolumeDownload::store(const std::string& folder, const std::vector<ChunkData>& chunks) {
  std::vector<SealedChunk> sealed;
  for (const auto& chunk : chunks) {
    if (downloads_.answered(origin_, chunk.hash, boot_now(), chunk.zstd.size()))
      sealed.push_back({chunk.hash, chunk.zstd});
  }
  fresh_.clear();
  auto opened = open_chunks(sealed);
  for (std::size_t i = 0; i < sealed.size(); ++i) {
    const auto& hash = sealed[i].hash;
    if (!opened[i]) {
      if (downloads_.again({origin_, hash})) continue;
      return make_error(ErrorKind::internal, ReasonCode::chunk_damaged);
    }
    // Padding in a frame must not fill the cache.
    const auto frame = sealed[i].zstd;
    const auto smaller = frame.size() > opened[i]->size() + 1'024 ? seal_chunk(*opened[i]) : "";
    if (!replace_file(folder + "/" + to_hex(hash), smaller.empty() ? frame : smaller, {}))
      return file_error(ReasonCode::path_not_written, to_hex(hash), errno);
    downloads_.arrived({origin_, hash});
    bytes_fetched_ += opened[i]->size();
    fresh_[hash] = std::move(*opened[i]);
  }
  return success();
}

// More than two windows were not asked for.
void VolumeDownload::on_data(ChunkData data) {
  const std::lock_guard lock(mutex_);
  if (inbox_.bytes > 8 * chunk_bytes_max || inbox_.chunks.size() > 32) return;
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
