// BulkRelay: passes requests for files, logs, steps and calls between the two neighbours of a passage, and their
// answers back. It is the state of one actor, and stores nothing.
//
// The asker can't see the link behind the centre. So a request waits here while that link is down, and is sent again
// when it returns. A request without a passage waits too, and is then dropped without an answer: a restored centre may
// yet get that passage back, and askers take silence for a site that is away, whereas a refusal would fail the run.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <tuple>

#include "src/base/os/adapter.hpp"
#include "src/base/os/turns.hpp"
#include "src/site/centre/chunk_window.hpp"
#include "src/site/centre/passage_index.hpp"
#include "src/site/staging/seams.hpp"

namespace hansa::centre {

class BulkRelay final : public AdapterState {
 public:
  // Passed requests are numbered from `first`. It must be far from the numbers of earlier relays.
  BulkRelay(SiteName self, const PassageIndex& passages, staging::BulkSender& sender, std::function<Instant()> clock,
            std::uint64_t first);

  // `bytes` is the size of the message's frame.
  void on_request(const SiteName& from, BulkMessage request, std::size_t bytes);
  void on_answer(const SiteName& from, BulkMessage answer, std::size_t bytes);
  void on_link(const SiteName& peer, bool up);
  bool tick() override;

 private:
  // What makes a request a repetition: the asker, the kind, the run, its number and its chunk.
  using Key = std::tuple<SiteName, std::size_t, RunKey, std::uint64_t, ContentHash>;
  struct Pending {
    Key key;
    BulkMessage request;  // as the asker sent it
    std::size_t bytes = 0;
    std::optional<Hop> hop{};
    Share share{};
    Instant until{};
    bool is_queued = false;
    bool is_sent = false;
  };
  struct Answer {
    BulkMessage message;
    Share share;
    Instant until;
  };
  // What waits for one peer. Owners take turns, and chunks wait apart because only they need room in the window.
  struct Link {
    Turns<std::uint64_t> chunk_requests, other_requests;
    Turns<Answer> chunks, other_answers;
    ChunkWindow window;
  };
  using Requests = std::map<std::uint64_t, Pending>;

  void route(Requests::iterator found);
  void queue(std::uint64_t number, Pending& pending);
  bool send_request(const SiteName& to, Link& link, std::uint64_t number);
  void flush(const SiteName& to, Link& link);
  void forget(Requests::iterator found);
  void translate(const Pending& pending, const Hop& hop, BulkMessage& answer) const;

  const SiteName self_;
  const PassageIndex& passages_;
  staging::BulkSender& sender_;
  const std::function<Instant()> clock_;
  std::uint64_t next_number_;
  Requests pending_;  // by the number under which each goes on
  std::map<Key, std::uint64_t> numbers_;
  std::map<SiteName, Link> links_;
  // In bytes. What exceeds its owner's share is dropped, and its asker asks again or reports a timeout.
  Shares unrouted_{shared_by_users(16u << 20)};
  Shares requests_{shared_by_users(128u << 20)};
  Shares answers_{shared_by_users(256u << 20)};
};

}  // namespace hansa::centre
