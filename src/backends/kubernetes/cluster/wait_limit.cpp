#include "src/backends/kubernetes/cluster/wait_limit.hpp"

#include <sys/eventfd.h>

#include <algorithm>

namespace hansa::kubernetes {

StopFlag::StopFlag() : event_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {}

void StopFlag::raise() {
  is_raised_ = true;
  ::eventfd_write(event_.get(), 1);
}

Status WaitLimit::check() const {
  if (std::ranges::any_of(stops, &StopFlag::is_raised)) return unreachable("the daemon is stopping");
  return SteadyClock::now() < deadline ? success() : unreachable("no answer in time");
}

Status WaitLimit::wait_for(std::span<pollfd> watched) const {
  std::vector<pollfd> all(watched.begin(), watched.end());
  for (const auto* stop : stops) all.push_back({.fd = stop->fd(), .events = POLLIN, .revents = 0});
  while (true) {
    if (auto open = check(); !open) return open;
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - SteadyClock::now()).count();
    if (::poll(all.data(), all.size(), static_cast<int>(std::clamp<std::int64_t>(left, 0, 60'000))) <= 0) continue;
    std::copy_n(all.begin(), watched.size(), watched.begin());
    if (std::ranges::any_of(watched, [](const pollfd& each) { return each.revents != 0; })) return success();
  }
}

Status WaitLimit::wait_for(int fd, short events) const {
  pollfd one{.fd = fd, .events = events, .revents = 0};
  return wait_for({&one, 1});
}

bool WaitLimit::sleep_until(SteadyClock::time_point end) const {
  (void)WaitLimit{std::min(end, deadline), stops}.wait_for({});
  return check().ok();
}

WaitLimit WaitLimit::at_most(SteadyClock::duration time) const {
  return {std::min(deadline, SteadyClock::now() + time), stops};
}

}  // namespace hansa::kubernetes
