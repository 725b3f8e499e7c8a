// Flow: picks the next message to send on one lane to one peer, and decodes arriving ones. It does no I/O.
//
// On every lane but control, messages travel in pieces within a window, and the outbox's priorities (lines) take turns,
// so a log waits for one piece and not for a whole chunk. An inbound cap delays receipts, so the sender sees a slow
// link.
//
// A peer shows that it supports pieces and pings by sending a message without frames, which releases up to 0.3.0 accept
// but never send. Those releases get whole messages, and an inbound cap delays our requests to them instead.
#pragma once

#include <set>

#include "src/site/transport/outbox.hpp"
#include "src/site/transport/send_window.hpp"
#include "src/site/transport/silence_watch.hpp"

namespace hansa::transport {

class Flow {
 public:
  struct Message {
    std::string bytes;
    std::size_t frames = 0;  // how many frames are fully sent with this message
  };

  Flow(Lane lane, SiteName peer, Outbox& outbox, Bandwidth& bandwidth, Clock::duration silence_max)
      : lane_(lane), peer_(std::move(peer)), outbox_(outbox), bandwidth_(bandwidth), watch_(silence_max) {}

  // Call this when the lane starts to use another connection.
  void begin(Run peer_run, Via via, Heartbeat heartbeat, Clock::time_point now);
  // The link is lost. Returns how many frames were dropped.
  std::size_t end();

  // Returns nullopt while nothing may be sent. Call it again after hear() and tick().
  std::optional<Message> next(Clock::time_point now);
  // Handles an arriving message. If it is the last piece of a larger message, returns that message.
  std::optional<std::string> hear(const Unpacked& message, std::size_t bytes, Clock::time_point now);

  // Asks the peer for a sign of life, or to test another lane.
  void ping(Lane lane);
  // Tests the connection now.
  void doubt(Clock::time_point now);
  // Until this time a large transfer from the peer is under way, so unanswered requests for files may just be queued.
  Clock::time_point busy_until() const { return busy_until_; }

  bool is_peer_silent() const { return watch_.is_ping_unanswered() || idle_watch_.is_ping_unanswered(); }
  SilenceWatch::Verdict tick(Clock::time_point now);
  Clock::time_point deadline() const;

 private:
  struct Line {
    Message leaving;
    std::size_t sent = 0;
    std::string coming;
  };
  struct DelayedReceipt {
    std::uint64_t number = 0;
    Clock::time_point due;
  };

  std::optional<Message> next_signal();
  std::optional<Message> next_of_control(Clock::time_point now);
  std::optional<Message> next_in_turn(Clock::time_point now);
  Message cut_piece(Haste haste, Clock::time_point now);
  bool waits_for(Clock::time_point moment, Clock::time_point now);
  void charge_incoming(const Unpacked& message, std::size_t bytes, Clock::time_point now);
  std::optional<std::string> assemble(const Piece& piece);
  void release_receipts(Clock::time_point now);
  bool is_in_mid_transfer() const;
  void restart_watches(Clock::time_point now);
  Clock::time_point keep_alive_at() const;

  const Lane lane_;
  const SiteName peer_;
  Outbox& outbox_;
  Bandwidth& bandwidth_;
  SilenceWatch watch_;
  SilenceWatch idle_watch_{{}};  // for heartbeats, which may have more patience
  SendWindow window_;
  std::array<Line, haste_count> lines_;
  std::size_t turn_ = 0;

  struct {
    std::optional<Via> via;
    Run peer_run = 0;
    Term peer_term = 0;
    bool knows_pieces = false;
    Heartbeat heartbeat{};
    Clock::time_point heard_at{}, sent_at{};
  } connection_;
  struct Owed {
    bool sign_of_life = false;
    std::set<Lane> pings;
    std::optional<Receipt> receipt;
    std::deque<DelayedReceipt> later;
  } owed_;
  struct {
    Clock::time_point send_at{}, ask_at{}, wake_at = never;
  } caps_;
  Clock::time_point busy_until_{};
};

}  // namespace hansa::transport
