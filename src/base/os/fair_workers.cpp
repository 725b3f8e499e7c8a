#include "src/base/os/fair_workers.hpp"

#include <csignal>
#include <utility>

#include "src/base/os/thread_name.hpp"

namespace hansa {

bool FairWorkers::post(const ShareHolder& holder, Task task) {
  // A refused task is destroyed after the lock is released, because its destructor may post again.
  const auto kept = std::make_shared<Task>(std::move(task));
  const std::lock_guard lock(mutex_);
  const auto start = [this, kept](Share thread) { assign({std::exchange(*kept, {}), std::move(thread)}); };
  if (stopping_ || !queue_.push(holder, start)) return false;
  queue_.start_what_fits();
  return true;
}

// The caller holds mutex_.
void FairWorkers::assign(Assigned next) {
  assigned_.push_back(std::move(next));
  if (++busy_ > threads_.size()) threads_.emplace_back(named_thread(queue_.name(), [this] { work(); }));
  changed_.notify_one();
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
    if (!stopping_) queue_.start_what_fits();
  }
}

void FairWorkers::stop() {
  std::vector<std::thread> threads;
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
    threads.swap(threads_);
  }
  changed_.notify_all();
  for (auto& thread : threads) thread.join();
  queue_.clear();
}

}  // namespace hansa
