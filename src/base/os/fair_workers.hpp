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

  // Submits tasks for one holder. Use it only if the workers' queue has no limit, since submit() ignores a refusal.
  struct Queue {
    FairWorkers& workers;
    ShareHolder holder;

    void submit(Task task) const { (void)workers.post(holder, std::move(task)); }
  };

  explicit FairWorkers(const SharingRule& rule) : queue_(rule) {}
  explicit FairWorkers(SharedResource resource) : queue_(rule_of(resource)) {}
  ~FairWorkers() { stop(); }

  // Thread-safe. Returns false if the party's queue is full, or after stop().
  [[nodiscard]] bool post(const ShareHolder& holder, Task task);
  Queue of(ShareHolder holder) { return {*this, std::move(holder)}; }
  // Runs a task in the operator's share. Use it for the site's own short work.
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
  std::deque<Assigned> assigned_;  // tasks that have their share, until a thread picks them up
  std::size_t busy_ = 0;           // the number of tasks that are assigned or running
  bool stopping_ = false;
  std::vector<std::thread> threads_;
};

}  // namespace hansa
