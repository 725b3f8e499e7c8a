#include "src/base/os/event_loop.hpp"

#include <gtest/gtest.h>
#include <sys/eventfd.h>

#include <future>

namespace hansa {
namespace {

// Returns when the loop has run all that was posted before.
void drain(EventLoop& loop) {
  std::promise<void> done;
  loop.post([&] { done.set_value(); });
  done.get_future().wait();
  loop.stop();
}

TEST(EventLoop, LooksAtItsDescriptorsBetweenTwoTasks) {
  const Fd signal(::eventfd(0, EFD_CLOEXEC));
  std::string order;
  EventLoop loop("test");
  loop.watch(signal, 7);
  loop.post([&] {
    order += "first ";
    ::eventfd_write(signal.get(), 1);
  });
  loop.post([&] { order += "second"; });
  loop.start([&](std::uint64_t token) {
    order += std::to_string(token) + " ";
    loop.unwatch(signal);
  });
  drain(loop);
  EXPECT_EQ(order, "first 7 second");
}

TEST(EventLoop, RunsATaskThatWasPostedWithinABatch) {
  std::promise<void> done;
  EventLoop loop("test");
  loop.post([&] { loop.post([&] { done.set_value(); }); });
  loop.post([] {});
  loop.start([](std::uint64_t) {});
  EXPECT_EQ(done.get_future().wait_for(std::chrono::seconds(30)), std::future_status::ready);
}

TEST(EventLoop, DropsOffersWhenTooMuchWaitsButNoPosts) {
  std::size_t ran = 0;
  EventLoop loop("test");
  for (std::size_t i = 0; i < EventLoop::offered_max + 5; ++i) loop.offer([&] { ++ran; });
  loop.post([&] { ++ran; });
  loop.start({});
  drain(loop);
  EXPECT_EQ(ran, EventLoop::offered_max + 1);
}

TEST(EventLoop, TicksAfterATaskAndAgainAtTheTimeThatTheTickNamed) {
  std::promise<void> due;
  std::optional<Instant> named;
  EventLoop loop("test", [&](Instant now) -> std::optional<Instant> {
    if (!named) named = now + std::chrono::milliseconds(2);
    if (now < *named) return named;
    due.set_value();
    return std::nullopt;
  });
  loop.post([] {});
  EXPECT_EQ(due.get_future().wait_for(std::chrono::seconds(30)), std::future_status::ready);
}

TEST(EventLoop, KeepsNoTaskAfterItsStop) {
  EventLoop loop("test");
  loop.start({});
  loop.stop();
  const auto held = std::make_shared<int>();
  loop.post([held] {});
  EXPECT_EQ(held.use_count(), 1);
}

}  // namespace
}  // namespace hansa
