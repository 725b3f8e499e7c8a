// The operations of one kind that are under way, at most one for each run.
//
// An operation goes through its stages by itself, on the loop and on workers in turn. The same command again changes
// nothing while it is under way. Afterwards it starts a new operation, which finds most of the work done. Only files
// are kept: after a restart the daemon gives its commands again.
//
// A dropped operation ends without an event. If a worker has it, its files are released only once that worker is done.
//
// Threading: of the loop alone.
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

// A disk that fails, unlike a full one, is given up after so many tries, and what it did not take is named as missing.
inline constexpr int disk_failures_max = 5;

struct Operation {
  RunKey run;
  bool working = false;                // a worker has it, and the loop leaves alone what that worker touches
  std::atomic<bool> cancelled{false};  // dropped while a worker has it
  int disk_failures = 0;
  bool lacks_room = false;  // at its present try
  RoomWait room_wait;
};

// `Kind` derives from Operation.
template <class Kind>
class Operations {
 public:
  using Op = std::shared_ptr<Kind>;

  // `release` lets go of all that is held for a run.
  Operations(Workers& workers, Duration retry_after, std::function<void(const RunKey&)> release)
      : workers_(workers), retry_after_(retry_after), release_(std::move(release)) {}

  // Null when one is under way already: its event will answer this command too.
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

  // What is held for its run stays.
  void end(const Op& op) {
    by_run_.erase(op->run);
    if (op->cancelled) release_(op->run);
  }

  // Also releases what an operation that has ended left.
  void drop(const RunKey& run) {
    if (const auto op = find(run); op != nullptr && op->working) {
      op->cancelled = true;
      return;
    }
    by_run_.erase(run);
    release_(run);
  }

  // Tells the workers to be quick, once the loop has stopped.
  void cancel_all() {
    for (auto& [run, op] : by_run_) op->cancelled = true;
  }

  // Hands the operation to another thread, which calls what this returns. `then` gets that result on the loop, unless
  // the operation was dropped meanwhile.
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

  // A while later, unless the operation is dropped meanwhile.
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
