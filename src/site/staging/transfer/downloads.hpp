// Which chunk to ask whom, and when again. A pure machine: time comes in, requests go out.
//
// Problem: runs wait for chunks of many peers, some of which are away, slow, or send damage; many runs may want the
// same chunk (an array's tasks share their inputs); memory must not grow with any of it.
// Idea: each transfer (the inputs or outputs of one run) has a queue of chunks; each peer has a window of requests in
// flight, filled from its transfers in turn (os/turns.hpp), so that a small job waits behind no large bundle; a chunk
// in flight for one transfer is awaited by all of the same peer (another peer has to show that it has the content). A
// request counts as lost when its connection went down, when twice a window of later ones were answered before it, or
// after a time that follows the peer's measured answers; it goes back to the front of its queue. A silent peer is asked
// again after a back-off that doubles, without end. Windows are in bytes, as many as so many whole chunks have: of
// small ones more are in flight, or 50,000 files over a long link would wait for 6,000 round trips. A peer's window
// follows what it answers in a second. Each transfer may have one small chunk in flight beyond it. Invariants: no more
// than `window_total` whole chunks' bytes are in flight or being stored; a chunk is in flight at most once from each
// peer; a transfer is complete exactly once, or dropped.
//
// Each origin behind a centre is a peer of its own here, under its name_of_owner(). So it gets no chunk that another
// origin sends, and its silence pauses no other.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "hansa/types/bundle.hpp"
#include "hansa/types/crypto.hpp"
#include "hansa/types/ids.hpp"
#include "hansa/types/time.hpp"
#include "protocol/wire/bulk_messages.hpp"
#include "src/base/os/turns.hpp"

namespace hansa::staging {

struct TransferKey {
  RunKey run;
  BundleSide side = BundleSide::inputs;

  auto operator<=>(const TransferKey&) const = default;
};

struct PeerChunk {
  SiteName peer;
  ContentHash hash;

  auto operator<=>(const PeerChunk&) const = default;
};

using ChunkSizes = std::map<ContentHash, std::uint64_t>;  // uncompressed

// On the wire. These overtake larger ones.
inline constexpr std::size_t small_chunk_bytes_max = 1u << 20;

struct DownloadOptions {
  std::size_t window_per_peer = 8;
  std::size_t window_total = 16;                            // × 4 MiB: the memory that transfers may take
  Duration answer_within_first = std::chrono::seconds(60);  // before anything is known of a peer
  Duration answer_within_min = std::chrono::seconds(5);
  Duration answer_within_max = std::chrono::minutes(10);
  Duration back_off_min = std::chrono::milliseconds(200);
  Duration back_off_max = std::chrono::seconds(30);
  std::size_t requests_per_peer = 48;   // of small chunks; a site answers 64 at once
  int damaged_max = 5;                  // then a chunk counts as one that the peer does not have
  std::size_t window_per_peer_min = 2;  // at first, and on a thin link
};

class Downloads {
 public:
  explicit Downloads(DownloadOptions options) : options_(options) {}

  struct Ask {
    SiteName peer;
    ChunkGet get;
  };
  struct Arrival {
    TransferKey transfer;
    bool complete = false;
  };

  // Adds to what a transfer waits for. `missing` is not empty; one without a size counts as whole.
  void want(const TransferKey& transfer, const SiteName& peer, const std::vector<ContentHash>& missing,
            const ChunkSizes& sizes = {}, const ShareHolder& holder = {});
  void drop(const TransferKey& transfer);
  bool has(const TransferKey& transfer) const { return transfers_.contains(transfer); }

  // How many whole chunks' bytes of a transfer came and wait to be laid out: they keep their room in the windows.
  void set_backlog(const TransferKey& transfer, std::size_t chunks);

  void link(const SiteName& peer, bool up, Instant now);

  // The requests that should leave now. Each counts as sent; not_sent() takes one back.
  using IsReceiving = std::function<bool(const SiteName&)>;  // as BulkSender tells
  std::vector<Ask> due(Instant now, const IsReceiving& is_receiving = {});
  void not_sent(const Ask& ask, Instant now);

