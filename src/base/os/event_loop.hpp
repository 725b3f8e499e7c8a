// EventLoop: one thread that waits for tasks, file descriptors and a deadline, and so needs no locks for what it alone
// touches. Whoever wants to touch that posts a task.
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <mutex>
#include <optional>
#include <thread>
#include <vector>

#include "hansa/types/time.hpp"
#include "src/base/os/fd.hpp"

namespace hansa {

class EventLoop {
 public:
  using Task = std::function<void()>;
  // Called in the loop's thread, for a descriptor that can be read.
  using OnReady = std::function<void(std::uint64_t token)>;
  // Called in the loop's thread after each batch of tasks, and when the time has come that it returned last. It does
  // what is due. Time is CLOCK_BOOTTIME.
  using Tick = std::function<std::optional<Instant>(Instant now)>;

  // `name` is that of the thread.
  explicit EventLoop(const char* name);    // it runs after start()
  EventLoop(const char* name, Tick tick);  // it runs at once, and watches no descriptors
  ~EventLoop() { stop(); }
  EventLoop(const EventLoop&) = delete;
  EventLoop& operator=(const EventLoop&) = delete;

  void start(OnReady on_ready);
  // Returns when the thread has ended. Tasks that it has not come to are dropped, and so are later ones.
  void stop();

  // From any thread; tasks run in the order posted. Between two tasks the loop looks at its descriptors.
  void post(Task task) { add(std::move(task), SIZE_MAX); }
  // Likewise, for a peer who asks again: dropped when too much waits already.
  void offer(Task task) { add(std::move(task), offered_max); }
  static constexpr std::size_t offered_max = 4'096;

  // From the loop's own thread: once more in about a second, for what the machine refuses just now.
  void post_later(Task task);

  // From the loop's own thread. Tokens are never 0.
  void watch(const Fd& descriptor, std::uint64_t token);
  void unwatch(const Fd& descriptor);

 private:
  struct Later {
    Instant due;
    Task task;
  };

  void add(Task task, std::size_t waiting_max);
  void wake() const;
  void run();
  void look(int wait_ms);
  int patience_ms();
  std::vector<Task> take_batch();

  const char* const name_;
  Fd epoll_;
  Fd wake_;
  OnReady on_ready_;
  Tick tick_;
  std::atomic<bool> stopping_ = false;
  std::mutex mutex_;
  std::vector<Task> tasks_;
  std::deque<Later> later_;          // the loop's alone
  std::optional<Instant> deadline_;  // likewise
  std::thread thread_;
};

}  // namespace hansa
