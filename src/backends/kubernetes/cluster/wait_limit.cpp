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

int WaitLimit::poll_ms() const {
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - SteadyClock::now()).count();
  return static_cast<int>(std::clamp<std::int64_t>(left, 0, 60'000));
}

bool WaitLimit::sleep_until(SteadyClock::time_point end) const {
  std::vector<pollfd> all;
  for (const auto* stop : stops) all.push_back({.fd = stop->fd(), .events = POLLIN, .revents = 0});
  for (const WaitLimit pause{std::min(end, deadline), stops}; pause.check();)
    ::poll(all.data(), all.size(), pause.poll_ms());
  return check().ok();
}

WaitLimit WaitLimit::at_most(SteadyClock::duration time) const {
  return {std::min(deadline, SteadyClock::now() + time), stops};
}

}  // namespace hansa::kubernetes
