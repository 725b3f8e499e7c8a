// The operations of one kind that are under way, at most one for each run.
//
// An operation advances by itself, alternating between the event loop and workers. Repeating its command changes
// nothing while it is under way. Afterwards the command starts a new operation, which finds most of the work done. Only
// the files survive a restart: the daemon then gives its commands again.
//
// A dropped operation ends without an event. If a worker has it, its files are released only once that worker is done.
//
// Threading: only on the staging event loop.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "hansa/types/ids.hpp"
#include "src/site/staging/room_wait.hpp"
#include "src/site/staging/workers.hpp"

namespace hansa::staging {

// After this many disk errors an operation gives up, and reports its files as missing. A full disk does not count.
inline constexpr int disk_failures_max = 5;

struct Operation {
  RunKey run;
  bool working = false;                // a worker has it: the loop must not touch that worker's data
  std::atomic<bool> cancelled{false};  // dropped while a worker has it
  int disk_failures = 0;
  bool lacks_room = false;  // the current attempt found too little disk space
  RoomWait room_wait;
};

template <class Kind>
class Operations {
 public:
  using Op = std::shared_ptr<Kind>;

  // `release` frees everything that is held for a run.
  Operations(Workers& workers, Duration retry_after, std::function<void(const RunKey&)> release)
      : workers_(workers), retry_after_(retry_after), release_(std::move(release)) {}

  // Returns null if the run already has an operation. That operation's event answers this command too.
  Op begin(const RunKey& run) {
    const auto [place, is_new] = by_run_.try_emplace(run);
    if (!is_new) return nullptr;
    place->second = std::make_shared<Kind>();
    place->second->run = run;
    return place->second;
  }

  Op find(const RunKey& run) const {
    const auto found = by_run_.find(run);
    return found == by_run_.end() ? nullptr : found->second;
  }

  std::vector<RunKey> runs_of(const JobId& job) const {
    std::vector<RunKey> runs;
    for (auto each = by_run_.lower_bound({.job = job}); each != by_run_.end() && each->first.job == job; ++each)
      runs.push_back(each->first);
    return runs;
  }

  bool empty() const { return by_run_.empty(); }

  // Forgets the operation. The run's files stay held, unless the operation was dropped.
  void end(const Op& op) {
    by_run_.erase(op->run);
    if (op->cancelled) release_(op->run);
  }

  // Cancels the run's operation, and releases the run's files even if the operation has already ended.
  void drop(const RunKey& run) {
    if (const auto op = find(run); op != nullptr && op->working) {
      op->cancelled = true;
      return;
    }
    by_run_.erase(run);
    release_(run);
  }

  // Tells the workers to stop early. Call it after the loop has stopped.
  void cancel_all() {
    for (auto& [run, op] : by_run_) op->cancelled = true;
  }

  // Returns a callback for another thread to call with its result. `then` gets that result on the loop, unless the
  // operation was dropped meanwhile.
  template <class Then>
  auto hand_over(const Op& op, Then then) {
    op->working = true;
    return [this, op, then = std::move(then)](auto result) {
      workers_.post([this, op, then, result = std::move(result)] {
        op->working = false;
        op->cancelled ? end(op) : then(result);
      });
    };
  }

  // As hand_over(), with the result of `work` on a thread of `pool`.
  template <class Work, class Then>
  void in_background(const Op& op, const FairWorkers::Queue& pool, Work work, Then then) {
    pool.submit([work = std::move(work), done = hand_over(op, std::move(then))] { done(work()); });
  }

  // Runs `event` after the retry delay, unless the operation is dropped meanwhile.
  void retry(const Op& op, std::function<void()> event) {
    workers_.after(retry_after_, [this, op, event = std::move(event)] {
      if (find(op->run) == op) event();
    });
  }

 private:
  Workers& workers_;
  const Duration retry_after_;
  const std::function<void(const RunKey&)> release_;
  std::map<RunKey, Op> by_run_;
};

}  // namespace hansa::staging
