#include "src/site/staging/volumes/fill_source.hpp"

#include "messages/transfers.hpp"
#include "src/base/os/replace_file.hpp"

namespace hansa::staging {

Status FillSource::may_go_on() const {
  return fill_.download.is_stopped() ? internal_error(ReasonCode::transfer_stopped) : success();
}

void FillSource::want(const SizedChunk& chunk) {
  if (!is_at_home() && !fill_.cache.take_chunk(entry_, chunk.hash)) fill_.download.want(chunk);
}

Result<std::string> FillSource::get(const ContentHash& hash, bool keeps) {
  if (auto wanted = may_go_on(); !wanted) return wanted.error();
  const bool is_here = !fill_.download.awaits(hash) && fill_.cache.take_chunk(entry_, hash);
  if (auto kept = is_here ? read_kept_chunk(entry_.folder, hash) : invalid_volume()) {
    if (keeps) fill_.cache.note_chunk(entry_, hash);
    if (!keeps) ::unlink(entry_.chunk_path(hash).c_str());
    return kept;
  }
  auto chunk = is_at_home() ? at_home_->read(fill_.volume.hash, hash) : fill_.download.take(hash);
  if (!chunk) return chunk.error();
  if (keeps && !replace_file(entry_.chunk_path(hash), chunk->zstd, {}))
    return file_error(ReasonCode::path_not_written, to_hex(hash), errno);
  if (keeps) fill_.cache.note_chunk(entry_, hash);
  return std::move(chunk->bytes);
}

Result<std::string> FillSource::key() {
  return is_at_home() ? at_home_->key_of(fill_.volume.hash) : fill_.download.take_key();
}

void FillSource::add_progress(std::uint64_t bytes) {
  if (progress_.add(bytes, std::chrono::seconds(1)))
    fill_.on_progress(std::min(progress_.bytes_here, fill_.volume.bytes));
}

// Skips transfers that don't show the bandwidth: small ones measure latency, and mostly cached ones measure the disk.
void FillSource::note_speed() {
  const auto bytes = fill_.download.bytes_fetched();
  const auto elapsed = boot_now() - began_;
  if (bytes >= (1u << 20) && bytes >= fill_.volume.bytes / 2 && elapsed > Duration{0} &&
      !fill_.download.was_interrupted())
    fill_.cache.note_speed(fill_.origin, static_cast<double>(bytes) / seconds(elapsed));
}

}  // namespace hansa::staging
