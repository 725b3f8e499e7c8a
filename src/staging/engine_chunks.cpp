// Chunks: asked of peers, stored when they come, and given to peers who may have them.
#include <algorithm>
#include <utility>

#include "src/bundle/chunk.hpp"
#include "src/staging/clock.hpp"
#include "src/staging/engine_store.hpp"

namespace hansa::staging {
namespace {

// Beyond what can have been asked for; whoever sends more was not asked.
std::uint64_t queued_bytes_max(const DownloadOptions& options) {
  return (options.window_total + options.window_per_peer) * chunk_bytes_max;
}

}  // namespace

// --- Asking ---------------------------------------------------------------------------------------------------------

void Engine::want(const Op& op, const Missing& missing) {
  const auto side = op->kind == Kind::fetch ? BundleSide::inputs : BundleSide::outputs;
  ChunkSizes sizes;
  for (const auto& entry : op->manifest.entries) {
    const auto stored = op->manifest.stored_chunks(entry);
    const auto before = op->manifest.is_shared(entry) ? entry.shared_offset : 0;
    for (std::size_t i = 0; i < stored.size(); ++i)
      sizes[stored[i]] = std::min<std::uint64_t>(chunk_bytes_max, before + chunk_size(entry.size_bytes, i));
  }
  downloads_.want({op->run, side}, op->peer, missing, sizes);
}

void Engine::on_data(const SiteName& from, ChunkData data) {
  const auto size = data.zstd.size();
  if (queued_bytes_.fetch_add(size) + size > queued_bytes_max(options_.downloads)) {
    queued_bytes_ -= size;
    return;
  }
  loop_.post([this, from, size, data = std::make_shared<ChunkData>(std::move(data))] {
    if (!downloads_.answered(from, data->hash, boot_now())) {
      queued_bytes_ -= size;
      return;
    }
    Fetched chunk{.from = from, .data = data, .readers = readers_of(data->hash)};
    if (!opens_quicker_with_others(data->zstd)) return store({std::move(chunk)});
    if (gathered_.empty()) gathered_since_ = boot_now();
    gathered_.push_back(std::move(chunk));
    if (gathered_.size() == hash_lanes) store(std::exchange(gathered_, {}));
  });
}

// Whole chunks wait a moment for those behind them. Returns until when.
Instant Engine::store_gathered(Instant now) {
  constexpr auto wait_max = std::chrono::milliseconds(40);
  if (gathered_.empty()) return end_of_time;
  if (downloads_.awaits_answers() && now < gathered_since_ + wait_max) return gathered_since_ + wait_max;
  store(std::exchange(gathered_, {}));
  return end_of_time;
}

void Engine::store(std::vector<Fetched> fetched) {
  chunk_workers_.submit([this, fetched = std::move(fetched)] {
    std::vector<SealedChunk> sealed;
    for (const auto& each : fetched) sealed.push_back({each.data->hash, each.data->zstd});
    auto opened = open_chunks(sealed);
    for (std::size_t i = 0; i < fetched.size(); ++i) {
      const auto& [from, data, readers] = fetched[i];
      const auto stored = opened[i].ok() ? parts_.chunks.put_opened(sealed[i], std::move(opened[i]).value(), readers)
                                         : opened[i].error();
      queued_bytes_ -= std::exchange(data->zstd, {}).size();
      loop_.post([this, from = from, hash = data->hash, stored] { chunk_stored(from, hash, stored); });
    }
  });
}

// Those who will lay it out. Outputs are only kept.
std::size_t Engine::readers_of(const ContentHash& hash) const {
  const auto waiting = downloads_.waiting_for(hash);
  return static_cast<std::size_t>(std::count_if(
      waiting.begin(), waiting.end(), [](const TransferKey& transfer) { return transfer.side == BundleSide::inputs; }));
}

void Engine::chunk_stored(const SiteName& from, const ContentHash& hash, const Result<std::size_t>& stored) {
  if (stored.ok()) return chunk_here(hash, *stored);
  if (stored.error().kind != ErrorKind::corrupt) return not_stored(hash, stored.error());
  if (downloads_.again(hash)) return;
  for (const auto& transfer : downloads_.waiting_for(hash)) {
    const auto op = find(transfer);
    if (op != nullptr && op->peer == from) chunk_lost(transfer, hash, "the chunk arrived damaged");
  }
}

void Engine::chunk_here(const ContentHash& hash, std::size_t bytes) {
  for (const auto& [transfer, is_complete] : downloads_.arrived(hash)) {
    const auto op = find(transfer);
    if (op == nullptr) continue;
    if (op->kind == Kind::fetch && !op->has_manifest) {
      if (is_complete) plan_inputs(op);
    } else if (op->kind == Kind::fetch) {
      tell_progress(op, bytes);
      if (!op->read.contains(hash)) op->unread[hash] = bytes;
      lay_out(op);
      count_backlog(op);
    } else {
      if (!op->folder.empty()) tell_checkpoint_progress(op, bytes);
      if (is_complete) complete(op);
    }
  }
}

// Inputs can go to another host. Outputs have nowhere else to go: they wait until there is room, unless the disk fails.
void Engine::not_stored(const ContentHash& hash, const Error& why) {
  for (const auto& transfer : downloads_.waiting_for(hash)) {
    const auto op = find(transfer);
    if (op == nullptr || op->kind == Kind::fetch || why.kind != ErrorKind::internal) continue;
    op->disk_failures = std::max(op->disk_failures, ++op->unstored[hash]);  // after one chunk no other waits as long
    if (op->disk_failures >= disk_failures_max) {
      do_without(transfer, hash, {ReasonCode::file_not_stored, {{"error", why.text}}});
    }
  }
  downloads_.later(hash, options_.retry_after, boot_now());
  for (const auto& transfer : downloads_.waiting_for(hash)) {
    const auto op = find(transfer);
    if (op != nullptr && op->kind == Kind::fetch) fail_inputs(op, why.text);
  }
}

void Engine::on_missing(const SiteName& from, const ChunkMissing& missing) {
  loop_.offer([this, from, missing] {
    const auto transfer = downloads_.answered(from, missing.hash, boot_now());
    if (transfer) chunk_lost(*transfer, missing.hash, missing.reason);
  });
}

void Engine::chunk_lost(const TransferKey& transfer, const ContentHash& hash, const std::string& why) {
  const auto op = find(transfer);
  const auto site = op == nullptr ? std::string() : op->peer.value;
  if (op == nullptr || op->kind == Kind::pull) {
    return do_without(transfer, hash, {ReasonCode::file_lost, {{"site", site}, {"why", why}}});
  }
  downloads_.give_up(transfer, hash);
  fail_inputs(op, "site " + site + " can't provide chunk " + to_hex(hash).substr(0, 12) + ": " + why);
}

// The other outputs still come.
void Engine::do_without(const TransferKey& transfer, const ContentHash& hash, const Reason& why) {
  const auto op = find(transfer);
  const auto arrival = downloads_.give_up(transfer, hash);
  if (op == nullptr) return;
  op->lost.emplace(hash, to_text(why));
  if (arrival.complete) complete(op);
}

// All outputs that were asked for have come, or never will.
void Engine::complete(const Op& op) {
  if (op->has_manifest || op->lost.contains(op->outputs)) return bring_home(op);
  load_manifest(op);
}

// --- Giving ---------------------------------------------------------------------------------------------------------

void Engine::on_get(const SiteName& from, const ChunkGet& get) {
  loop_.offer([this, from, get] {
    auto& preparing = serving_[from];
    if (preparing >= options_.serving_per_peer_max) return;  // asked beyond its window: asks again
    ++preparing;
    checkpoint_asked_for(get);
    memory_.use(boot_now());
    chunk_workers_.submit([this, from, get] {
      serve(from, get);
      loop_.post([this, from] {
        if (--serving_[from] == 0) serving_.erase(from);
      });
    });
  });
}

void Engine::serve(const SiteName& from, const ChunkGet& get) {
  const auto place = parts_.rights.readable_place(from, get);
  if (!place) {
    seams_.sender.send(from, ChunkMissing{get.request, get.hash, "no file of this run has it"});
    return;
  }
  const bool doubtful = sent_.again(from, get.hash);
  auto frame = doubtful || place->is_part() ? frame_at(*place, parts_.chunks) : parts_.chunks.load(get.hash);
  const bool is_gone = !frame.ok() && frame.error().kind != ErrorKind::internal;
  if (is_gone && get.side == BundleSide::outputs) {
    recollector_.recollect(get.run);  // or another request has just done so
    frame = frame_at(*place, parts_.chunks);
  }
  if (frame.ok()) {
    seams_.sender.send(from, ChunkData{get.request, get.hash, std::move(frame).value()});
  } else if (frame.error().kind != ErrorKind::internal) {
    seams_.sender.send(from, ChunkMissing{get.request, get.hash, frame.error().text});
  } else {
    loop_.post([this, from, get, why = frame.error().text] { not_read(from, get, why); });
  }
}

// It may be readable later: no answer, so that the peer asks again. A disk that goes on failing is an answer.
void Engine::not_read(const SiteName& from, const ChunkGet& get, const std::string& why) {
  if (++unread_[get.hash] < disk_failures_max) return;
  unread_.erase(get.hash);
  seams_.sender.send(from, ChunkMissing{get.request, get.hash, why});
}

}  // namespace hansa::staging
