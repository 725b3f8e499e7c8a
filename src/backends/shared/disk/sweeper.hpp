// Sweeper: deletes folders in a thread of its own, since a run may have left millions of files; and looks after the
// disk in between.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

namespace hansa {

// With all that is in it, also in folders that their owner has closed. Follows no link.
void delete_folder(const std::string& path);

class Sweeper {
 public:
  // `look` is called every two seconds. It takes a tenth of the thread's time at most, however many files it looks at.
  Sweeper(std::function<void()> look, std::function<void(std::uint64_t bytes)> free_space);
  ~Sweeper();  // what it has not come to stays; the next one is given it again
  Sweeper(const Sweeper&) = delete;
  Sweeper& operator=(const Sweeper&) = delete;

  void sweep(std::string folder);
  // Something has changed: no need to wait for two seconds.
  void look_soon();
  // Sets the pause between looks, within 0.2 and 2 seconds.
  void look_every(std::chrono::milliseconds pause) { pause_ = pause; }
  // Once all folders are swept: calls `free_space`, then `done`. Requests that wait together share one call, for the
  // most bytes.
  void make_room(std::uint64_t bytes, std::function<void()> done);

 private:
  using Clock = std::chrono::steady_clock;

  void run();
  void serve_requests(std::unique_lock<std::mutex>& lock);
  void look(std::unique_lock<std::mutex>& lock);

  const std::function<void()> look_;
  const std::function<void(std::uint64_t)> free_space_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<std::string> folders_;
  std::vector<std::function<void()>> requests_;
  std::uint64_t requested_bytes_ = 0;
  bool stopping_ = false;
  bool look_wanted_ = false;
  std::atomic<std::chrono::milliseconds> pause_{std::chrono::milliseconds::max()};
  Clock::time_point earliest_{}, latest_{};  // the next look
  std::thread thread_;
};

}  // namespace hansa