  // The peer that an answer of `from` is from. For a centre, that is the origin behind it which got the request.
  SiteName peer_asked(const SiteName& from, const ContentHash& hash, std::uint64_t request) const;
  // An answer came: nothing if it was not asked of this peer (it may be late: any request number will do). The chunk
  // stays in flight until arrived(), again(), later() or give_up().
  std::optional<TransferKey> answered(const SiteName& from, const ContentHash& hash, Instant now,
                                      std::size_t wire_bytes = chunk_bytes_max);

  // It is here: whoever waited for it.
  std::vector<Arrival> arrived(const PeerChunk& id);
  // It came damaged: asked again, unless that has happened too often (false).
  bool again(const PeerChunk& id);
  // There is no room for it now: its peer's transfers pause.
  void later(const PeerChunk& id, Duration wait, Instant now);
  // This transfer won't get it; others may. Whether the transfer is complete without it.
  Arrival give_up(const TransferKey& transfer, const ContentHash& hash);

  // Those who wait for a chunk, for failing them all.
  std::vector<TransferKey> waiting_for(const PeerChunk& id) const;

  // When due() should be asked again, if nothing else happens.
  std::optional<Instant> deadline() const;

  std::size_t in_flight() const { return in_flight_.size(); }
  // Whether some chunk was asked for and has not come.
  bool awaits_answers() const;

 private:
  struct Transfer {
    SiteName peer;
    ShareHolder holder;
    std::deque<ContentHash> queue{};  // may name chunks that have arrived since: skipped when met
    std::size_t waiting = 0;
    std::size_t backlog = 0;
    std::optional<ContentHash> last_asked{};
  };
  struct Chunk {
    std::set<TransferKey> waiting;
    std::uint64_t bytes = chunk_bytes_max;
    int damaged = 0;
  };
  struct Flight {
    TransferKey transfer;  // for whom it was asked
    std::uint64_t request = 0;
    std::uint64_t bytes = 0;
    Instant asked;
    bool storing = false;  // answered: no longer lost by any timeout
    std::size_t overtaken = 0;
    Duration excused{0};  // time in which the link was busy
  };
  struct Peer {
    Turns<TransferKey> turns;
    std::size_t in_flight = 0;
    std::uint64_t bytes = 0;         // of those
    std::size_t backlog = 0;         // of its transfers
    std::uint64_t window_extra = 0;  // bytes above the least window
    Instant resume_at{};
    Duration back_off{0};
    Duration latency{0};  // smoothed time from request to answer; 0: unknown
    bool paused = false;  // nothing is asked before resume_at
  };

  void link_of_peer(const SiteName& name, bool up, Instant now);
  bool has_room_behind_centres() const;
  void fill(Peer& peer, Instant now, std::vector<Ask>& asks);
  bool ask_for_one(const TransferKey& key, Peer& peer, Instant now, std::vector<Ask>& asks);
  std::optional<ContentHash> next_chunk(const TransferKey& key, Transfer& transfer);
  bool has_room_for(const Peer& peer) const;
  void take_back(const PeerChunk& id);
  void take_back_lost(Instant now, const IsReceiving& is_receiving);
  void pause(Peer& peer, Instant until);
  void back_off(Peer& peer, Instant now);
  void end_flight(const PeerChunk& id);
  void forget_if_idle(const SiteName& peer);
  void count_overtaken(const SiteName& peer, std::uint64_t request, bool by_small);
  bool fits_link(const Peer& peer, const Transfer& transfer) const;
  void resize_window(Peer& peer, std::size_t wire_bytes, Duration took) const;
  Duration answer_within(const Peer& peer) const;

  DownloadOptions options_;
  std::map<TransferKey, Transfer> transfers_;
  std::map<PeerChunk, Chunk> chunks_;
  std::map<PeerChunk, Flight> in_flight_;
  std::map<SiteName, Peer> peers_;
  std::uint64_t bytes_ = 0;  // in flight, of all
  std::size_t backlog_ = 0;
  std::uint64_t requests_ = 0;
};

}  // namespace hansa::staging
