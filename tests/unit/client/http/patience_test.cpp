#include "src/client/http/patience.hpp"

#include <gtest/gtest.h>

namespace hansa::client {
namespace {

using std::chrono::seconds;

// A daemon that is away until a moment; time passes only when it is waited for.
struct Away {
  seconds back_at;
  std::chrono::steady_clock::time_point now = {};
  const std::chrono::steady_clock::time_point start = now;

  Result<Reply> ask(const Error& meanwhile) {
    return ask_until_reached(
        [&]() -> Result<Reply> { return now - start < back_at ? Result<Reply>(meanwhile) : Reply{}; },
        {.now = [this] { return now; }, .pass = [this] { now += seconds(1); }});
  }
};

TEST(Patience, ADaemonThatStartsAgainIsWaitedFor) {
  Away daemon{.back_at = seconds(40)};
  testing::internal::CaptureStderr();
  EXPECT_TRUE(daemon.ask(unreachable("no daemon answers")).ok());
  EXPECT_EQ(testing::internal::GetCapturedStderr(), "hansa: retrying for up to 60 s: no daemon answers\n");
  EXPECT_EQ(daemon.now - daemon.start, seconds(40));
}

TEST(Patience, AfterAMinuteItIsOver) {
  Away daemon{.back_at = seconds(1'000)};
  const auto reply = daemon.ask(unreachable("no daemon answers"));
  ASSERT_FALSE(reply.ok());
  EXPECT_EQ(reply.error().kind, ErrorKind::unreachable);
  EXPECT_EQ(daemon.now - daemon.start, seconds(60));
}

TEST(Patience, ARefusalIsAnAnswer) {
  Away daemon{.back_at = seconds(40)};
  EXPECT_FALSE(daemon.ask(refusal("no")).ok());
  EXPECT_EQ(daemon.now, daemon.start);
}

}  // namespace
}  // namespace hansa::client
