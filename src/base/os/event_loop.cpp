#include "src/base/os/event_loop.hpp"

#include <signal.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <ctime>
#include <span>
#include <utility>

#include "src/base/os/thread_name.hpp"

namespace hansa {

static Instant loop_time() {
  timespec now{};
  ::clock_gettime(CLOCK_BOOTTIME, &now);
  return Instant(std::chrono::seconds(now.tv_sec) + std::chrono::microseconds(now.tv_nsec / 1'000));
}

EventLoop::EventLoop(const char* name)
    : name_(name), epoll_(::epoll_create1(EPOLL_CLOEXEC)), wake_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {
  watch(wake_, 0);
}

EventLoop::EventLoop(const char* name, Tick tick) : EventLoop(name) {
  tick_ = std::move(tick);
  start({});
}

void EventLoop::start(OnReady on_ready) {
  on_ready_ = std::move(on_ready);
  // The new thread inherits a mask that blocks all signals, so that the program's other threads handle them.
  sigset_t all, before;
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &before);
  thread_ = std::thread(named_thread(name_, [this] { run(); }));
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

void EventLoop::stop() {
  stopping_ = true;
  wake();
  if (thread_.joinable()) thread_.join();
}

void EventLoop::wake() const {
  ::eventfd_write(wake_.get(), 1);  // fails only if the counter is full, and then the loop wakes anyway
}

void EventLoop::add(Task task, std::size_t waiting_max) {
  std::unique_lock lock(mutex_);
  if (stopping_ || tasks_.size() >= waiting_max) return;
  tasks_.push_back(std::move(task));
  const bool is_first = tasks_.size() == 1;
  lock.unlock();
  if (is_first) wake();
}

void EventLoop::post_later(Task task) {
  later_.push_back({loop_time() + std::chrono::seconds(1), std::move(task)});
}

void EventLoop::watch(const Fd& descriptor, std::uint64_t token) {
  epoll_event event{.events = EPOLLIN, .data = {.u64 = token}};
  ::epoll_ctl(epoll_.get(), EPOLL_CTL_ADD, descriptor.get(), &event);
}

void EventLoop::unwatch(const Fd& descriptor) {
  ::epoll_ctl(epoll_.get(), EPOLL_CTL_DEL, descriptor.get(), nullptr);
}

// The timeout for epoll_wait(); -1: none. It is 0 if tasks are queued, as their wake-up may have been consumed already.
int EventLoop::patience_ms() {
  if (const std::lock_guard lock(mutex_); !tasks_.empty()) return 0;
  auto until = deadline_;
  if (!later_.empty()) until = std::min(later_.front().due, until.value_or(end_of_time));
  if (!until) return -1;
  const auto now = loop_time();
  const auto left = std::clamp<Instant>(*until, now, now + std::chrono::hours(1)) - now;
  return static_cast<int>(std::chrono::ceil<std::chrono::milliseconds>(left).count());
}

void EventLoop::look(int wait_ms) {
  std::array<epoll_event, 64> ready;
  const int count = ::epoll_wait(epoll_.get(), ready.data(), ready.size(), wait_ms);
  for (const auto& event : std::span(ready).first(static_cast<std::size_t>(std::max(0, count)))) {
    if (eventfd_t woken = 0; event.data.u64 == 0) {
      ::eventfd_read(wake_.get(), &woken);
    } else if (!stopping_) {
      on_ready_(event.data.u64);
    }
  }
}

std::vector<EventLoop::Task> EventLoop::take_batch() {
  const std::lock_guard lock(mutex_);
  for (; !later_.empty() && later_.front().due <= loop_time(); later_.pop_front())
    tasks_.push_back(std::move(later_.front().task));
  return std::exchange(tasks_, {});
}

void EventLoop::run() {
  while (!stopping_) {
    look(patience_ms());
    auto batch = take_batch();
    for (auto& task : batch) {
      if (on_ready_ && &task != &batch.front()) look(0);
      if (stopping_) return;
      std::exchange(task, {})();
    }
    // Do not tick before the first task has run: the loop's owner may still be under construction.
    if (tick_ && !stopping_ && (deadline_ || !batch.empty())) deadline_ = tick_(loop_time());
  }
}

}  // namespace hansa
