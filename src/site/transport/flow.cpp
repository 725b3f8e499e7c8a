#include "src/site/transport/flow.hpp"

namespace hansa::transport {
namespace {

Flow::Message packed(std::vector<std::string> frames) {
  const auto count = frames.size();
  return {count == 0 ? std::string() : pack(std::move(frames)), count};
}

}  // namespace

void Flow::begin(Run peer_run, Via via, Heartbeat heartbeat, Clock::time_point now) {
  if (std::exchange(connection_.peer_run, peer_run) != peer_run) connection_.knows_pieces = false;
  connection_.via = via;
  connection_.heartbeat = heartbeat;
  connection_.sent_at = now;
  owed_.sign_of_life = true;
  restart_watches(now);
  window_.restart();
  for (auto& line : lines_) line.sent = 0;
}

std::size_t Flow::end() {
  std::size_t dropped = 0;
  for (auto& line : lines_) dropped += std::exchange(line, {}).leaving.frames;
  connection_.via.reset();
  owed_ = {};
  return dropped;
}

// --- Sending --------------------------------------------------------------------------------------------------------

std::optional<Flow::Message> Flow::next(Clock::time_point now) {
  auto message = next_signal();
  if (!message) message = lane_ == Lane::control ? next_of_control(now) : next_in_turn(now);
  if (message) connection_.sent_at = now;
  return message;
}

std::optional<Flow::Message> Flow::next_signal() {
  if (std::exchange(owed_.sign_of_life, false)) return Message{pack({})};
  if (const auto receipt = std::exchange(owed_.receipt, {})) return Message{pack_receipt(*receipt)};
  if (owed_.pings.empty()) return std::nullopt;
  return Message{pack_ping(owed_.pings.extract(owed_.pings.begin()).value())};
}

// A small message sent within 1 s of hearing from the peer is probably a reply, so silence after it causes no ping.
std::optional<Flow::Message> Flow::next_of_control(Clock::time_point now) {
  constexpr std::size_t slowest_bytes_per_ms = 32;
  auto message = packed(outbox_.take());
  if (message.frames == 0) return std::nullopt;
  const bool is_large = message.bytes.size() > packed_bytes_max / 2;
  if (connection_.knows_pieces && (is_large || now - connection_.heard_at > std::chrono::seconds(1)))
    watch_.expect_answer(now, std::chrono::milliseconds(is_large ? message.bytes.size() / slowest_bytes_per_ms : 0));
  return message;
}

std::optional<Flow::Message> Flow::next_in_turn(Clock::time_point now) {
  if (!window_.is_open(now) || waits_for(caps_.send_at, now)) return std::nullopt;
  for (std::size_t tried = 0; tried < lines_.size(); ++tried) {
    turn_ = (turn_ + 1) % lines_.size();
    const auto haste = static_cast<Haste>(turn_);
    if (haste == Haste::ordinary && waits_for(caps_.ask_at, now)) continue;
    auto& leaving = lines_[turn_].leaving;
    if (leaving.frames == 0) leaving = packed(outbox_.take(haste));
    if (leaving.frames == 0) continue;
    auto message = connection_.knows_pieces ? cut_piece(haste, now) : std::exchange(leaving, {});
    caps_.send_at = bandwidth_.charge(peer_, Direction::out, message.bytes.size(), now);
    return message;
  }
  return std::nullopt;
}

Flow::Message Flow::cut_piece(Haste haste, Clock::time_point now) {
  auto& line = lines_[static_cast<std::size_t>(haste)];
  const std::string_view whole = line.leaving.bytes;
  const auto bytes = whole.substr(line.sent, std::min(window_.piece_bytes(), bandwidth_.piece_bytes_max(peer_, now)));
  Message message{pack_piece({.number = window_.sent(bytes.size(), now),
                              .line = haste,
                              .size = static_cast<std::uint32_t>(whole.size()),
                              .offset = static_cast<std::uint32_t>(line.sent),
                              .bytes = bytes})};
  line.sent = (line.sent + bytes.size()) % whole.size();
  if (line.sent == 0) message.frames = std::exchange(line.leaving, {}).frames;
  watch_.expect_answer(now);
  return message;
}

bool Flow::waits_for(Clock::time_point moment, Clock::time_point now) {
  if (now < moment) caps_.wake_at = std::min(caps_.wake_at, moment);
  return now < moment;
}

// --- Receiving ------------------------------------------------------------------------------------------------------

std::optional<std::string> Flow::hear(const Unpacked& message, std::size_t bytes, Clock::time_point now) {
  if (std::exchange(connection_.peer_term, message.term) != message.term) {  // pieces and receipts may be lost
    window_.restart();
    for (auto& line : lines_) line.coming.clear();
  }
  connection_.heard_at = now;
  if (message.frames.empty()) connection_.knows_pieces = true;
  if (message.ping == lane_) owed_.sign_of_life = true;
  if (message.receipt) window_.hear(*message.receipt, now);
  if (lane_ != Lane::control && (message.piece || !message.frames.empty())) charge_incoming(message, bytes, now);
  auto whole = message.piece ? assemble(*message.piece) : std::nullopt;
  restart_watches(now);
  if (is_in_mid_transfer()) watch_.expect_answer(now);
  return whole;
}

void Flow::charge_incoming(const Unpacked& message, std::size_t bytes, Clock::time_point now) {
  constexpr std::chrono::seconds gap_max{3};
  const auto carried = bandwidth_.charge(peer_, Direction::in, bytes, now);
  if ((message.piece ? message.piece->size : bytes) > packed_bytes_max / 2) busy_until_ = carried + gap_max;
  if (!message.piece) {
    caps_.ask_at = carried;
    return;
  }
  if (owed_.later.size() >= SendWindow::pieces_max) owed_.later.pop_back();
  owed_.later.push_back({message.piece->number, carried});
  release_receipts(now);
}

// The rest of a message whose beginning was lost is dropped.
std::optional<std::string> Flow::assemble(const Piece& piece) {
  auto& coming = lines_[static_cast<std::size_t>(piece.line)].coming;
  if (piece.offset != coming.size()) coming.clear();
  if (piece.offset != coming.size()) return std::nullopt;
  coming.reserve(piece.size);
  coming += piece.bytes;
  if (coming.size() < piece.size) return std::nullopt;
  return std::exchange(coming, {});
}

void Flow::release_receipts(Clock::time_point now) {
  for (auto& later = owed_.later; !later.empty() && later.front().due <= now; later.pop_front())
    owed_.receipt = {later.front().number, microseconds_of(later.front().due)};
}

bool Flow::is_in_mid_transfer() const {
  return !window_.is_empty() ||
         std::any_of(lines_.begin(), lines_.end(), [](const Line& line) { return !line.coming.empty(); });
}

// --- Signs of life --------------------------------------------------------------------------------------------------

void Flow::ping(Lane lane) {
  if (connection_.via && connection_.knows_pieces) owed_.pings.insert(lane);
}

// An older peer answers no ping, so just send something: TCP notices if that is not acknowledged.
void Flow::doubt(Clock::time_point now) {
  if (connection_.knows_pieces)
    watch_.doubt(now);
  else
    owed_.sign_of_life = true;
}

void Flow::restart_watches(Clock::time_point now) {
  watch_.heard();
  idle_watch_ = SilenceWatch(connection_.heartbeat.timeout);
  if (connection_.via == Via::dialled && connection_.knows_pieces)
    idle_watch_.doubt(now + connection_.heartbeat.interval);
}

// Returns the time of the next keep-alive, which stops firewalls from dropping an idle control lane. A site that can
// only dial out depends on that lane to learn that its other lanes are dead.
Clock::time_point Flow::keep_alive_at() const {
  if (lane_ != Lane::control) return never;
  const std::chrono::seconds idle_max{connection_.via == Via::dialled ? 25 : 60};
  return std::max(connection_.heard_at, connection_.sent_at) + idle_max;
}

SilenceWatch::Verdict Flow::tick(Clock::time_point now) {
  release_receipts(now);
  if (now >= caps_.wake_at) caps_.wake_at = never;
  if (now >= keep_alive_at()) {
    owed_.sign_of_life = true;
    connection_.sent_at = now;
  }
  const auto verdict = std::max(watch_.tick(now), idle_watch_.tick(now));
  if (verdict == SilenceWatch::Verdict::ping) ping(lane_);
  return verdict;
}

Clock::time_point Flow::deadline() const {
  if (!connection_.via) return never;
  return std::min({watch_.deadline(), idle_watch_.deadline(), caps_.wake_at, keep_alive_at(),
                   owed_.later.empty() ? never : owed_.later.front().due});
}

}  // namespace hansa::transport
