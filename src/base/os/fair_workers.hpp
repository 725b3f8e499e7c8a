// FairWorkers: threads for long work, behind a FairQueue. Threads start when they are needed, and block all signals.
#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>
#include <thread>
#include <vector>

#include "src/base/os/fair_queue.hpp"

namespace hansa {

class FairWorkers {
 public:
  using Task = std::function<void()>;

  // One holder's turn at workers whose queue has no bound.
  struct Queue {
    FairWorkers& workers;
    ShareHolder holder;

    void submit(Task task) const { (void)workers.post(holder, std::move(task)); }
  };

  explicit FairWorkers(const SharingRule& rule) : queue_(rule) {}
  explicit FairWorkers(SharedResource resource) : queue_(rule_of(resource)) {}
  ~FairWorkers() { stop(); }

  // Any thread. False when the party's queue is full, or after stop().
  [[nodiscard]] bool post(const ShareHolder& holder, Task task);
  Queue of(ShareHolder holder) { return {*this, std::move(holder)}; }
  // For the site's own short work.
  void submit(Task task) { (void)post({.is_operator = true}, std::move(task)); }
  // Waits for the tasks that have a thread, and drops the others.
  void stop();

 private:
  struct Assigned {
    Task task;
    Share thread;
  };
  void assign(Assigned next);
  void work();

  std::mutex mutex_;
  std::condition_variable changed_;
  FairQueue queue_;
  std::deque<Assigned> assigned_;  // until a thread wakes up
  std::size_t busy_ = 0;           // tasks that are assigned or run
  bool stopping_ = false;
  std::vector<std::thread> threads_;
};

}  // namespace hansa
