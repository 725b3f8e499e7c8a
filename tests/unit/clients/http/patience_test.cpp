#include "src/clients/command/http/patience.hpp"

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

// The site refuses for 40 s, and then answers as `later` says.
Result<Reply> submit_to_restored_site(bool is_in_doubt, const Result<Reply>& later) {
  std::chrono::steady_clock::time_point now;
  return ask_until_original_is_dead(
      [&] { return now.time_since_epoch() < seconds(40) ? Result<Reply>(overloaded("a restored copy")) : later; },
      [&] { return is_in_doubt; }, {.now = [&] { return now; }, .pass = [&] { now += seconds(1); }});
}

TEST(Patience, ASubmissionWaitsOnlyForARestoredSiteAndKeepsTheReasonIfThatStops) {
  EXPECT_TRUE(submit_to_restored_site(true, Reply{}).ok());
  EXPECT_FALSE(submit_to_restored_site(false, Reply{}).ok());
  EXPECT_EQ(submit_to_restored_site(true, unreachable("no daemon answers")).error().text, "a restored copy");
}

TEST(Patience, ARefusalIsAnAnswer) {
  Away daemon{.back_at = seconds(40)};
  EXPECT_FALSE(daemon.ask(refusal("no")).ok());
  EXPECT_EQ(daemon.now, daemon.start);
}

}  // namespace
}  // namespace hansa::client
