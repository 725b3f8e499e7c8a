#include "src/site/staging/transfer/downloads.hpp"

#include <algorithm>
#include <utility>

#include "src/site/staging/transfer/owner_names.hpp"

namespace hansa::staging {

void Downloads::want(const TransferKey& key, const SiteName& peer, const std::vector<ContentHash>& missing,
                     const ChunkSizes& sizes, const ShareHolder& holder) {
  if (const auto known = transfers_.find(key); known != transfers_.end() && known->second.peer != peer) drop(key);
  const auto [place, is_new] = transfers_.try_emplace(key, Transfer{.peer = peer, .holder = holder});
  if (is_new) peers_[peer].turns.line_of(holder).push_back(key);
  auto& transfer = place->second;
  for (const auto& hash : missing) {
    auto& chunk = chunks_[{peer, hash}];
    if (!chunk.waiting.insert(key).second) continue;
    if (const auto size = sizes.find(hash); size != sizes.end()) chunk.bytes = size->second;
    ++transfer.waiting;
    transfer.queue.push_back(hash);
  }
}

void Downloads::drop(const TransferKey& key) {
  const auto transfer = transfers_.find(key);
  if (transfer == transfers_.end()) return;
  set_backlog(key, 0);
  const auto peer = transfer->second.peer;
  const auto holder = transfer->second.holder;
  transfers_.erase(transfer);
  for (auto chunk = chunks_.begin(); chunk != chunks_.end();) {
    chunk->second.waiting.erase(key);
    const bool wanted = !chunk->second.waiting.empty();
    const auto flight = in_flight_.find(chunk->first);
    // Asked for this transfer only by chance: those who still wait ask for themselves, under their own right. Not for
    // one that is just being stored.
    const bool is_asked = flight != in_flight_.end() && !flight->second.storing;
    if (is_asked && flight->second.transfer == key) end_flight(chunk->first);
    chunk = wanted ? std::next(chunk) : chunks_.erase(chunk);
  }
  peers_[peer].turns.remove(holder, key);
  forget_if_idle(peer);
}

void Downloads::set_backlog(const TransferKey& key, std::size_t chunks) {
  const auto transfer = transfers_.find(key);
  if (transfer == transfers_.end()) return;
  const auto before = std::exchange(transfer->second.backlog, chunks);
  auto& peer = peers_.at(transfer->second.peer);
  peer.backlog += chunks - before;
  backlog_ += chunks - before;
}

bool Downloads::has_room_for(const Peer& peer) const {
  return peer.in_flight < options_.requests_per_peer &&
         peer.bytes + peer.backlog * chunk_bytes_max < options_.window_per_peer * chunk_bytes_max &&
         bytes_ + backlog_ * chunk_bytes_max < options_.window_total * chunk_bytes_max;
}

bool Downloads::fits_link(const Peer& peer, const Transfer& transfer) const {
  if (peer.bytes < options_.window_per_peer_min * chunk_bytes_max + peer.window_extra) return true;
  if (transfer.queue.empty() || (transfer.last_asked && in_flight_.contains({transfer.peer, *transfer.last_asked})))
    return false;
  const auto next = chunks_.find({transfer.peer, transfer.queue.front()});
  // A list of files is asked for alone, and its size is unknown.
  return transfer.waiting == 1 || (next != chunks_.end() && next->second.bytes <= small_chunk_bytes_max);
}

void Downloads::resize_window(Peer& peer, std::size_t wire_bytes, Duration took) const {
  if (took > std::chrono::seconds(2)) peer.window_extra /= 2;
  if (took < std::chrono::seconds(1))
    peer.window_extra = std::min(peer.window_extra + 3 * wire_bytes, options_.window_per_peer * chunk_bytes_max);
}

// A centre can name any number of origins, so all of those together leave a quarter of the total window to other peers.
bool Downloads::has_room_behind_centres() const {
  std::uint64_t bytes = 0;
  for (const auto& [name, peer] : peers_) bytes += is_behind_centre(name) ? peer.bytes : 0;
  return bytes < options_.window_total * chunk_bytes_max * 3 / 4;
}

void Downloads::link(const SiteName& peer, bool up, Instant now) {
  std::vector<SiteName> names;
  for (const auto& each : peers_) {
    if (peer_of_owner(each.first) == peer) names.push_back(each.first);
  }
  for (const auto& name : names) link_of_peer(name, up, now);
}

void Downloads::link_of_peer(const SiteName& name, bool up, Instant now) {
  const auto found = peers_.find(name);
  if (found == peers_.end()) return;
  std::vector<PeerChunk> lost;
  for (const auto& [id, flight] : in_flight_) {
    if (id.peer == name && !flight.storing) lost.push_back(id);
  }
  for (const auto& id : lost) take_back(id);
  auto& peer = found->second;
  if (up) {
    pause(peer, now);
    peer.back_off = Duration{0};
  } else {
    back_off(peer, now);
  }
}

std::vector<Downloads::Ask> Downloads::due(Instant now, const IsReceiving& is_receiving) {
  take_back_lost(now, is_receiving);
  std::vector<Peer*> ready;
  for (auto& [name, peer] : peers_) {
    peer.paused = peer.paused && peer.resume_at > now;
    if (!peer.paused) ready.push_back(&peer);
  }
  // Two fast peers can fill the total window, so room that is free goes to the peer that has the least.
  std::ranges::stable_sort(ready, {}, &Peer::bytes);
  std::vector<Ask> asks;
  for (auto* peer : ready) fill(*peer, now, asks);
  return asks;
}

void Downloads::fill(Peer& peer, Instant now, std::vector<Ask>& asks) {
  // A backlog behind one huge file can last long. Transfers without a backlog then go on, a chunk at a time.
  const auto is_stalled = [&] { return peer.in_flight == 0 && bytes_ < options_.window_total * chunk_bytes_max; };
  const auto take_turn = [&](const ShareHolder&, Turns<TransferKey>::Line& line) {
    for (auto left = line.size(); left > 0; --left) {
      line.splice(line.end(), line, line.begin());
      if (ask_for_one(line.back(), peer, now, asks)) return true;
    }
    return false;
  };
  while ((has_room_for(peer) || is_stalled()) && peer.turns.next(take_turn)) continue;
}

bool Downloads::ask_for_one(const TransferKey& key, Peer& peer, Instant now, std::vector<Ask>& asks) {
  auto& transfer = transfers_.at(key);
  if (is_behind_centre(transfer.peer) && !has_room_behind_centres()) return false;
  const bool may_ask = (has_room_for(peer) || transfer.backlog == 0) && fits_link(peer, transfer);
  const auto hash = may_ask ? next_chunk(key, transfer) : std::nullopt;
  if (!hash) return false;
  transfer.last_asked = hash;
  const auto request = ++requests_;
  const auto bytes = chunks_.at({transfer.peer, *hash}).bytes;
  in_flight_[{transfer.peer, *hash}] = {.transfer = key, .request = request, .bytes = bytes, .asked = now};
  ++peer.in_flight;
  peer.bytes += bytes;
  bytes_ += bytes;
  asks.push_back({transfer.peer, {.request = request, .run = key.run, .side = key.side, .hash = *hash}});
  return true;
}

// The first of the queue that is still wanted and not on its way for somebody else.
std::optional<ContentHash> Downloads::next_chunk(const TransferKey& key, Transfer& transfer) {
  for (auto left = transfer.queue.size(); left > 0; --left) {
    const auto hash = transfer.queue.front();
    transfer.queue.pop_front();
    const PeerChunk id{transfer.peer, hash};
    const auto chunk = chunks_.find(id);
    if (chunk == chunks_.end() || !chunk->second.waiting.contains(key)) continue;
    if (!in_flight_.contains(id)) return hash;
    transfer.queue.push_back(hash);
  }
  return std::nullopt;
}

void Downloads::not_sent(const Ask& ask, Instant now) {
  take_back({ask.peer, ask.get.hash});
  if (const auto peer = peers_.find(ask.peer); peer != peers_.end() && !peer->second.paused) {
    back_off(peer->second, now);
  }
}

SiteName Downloads::peer_asked(const SiteName& from, const ContentHash& hash, std::uint64_t request) const {
  for (const auto& [id, flight] : in_flight_) {
    if (flight.request == request && id.hash == hash && peer_of_owner(id.peer) == from) return id.peer;
  }
  return from;
}

std::optional<TransferKey> Downloads::answered(const SiteName& from, const ContentHash& hash, Instant now,
                                               std::size_t wire_bytes) {
  const auto flight = in_flight_.find({from, hash});
  if (flight == in_flight_.end() || flight->second.storing) return std::nullopt;
  flight->second.storing = true;
  auto& peer = peers_.at(from);
  const auto took = std::max(now - flight->second.asked, Duration{1});
  peer.latency = peer.latency == Duration{0} ? took : (peer.latency * 7 + took) / 8;
  peer.back_off = Duration{0};
  resize_window(peer, wire_bytes, took);
  count_overtaken(from, flight->second.request, wire_bytes <= small_chunk_bytes_max);
  return flight->second.transfer;
}

void Downloads::count_overtaken(const SiteName& peer, std::uint64_t request, bool by_small) {
  std::vector<PeerChunk> lost;
  const auto window = std::max(options_.window_per_peer, peers_.at(peer).in_flight);
  for (auto& [id, flight] : in_flight_) {
    if (id.peer != peer || flight.storing || flight.request > request) continue;
    if (by_small && flight.bytes > small_chunk_bytes_max / 2) continue;
    if (++flight.overtaken >= 2 * window) lost.push_back(id);
  }
  for (const auto& id : lost) take_back(id);
}

std::vector<Downloads::Arrival> Downloads::arrived(const PeerChunk& id) {
  std::vector<Arrival> arrivals;
  end_flight(id);
  const auto chunk = chunks_.find(id);
  if (chunk == chunks_.end()) return arrivals;
  const auto waiting = std::move(chunk->second.waiting);
  chunks_.erase(chunk);
  for (const auto& key : waiting) {
    const bool complete = --transfers_.at(key).waiting == 0;
    if (complete) drop(key);
    arrivals.push_back({key, complete});
  }
  return arrivals;
}

bool Downloads::again(const PeerChunk& id) {
  const auto chunk = chunks_.find(id);
  if (chunk == chunks_.end()) {
    end_flight(id);
    return true;
  }
  if (++chunk->second.damaged >= options_.damaged_max) return false;
  take_back(id);
  return true;
}

void Downloads::later(const PeerChunk& id, Duration wait, Instant now) {
  const auto flight = in_flight_.find(id);
  if (flight == in_flight_.end()) return;
  pause(peers_.at(id.peer), now + wait);
  take_back(id);
}

Downloads::Arrival Downloads::give_up(const TransferKey& key, const ContentHash& hash) {
  const auto transfer = transfers_.find(key);
  if (transfer == transfers_.end()) return {key, false};
  const PeerChunk id{transfer->second.peer, hash};
  if (const auto flight = in_flight_.find(id); flight != in_flight_.end() && flight->second.transfer == key) {
    end_flight(id);
  }
  const auto chunk = chunks_.find(id);
  if (chunk == chunks_.end()) return {key, false};
  if (chunk->second.waiting.erase(key) == 0) return {key, false};
  if (chunk->second.waiting.empty()) chunks_.erase(chunk);
  const bool complete = --transfer->second.waiting == 0;
  if (complete) drop(key);
  return {key, complete};
}

std::vector<TransferKey> Downloads::waiting_for(const PeerChunk& id) const {
  const auto chunk = chunks_.find(id);
  if (chunk == chunks_.end()) return {};
  return {chunk->second.waiting.begin(), chunk->second.waiting.end()};
}

bool Downloads::awaits_answers() const {
  return std::any_of(in_flight_.begin(), in_flight_.end(), [](const auto& each) { return !each.second.storing; });
}

std::optional<Instant> Downloads::deadline() const {
  auto earliest = end_of_time;
  for (const auto& [id, flight] : in_flight_) {
    if (!flight.storing)
      earliest = std::min(earliest, flight.asked + flight.excused + answer_within(peers_.at(id.peer)));
  }
  for (const auto& [name, peer] : peers_) {
    if (peer.paused && !peer.turns.empty()) earliest = std::min(earliest, peer.resume_at);
  }
  return earliest == end_of_time ? std::nullopt : std::optional(earliest);
}

// Back to the front of the queue of whoever asked; everybody else who waits has it in his own queue still.
void Downloads::take_back(const PeerChunk& id) {
  const auto flight = in_flight_.find(id);
  if (flight == in_flight_.end()) return;
  const auto key = flight->second.transfer;
  end_flight(id);
  const auto transfer = transfers_.find(key);
  if (transfer != transfers_.end()) transfer->second.queue.push_front(id.hash);
}

void Downloads::take_back_lost(Instant now, const IsReceiving& is_receiving) {
  std::vector<PeerChunk> lost;
  std::set<SiteName> silent;
  for (auto& [id, flight] : in_flight_) {
    if (flight.storing || flight.asked + flight.excused + answer_within(peers_.at(id.peer)) > now) continue;
    if (now - flight.asked < options_.answer_within_max && is_receiving && is_receiving(peer_of_owner(id.peer))) {
      flight.excused = now - flight.asked;
      continue;
    }
    lost.push_back(id);
    silent.insert(id.peer);
  }
  for (const auto& id : lost) take_back(id);
  for (const auto& name : silent) {
    if (const auto peer = peers_.find(name); peer != peers_.end()) back_off(peer->second, now);
  }
}

void Downloads::pause(Peer& peer, Instant until) {
  peer.paused = true;
  peer.resume_at = until;
}

void Downloads::back_off(Peer& peer, Instant now) {
  const auto doubled = peer.back_off == Duration{0} ? options_.back_off_min : peer.back_off * 2;
  peer.back_off = std::min(doubled, options_.back_off_max);
  pause(peer, now + peer.back_off);
}

void Downloads::end_flight(const PeerChunk& id) {
  const auto flight = in_flight_.find(id);
  if (flight == in_flight_.end()) return;
  const auto name = id.peer;
  auto& peer = peers_.at(name);
  --peer.in_flight;
  peer.bytes -= flight->second.bytes;
  bytes_ -= flight->second.bytes;
  in_flight_.erase(flight);
  forget_if_idle(name);
}

void Downloads::forget_if_idle(const SiteName& name) {
  const auto peer = peers_.find(name);
  if (peer != peers_.end() && peer->second.turns.empty() && peer->second.in_flight == 0) peers_.erase(peer);
}

// Four times what it usually takes, as answers to a full window queue up behind each other on a slow link.
Duration Downloads::answer_within(const Peer& peer) const {
  if (peer.latency == Duration{0}) return options_.answer_within_first;
  return std::clamp(peer.latency * 4, options_.answer_within_min, options_.answer_within_max);
}

}  // namespace hansa::staging
