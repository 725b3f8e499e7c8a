#include "src/backends/process/scope_queue.hpp"

#include <poll.h>

#include <utility>

#include "src/node/run/process_handle.hpp"

namespace hansa {

ScopeQueue::ScopeQueue(std::string manager) : manager_(std::move(manager)) {
  thread_.start([](std::uint64_t) {});
}

void ScopeQueue::add(ScopeOrder order, Fd notify) {
  thread_.post([this, order = std::move(order), notify = std::make_shared<Fd>(std::move(notify))] {
    attempt(order, notify, 1);
  });
}

// Checks the descriptor and not the pid, which may belong to another process by now.
static bool wrapper_is_gone(const Fd& notify) {
  pollfd look{.fd = notify.get(), .events = 0};
  return ::poll(&look, 1, 0) > 0;
}

void ScopeQueue::attempt(const ScopeOrder& order, const std::shared_ptr<Fd>& notify, int number) {
  constexpr int attempts_max = 10;  // about a second apart
  if (wrapper_is_gone(*notify)) return;
  const auto entered = enter_new_scope(manager_, order);
  if (entered) return release_wrapper(*notify, "");
  if (number < attempts_max)
    return thread_.post_later([this, order, notify, number] { attempt(order, notify, number + 1); });
  release_wrapper(*notify, entered.error().text);
}

}  // namespace hansa
