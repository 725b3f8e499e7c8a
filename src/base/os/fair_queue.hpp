// FairQueue: work that waits for a share of a resource, such as a thread.
//
// Holders take turns (turns.hpp), and work starts when its holder's share has room (shares.hpp). So work that is slow
// or hangs delays only its own party. One person's work starts in the order in which it came. Thread-safe.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "src/base/os/shared_resources.hpp"
#include "src/base/os/turns.hpp"

namespace hansa {

using QueueClock = std::chrono::steady_clock;

// A queue in which a party has waited for a long time, while none of its work started.
struct StalledQueue {
  std::string_view name;
  ShareHolder waiting;
  std::size_t tasks = 0;  // how many tasks of that party are waiting
  QueueClock::duration waited{};
  ShareHolder holds_most;
};

class FairQueue {
 public:
  // Starts one piece of work, which must keep the Share until it has ended.
  using Start = std::function<void(Share)>;

  explicit FairQueue(const SharingRule& rule);
  std::string_view name() const { return rule_.name; }
  ~FairQueue();
  FairQueue(const FairQueue&) = delete;
  FairQueue& operator=(const FairQueue&) = delete;

  // Returns false, and queues nothing, if the holder's party already has too much work waiting.
  [[nodiscard]] bool push(const ShareHolder& holder, Start start);
  // Starts all work whose share has room, on the caller's thread. Call it after each push and each release of a share.
  void start_what_fits();
  void clear();

  // The party that has waited longest, if that is two minutes or more.
  std::optional<StalledQueue> stall(QueueClock::time_point now) const;

 private:
  using Party = std::tuple<std::string, std::string, bool>;  // site, name, and whether it is an operator
  struct Waiting {
    std::size_t tasks = 0;
    QueueClock::time_point since;  // when the party began to wait, or when its work last started
  };
  static Party party_key(const ShareHolder& holder) { return {holder.site, holder.party, holder.is_operator}; }
  std::function<void()> take_next();

  const SharingRule rule_;
  Shares running_{rule_.limits};
  mutable std::mutex mutex_;
  Turns<Start> turns_;
  std::map<Party, Waiting> waiting_;
};

// Covers all queues in this process. Each FairQueue registers itself, so that no feature can forget to report its own.
std::vector<StalledQueue> stalled_queues(QueueClock::time_point now = QueueClock::now());

}  // namespace hansa
