#include "src/os/fair_workers.hpp"

#include <algorithm>
#include <csignal>

namespace hansa {

bool FairWorkers::post(const ShareHolder& holder, Task task) {
  const std::lock_guard lock(mutex_);
  auto queue = std::find_if(queues_.begin(), queues_.end(), [&](const Queue& each) {
    return each.holder.user == holder.user && each.holder.is_operator == holder.is_operator;
  });
  if (stopping_ || (queue != queues_.end() && queue->tasks.size() >= waiting_per_user_max_)) return false;
  if (queue == queues_.end()) queue = queues_.insert(queue, Queue{holder, {}});
  queue->tasks.push_back(std::move(task));
  assign();
  return true;
}

// Each post and each end of a task lets one more task start at most.
void FairWorkers::assign() {
  for (auto queue = queues_.begin(); queue != queues_.end(); ++queue) {
    auto thread = running_.take(queue->holder);
    if (!thread) continue;
    assigned_.push_back({std::move(queue->tasks.front()), std::move(thread)});
    queue->tasks.pop_front();
    queues_.splice(queues_.end(), queues_, queue);
    if (queues_.back().tasks.empty()) queues_.pop_back();
    if (++busy_ > threads_.size()) threads_.emplace_back([this] { work(); });
    return changed_.notify_one();
  }
}

void FairWorkers::work() {
  sigset_t all;
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, nullptr);
  std::unique_lock lock(mutex_);
  while (true) {
    changed_.wait(lock, [this] { return stopping_ || !assigned_.empty(); });
    if (assigned_.empty()) return;
    auto next = std::move(assigned_.front());
    assigned_.pop_front();
    lock.unlock();
    next.task();
    next.task = {};
    lock.lock();
    next.thread.reset();
    --busy_;
    assign();
  }
}

void FairWorkers::stop() {
  std::list<Queue> dropped;
  std::vector<std::thread> threads;
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
    dropped.swap(queues_);
    threads.swap(threads_);
  }
  changed_.notify_all();
  for (auto& thread : threads) thread.join();
}

}  // namespace hansa
