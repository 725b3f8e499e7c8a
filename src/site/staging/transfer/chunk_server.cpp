#include "src/site/staging/transfer/chunk_server.hpp"

#include "src/site/staging/operations.hpp"

namespace hansa::staging {

bool ChunkServer::has_room_for(const SiteName& peer) const {
  const auto found = serving_.find(peer);
  return (found == serving_.end() ? 0 : found->second) < context_.options.serving_per_peer_max;
}

void ChunkServer::serve(const SiteName& peer, const ChunkGet& get) {
  ++serving_[peer];
  context_.workers.chunks().submit([this, peer, get] {
    answer(peer, get);
    context_.workers.post([this, peer] {
      if (--serving_[peer] == 0) serving_.erase(peer);
    });
  });
}

void ChunkServer::answer(const SiteName& peer, const ChunkGet& get) {
  auto& sender = context_.seams.sender;
  if (context_.seams.directory.collects_anew(get.run)) return;  // not ready after a restore; the peer asks again
  const auto place = context_.rights.readable_place(peer, get);
  if (!place) {
    sender.send(peer, ChunkMissing{get.request, get.hash, ReasonCode::chunk_not_of_run});
    return;
  }
  const bool doubtful = sent_.again(peer, get.hash);
  auto frame = doubtful || place->is_part() ? frame_at(*place, context_.chunks) : context_.chunks.load(get.hash);
  const bool is_gone = !frame.ok() && frame.error().kind != ErrorKind::internal;
  if (is_gone && get.side == BundleSide::outputs) {
    recollector_.recollect(get.run);  // rebuilds the chunk from the run's files, unless that was just done
    frame = frame_at(*place, context_.chunks);
  }
  if (frame.ok()) {
    const auto owner = context_.seams.directory.owner_name_of(get.run, peer);
    if (!place->is_part()) context_.owners.grant(ChunkOwner::site(owner), {get.hash});
    sender.send(peer, ChunkData{get.request, get.hash, std::move(frame).value()});
  } else if (frame.error().kind != ErrorKind::internal) {
    sender.send(peer, ChunkMissing{get.request, get.hash, reason_of(frame.error())});
  } else {
    context_.workers.post([this, peer, get, why = reason_of(frame.error())] { not_read(peer, get, why); });
  }
}

// A read error may be transient, so send no answer and let the peer ask again. After five errors, report it missing.
void ChunkServer::not_read(const SiteName& peer, const ChunkGet& get, const Reason& why) {
  if (++unread_[get.hash] < disk_failures_max) return;
  unread_.erase(get.hash);
  context_.seams.sender.send(peer, ChunkMissing{get.request, get.hash, why});
}

}  // namespace hansa::staging
