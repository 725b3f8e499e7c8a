// FairWorkers: threads for long work, of which no user gets all.
//
// Each user has a queue, and the queues take turns. The threads are shared as in shares.hpp, so a user whose tasks are
// slow or hang holds only a share of them. Threads start when they are needed, and block all signals.
#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <list>
#include <mutex>
#include <thread>
#include <vector>

#include "src/os/shares.hpp"

namespace hansa {

class FairWorkers {
 public:
  using Task = std::function<void()>;

  FairWorkers(ShareLimits threads, std::size_t waiting_per_user_max)
      : running_(threads), waiting_per_user_max_(waiting_per_user_max) {}
  // For submit(): one queue without a bound, so the caller limits what it submits.
  explicit FairWorkers(std::uint64_t threads) : FairWorkers({.total = threads, .per_user = threads}, SIZE_MAX) {}
  ~FairWorkers() { stop(); }

  // Any thread. A user's tasks start in the order posted. False when the user's queue is full, or after stop().
  [[nodiscard]] bool post(const ShareHolder& holder, Task task);
  void submit(Task task) { (void)post({.is_operator = true}, std::move(task)); }
  // Waits for the tasks that have a thread, and drops the others.
  void stop();

 private:
  struct Queue {
    ShareHolder holder;
    std::deque<Task> tasks;  // never empty
  };
  struct Assigned {
    Task task;
    Share thread;
  };
  void assign();
  void work();

  Shares running_;
  const std::size_t waiting_per_user_max_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::list<Queue> queues_;        // the first has the next turn
  std::deque<Assigned> assigned_;  // until a thread wakes up
  std::size_t busy_ = 0;           // tasks that are assigned or run
  bool stopping_ = false;
  std::vector<std::thread> threads_;
};

}  // namespace hansa
