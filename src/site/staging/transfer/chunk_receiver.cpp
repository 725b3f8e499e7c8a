#include "src/site/staging/transfer/chunk_receiver.hpp"

#include <algorithm>
#include <utility>

#include "src/files/chunk.hpp"
#include "src/site/staging/clock.hpp"
#include "src/site/staging/transfer/owner_names.hpp"

namespace hansa::staging {
namespace {

// The limit is more than all open requests together, so only a peer that sends unrequested chunks can reach it.
std::uint64_t queued_bytes_max(const DownloadOptions& options) {
  return (options.window_total + options.window_per_peer) * chunk_bytes_max;
}

}  // namespace

Instant ChunkReceiver::tick(Instant now) {
  for (const auto& ask : downloads_.due(now, std::bind_front(&BulkSender::is_receiving_from, &context_.seams.sender))) {
    if (!context_.seams.sender.send(peer_of_owner(ask.peer), ask.get)) downloads_.not_sent(ask, now);
  }
  return std::min(store_gathered(now), downloads_.deadline().value_or(end_of_time));
}

void ChunkReceiver::on_data(const SiteName& from, ChunkData data) {
  const auto size = data.zstd.size();
  if (queued_bytes_.fetch_add(size) + size > queued_bytes_max(context_.options.downloads)) {
    queued_bytes_ -= size;
    return;
  }
  context_.workers.post([this, from, shared = std::make_shared<ChunkData>(std::move(data))] { take(from, shared); });
}

void ChunkReceiver::on_missing(const SiteName& from, const ChunkMissing& missing) {
  const auto peer = downloads_.peer_asked(from, missing.hash, missing.request);
  const auto transfer = downloads_.answered(peer, missing.hash, boot_now(), 0);
  if (transfer) listener_of_(*transfer).on_lost(transfer->run, missing.hash, missing.reason.why());
}

void ChunkReceiver::take(const SiteName& from, const std::shared_ptr<ChunkData>& data) {
  const auto peer = downloads_.peer_asked(from, data->hash, data->request);
  if (!downloads_.answered(peer, data->hash, boot_now(), data->zstd.size())) {
    queued_bytes_ -= data->zstd.size();
    return;
  }
  Fetched chunk{.from = peer, .data = data, .readers = readers_of({peer, data->hash})};
  if (!opens_quicker_with_others(data->zstd)) return store({std::move(chunk)});
  if (gathered_.empty()) gathered_since_ = boot_now();
  gathered_.push_back(std::move(chunk));
  if (gathered_.size() == hash_lanes) store(std::exchange(gathered_, {}));
}

// How many runs will read the chunk at once to lay it out. Chunks of outputs are only stored.
std::size_t ChunkReceiver::readers_of(const PeerChunk& chunk) const {
  const auto waiting = downloads_.waiting_for(chunk);
  return static_cast<std::size_t>(std::count_if(
      waiting.begin(), waiting.end(), [](const TransferKey& transfer) { return transfer.side == BundleSide::inputs; }));
}

// Full-size chunks wait up to 40 ms for more to hash together. Returns the time at which the wait ends.
Instant ChunkReceiver::store_gathered(Instant now) {
  constexpr auto wait_max = std::chrono::milliseconds(40);
  if (gathered_.empty()) return end_of_time;
  if (downloads_.awaits_answers() && now < gathered_since_ + wait_max) return gathered_since_ + wait_max;
  store(std::exchange(gathered_, {}));
  return end_of_time;
}

void ChunkReceiver::store(std::vector<Fetched> fetched) {
  context_.workers.chunks().submit([this, fetched = std::move(fetched)] {
    std::vector<SealedChunk> sealed;
    sealed.reserve(fetched.size());
    for (const auto& each : fetched) sealed.push_back({each.data->hash, each.data->zstd});
    auto opened = open_chunks(sealed);
    for (std::size_t i = 0; i < fetched.size(); ++i) {
      const auto& each = fetched[i];
      const auto stored = opened[i].ok()
                              ? context_.chunks.put_opened(sealed[i], std::move(opened[i]).value(), each.readers)
                              : opened[i].error();
      if (stored.ok()) context_.owners.note_sent(ChunkOwner::site(each.from), each.data->hash, each.data->zstd.size());
      queued_bytes_ -= std::exchange(each.data->zstd, {}).size();
      context_.workers.post([this, chunk = PeerChunk{each.from, each.data->hash}, stored] {
        if (stored.ok()) return tell_arrived(chunk, *stored);
        stored.error().kind == ErrorKind::corrupt ? ask_again(chunk) : ask_later(chunk, stored.error());
      });
    }
  });
}

void ChunkReceiver::tell_arrived(const PeerChunk& chunk, std::size_t bytes) {
  for (const auto& [transfer, is_last] : downloads_.arrived(chunk))
    listener_of_(transfer).on_arrived(transfer.run, chunk.hash, bytes, is_last);
}

void ChunkReceiver::ask_again(const PeerChunk& chunk) {
  if (downloads_.again(chunk)) return;
  for (const auto& transfer : downloads_.waiting_for(chunk))
    listener_of_(transfer).on_lost(transfer.run, chunk.hash, ReasonCode::chunk_damaged);
}

// Handles a chunk that could not be stored. Runs that pull results hear of it first: if they give the chunk up, later()
// need not pause the downloads from its peer.
void ChunkReceiver::ask_later(const PeerChunk& chunk, const Error& why) {
  const auto tell = [&](BundleSide side) {
    for (const auto& transfer : downloads_.waiting_for(chunk)) {
      if (transfer.side == side) listener_of_(transfer).on_not_stored(transfer.run, chunk.hash, why);
    }
  };
  tell(BundleSide::outputs);
  downloads_.later(chunk, context_.options.retry_after, boot_now());
  tell(BundleSide::inputs);
}

}  // namespace hansa::staging
