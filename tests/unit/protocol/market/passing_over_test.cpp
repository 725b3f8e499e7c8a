#include "protocol/market/passing_over.hpp"

#include <gtest/gtest.h>

namespace hansa {
namespace {

Instant at_second(std::int64_t s) {
  return Instant{std::chrono::seconds(s)};
}

const SiteName taihu{"taihu"};
const JobId passed_over{.number = 1};
const JobId other_job{.number = 2};

TEST(PassingOver, TheJobAvoidsTheHostAtOnceAndLongerEachTime) {
  PassingOver passing(MarketOptions{});
  passing.failed(at_second(0), passed_over, taihu);
  EXPECT_TRUE(passing.passes_over(at_second(1), taihu, passed_over));
  EXPECT_FALSE(passing.passes_over(at_second(1), taihu, other_job));
  EXPECT_FALSE(passing.passes_over(at_second(2), taihu, passed_over));
  passing.failed(at_second(2), passed_over, taihu);
  EXPECT_TRUE(passing.passes_over(at_second(5), taihu, passed_over));
  EXPECT_FALSE(passing.passes_over(at_second(6), taihu, passed_over));
  passing.forget(passed_over);
  passing.failed(at_second(7), passed_over, taihu);
  EXPECT_FALSE(passing.passes_over(at_second(9), taihu, passed_over));
}

TEST(PassingOver, EveryoneAvoidsAHostThatFailsInARow) {
  PassingOver passing(MarketOptions{});
  for (std::uint64_t i = 1; i <= 2; ++i) passing.failed(at_second(0), {.number = i}, taihu);
  EXPECT_FALSE(passing.passes_over(at_second(0), taihu));
  passing.failed(at_second(0), {.number = 3}, taihu);
  EXPECT_TRUE(passing.passes_over(at_second(1), taihu));
  passing.failed(at_second(2), {.number = 4}, taihu);
  EXPECT_TRUE(passing.passes_over(at_second(5), taihu)) << "twice as long";
  passing.succeeded(taihu);
  EXPECT_FALSE(passing.passes_over(at_second(5), taihu));
}

TEST(PassingOver, AHostThatRefusesManyAwardsAtOnceIsAvoidedOnlyBriefly) {
  PassingOver passing(MarketOptions{});
  for (std::uint64_t i = 1; i <= 20; ++i) passing.failed(at_second(0), {.number = i}, taihu);
  EXPECT_TRUE(passing.passes_over(at_second(1), taihu));
  EXPECT_FALSE(passing.passes_over(at_second(2), taihu));
}

TEST(PassingOver, ASiteThatAskedToWaitIsLeftAloneUntilThenWhateverSucceeds) {
  PassingOver passing(MarketOptions{});
  const SiteName busy{"busy"};
  const Instant start{std::chrono::seconds(100)};
  passing.asked_to_wait(start + std::chrono::seconds(3), busy);
  passing.asked_to_wait(start + std::chrono::seconds(1), busy);
  passing.succeeded(busy);
  EXPECT_TRUE(passing.waits(start + std::chrono::seconds(2), busy));
  EXPECT_FALSE(passing.waits(start + std::chrono::seconds(3), busy));
  EXPECT_FALSE(passing.waits(start, SiteName{"other"}));
}

TEST(PassingOver, TimeGrowsUpToABound) {
  PassingOver passing(MarketOptions{});
  for (int i = 0; i < 100; ++i) passing.failed(at_second(0), passed_over, taihu);
  EXPECT_TRUE(passing.passes_over(at_second(599), taihu, passed_over));
  EXPECT_FALSE(passing.passes_over(at_second(600), taihu, passed_over));
}

}  // namespace
}  // namespace hansa
