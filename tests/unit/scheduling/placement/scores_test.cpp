// Whom each score prefers, as tables of two.
#include <gtest/gtest.h>

#include "src/scheduling/placement/registry.hpp"

namespace hansa {
namespace {

using std::chrono::hours;
using std::chrono::milliseconds;
using std::chrono::minutes;

struct Case {
  const char* why;
  Option better;
  Option worse;
  Prefer prefer = Prefer::fastest;
};

void expect_order(std::string_view name, const std::vector<Case>& cases) {
  const auto* score = *find_score(name);
  for (auto [why, better, worse, prefer] : cases) {
    better.site = {"z-better"};  // so that a tie would be decided the other way
    worse.site = {"a-worse"};
    JobRequest request;
    request.resources.time_limit = hours(2);
    request.wishes.prefer = prefer;
    request.wishes.names_fastest = prefer == Prefer::fastest;
    const std::vector<Option> options{worse, better};
    EXPECT_EQ(rank(*score, request, options).front().option, 1u) << name << ": " << why;
  }
}

TEST(Balanced, LooksAtTheExpectedEnd) {
  expect_order(
      "balanced",
      {{"an earlier start", {.start = minutes(1)}, {.start = minutes(9)}},
       {"transfer counts as waiting", {.start = minutes(2)}, {.start = minutes(1), .transfer = minutes(2)}},
       {"a faster pool is worth waiting for", {.start = minutes(20), .speed = 2}, {.start = minutes(0)}},
       {"not for longer than it saves", {.start = minutes(0)}, {.start = minutes(40), .speed = 2}},
       {"peak speed promises nothing", {.start = minutes(0), .tflops = 312}, {.start = minutes(1), .tflops = 50'000}}});
}

TEST(Balanced, WithTheWishFastestMindsPriceAndTheUsersListMildly) {
  expect_order("balanced",
               {{"the cheaper of equals", {.price_per_hour = 10}, {.price_per_hour = 20}},
                {"but time is worth more", {.price_per_hour = 60}, {.start = minutes(2), .price_per_hour = 10}},
                {"the model named first", {.preference = 0}, {.preference = 1}},
                {"unless it takes minutes longer", {.preference = 1}, {.start = minutes(2), .preference = 0}}});
}

TEST(Balanced, RespectsWhatTheUserPrefers) {
  expect_order(
      "balanced",
      {{"cheapest waits for the cheaper",
        {.start = hours(1), .price_per_hour = 10},
        {.price_per_hour = 60},
        Prefer::cheapest},
       {"fastest does not", {.price_per_hour = 60}, {.start = hours(1), .price_per_hour = 10}, Prefer::fastest},
       {"local stays at home", {.is_self = true, .start = minutes(50)}, {.start = minutes(0)}, Prefer::local},
       {"local leaves for more than an hour",
        {.rtt = milliseconds(5)},
        {.is_self = true, .start = minutes(70)},
        Prefer::local},
       {"local goes near", {.rtt = milliseconds(2)}, {.rtt = milliseconds(90)}, Prefer::local}});
}

TEST(Fastest, DoesNotMindThePrice) {
  expect_order("fastest",
               {{"a second sooner at any price", {.price_per_hour = 1000}, {.start = std::chrono::seconds(1)}},
                {"the cheaper of equals", {.price_per_hour = 10}, {.price_per_hour = 11}}});
}

TEST(Cheapest, MindsThePriceFirst) {
  expect_order("cheapest",
               {{"cheaper though hours later", {.start = hours(5), .price_per_hour = 5}, {.price_per_hour = 6}},
                {"the sooner of equals", {.price_per_hour = 5}, {.start = minutes(1), .price_per_hour = 5}},
                {"a slow pool costs longer", {.speed = 2, .price_per_hour = 8}, {.price_per_hour = 6}}});
}

TEST(EveryScore, TakesTheCheapestForAJobThatPrefersIt) {
  for (const auto* score : scores()) {
    expect_order(score->name(), {{"a cent outweighs a week",
                                  {.start = hours(168), .price_per_hour = 9.99},
                                  {.tflops = 990, .price_per_hour = 10},
                                  Prefer::cheapest},
                                 {"equal costs go by the end",
                                  {.start = minutes(10), .speed = 2, .price_per_hour = 20},
                                  {.price_per_hour = 10},
                                  Prefer::cheapest},
                                 {"a site that is minutes late stays the cheapest",
                                  {.price_per_hour = 9, .expected_delay = minutes(30)},
                                  {.price_per_hour = 10},
                                  Prefer::cheapest},
                                 {"one that is later than the job is long does not",
                                  {.price_per_hour = 10},
                                  {.price_per_hour = 1, .expected_delay = hours(3)},
                                  Prefer::cheapest},
                                 {"an end in time comes first",
                                  {.price_per_hour = 10, .time_left = hours(3)},
                                  {.start = hours(1), .price_per_hour = 1, .time_left = hours(3)},
                                  Prefer::cheapest}});
  }
}

TEST(Registry, NamesWhatThereIsWhenAskedForAnythingElse) {
  const auto none = find_score("best");
  ASSERT_FALSE(none.ok());
  EXPECT_NE(none.error().text.find("balanced, fastest, cheapest"), std::string::npos);
  EXPECT_EQ(scores().front()->name(), default_score);
}

}  // namespace
}  // namespace hansa
