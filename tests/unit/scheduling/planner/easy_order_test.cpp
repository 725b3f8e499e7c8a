#include <gtest/gtest.h>

#include "hansa/types/rng.hpp"
#include "tests/unit/scheduling/planner/helpers.hpp"

namespace hansa::planner_test {
namespace {

// Its one node is taken for an hour.
class ShortFirst : public testing::Test {
 protected:
  ShortFirst() {
    planner.put(ready(1, {.gpus = 8}));
    planner.starts(at(0));
  }
  static QueueEntry of(const char* user, std::uint64_t number, Duration limit) {
    auto entry = ready(number, {.gpus = 8, .limit = limit}, at(static_cast<int>(number)));
    entry.request.edit().user = user;
    return entry;
  }
  Numbers next() {
    planner.remove(run(1));
    return numbers(planner.starts(at(3'600)));
  }
  void teach(const char* user) {
    for (int i = 0; i < 3; ++i) planner.learn_run_time(*of(user, 9, hours(1)).request, minutes(6));
  }

  EasyPlanner planner{{gpu_pool(1)}, {.short_first = true}};
};

TEST_F(ShortFirst, AShortRunPassesALongOneAndIsPromisedThat) {
  planner.put(of("ana", 2, hours(5)));
  EXPECT_EQ(planner.estimate(*of("bo", 3, minutes(5)).request, at(3))->start, at(3'600));
  planner.put(of("bo", 3, minutes(5)));
  EXPECT_EQ(next(), Numbers{3});
}

TEST_F(ShortFirst, NobodyPassesWhoWouldDelayAnotherBeyondTheBound) {
  planner.put(of("ana", 2, hours(40)));
  planner.put(of("bo", 3, hours(2)));
  planner.starts(at(3));
  EXPECT_TRUE(planner.facts_of(run(2)).is_protected);
  EXPECT_EQ(next(), Numbers{2});
}

TEST_F(ShortFirst, WhoOverstatesLimitsIsExpectedToRunAsBefore) {
  teach("bo");
  planner.put(of("ana", 2, hours(1)));
  planner.put(of("bo", 3, hours(2)));
  EXPECT_NEAR(hansa::seconds(planner.facts_of(run(3)).expected_run), 720, 60);
  EXPECT_EQ(next(), Numbers{3});
}

TEST_F(ShortFirst, EqualJobsOfAUserKeepTheirOrderWhateverIsLearned) {
  planner.put(of("bo", 2, hours(1)));
  teach("bo");
  planner.put(of("bo", 3, hours(1)));
  EXPECT_EQ(next(), Numbers{2});
}

TEST_F(ShortFirst, ARunThatWaitedElsewhereKeepsItsPlace) {
  planner.put(of("ana", 2, minutes(10)));
  auto moved = of("bo", 3, minutes(10));
  moved.waited = minutes(1);
  planner.put(moved);
  EXPECT_EQ(next(), Numbers{3});
}

TEST_F(ShortFirst, ABriefRunPassesOneThatHasWaitedLongButTheNextBriefOneIsPastTheirShare) {
  planner.put(of("ana", 2, minutes(10)));
  planner.put(of("bo", 3'000, minutes(4)));
  planner.put(of("cy", 3'001, minutes(4)));
  EXPECT_EQ(next(), Numbers{3'000});
  planner.remove(run(3'000));
  EXPECT_EQ(numbers(planner.starts(at(3'840))), Numbers{2});
}

TEST_F(ShortFirst, ABriefRunDoesNotPassOneThatIsAtItsBound) {
  planner.put(of("ana", 2, hours(40)));
  planner.put(of("bo", 3, hours(2)));
  planner.starts(at(3));
  planner.put(of("cy", 4, minutes(1)));
  EXPECT_EQ(next(), Numbers{2});
}

TEST_F(ShortFirst, ABidSaysThatARunCannotPassOneThatItWouldMakeLate) {
  planner.put(of("ana", 2, hours(40)));
  const auto entry = of("bo", 3, hours(2));
  const auto bid = planner.estimate(*entry.request, at(3))->start;
  planner.put(entry);
  planner.starts(at(3));
  EXPECT_EQ(bid, at(3'600) + hours(40));
  EXPECT_EQ(planner.expected_start(run(3), at(3)), bid);
}

// One accelerator is left for the line, from ten minutes on.
class Shares : public testing::Test {
 protected:
  Shares() {
    planner.put(ready(1, {.gpus = 7, .limit = hours(100)}));
    planner.put(ready(2, {.gpus = 1, .limit = minutes(10)}));
    planner.starts(at(0));
  }
  QueueEntry put(std::uint64_t number, std::uint32_t load_percent, Duration limit = minutes(20), int second = 0) {
    auto entry = ready(number, {.gpus = 1, .limit = limit}, at(second));
    entry.request.edit().user = "user" + std::string(number, 'x');
    entry.load_percent = load_percent;
    planner.put(entry);
    planner.starts(at(second));
    return entry;
  }
  Numbers next(std::uint64_t ended = 2, int second = 600) {
    planner.remove(run(ended));
    return numbers(planner.starts(at(second)));
  }

  EasyPlanner planner{{gpu_pool(1)}, {.short_first = true}};
};

TEST_F(Shares, ARunOfASiteThatAsksForLittlePassesTheBurstOfAnotherAndIsOfferedThat) {
  const auto request = put(3, 500).request;
  EXPECT_EQ(planner.estimate(*request, at(0), {}, 500)->start, at(1'800));
  EXPECT_EQ(planner.estimate(*request, at(0), {}, 150)->start, at(600));
  put(4, 150);
  EXPECT_TRUE(planner.facts_of(run(4)).within_share);
  EXPECT_FALSE(planner.facts_of(run(4)).is_protected);
  EXPECT_EQ(next(), Numbers{4});
}

TEST_F(Shares, NeitherALongRunPassesNorOneWhoseSiteSaysNothing) {
  put(3, 500);
  put(4, 0);
  put(5, 50, hours(2));
  EXPECT_EQ(next(), Numbers{3});
}

TEST_F(Shares, ARunThatStartsSoonAnywayIsNotPassedByALaterOneOfItsKind) {
  put(3, 110, minutes(20), 300);
  put(4, 120, minutes(20), 301);
  EXPECT_EQ(next(), Numbers{3});
}

TEST_F(Shares, NoStreamOfRunsWithinTheirShareDelaysAnotherBeyondItsBound) {
  for (std::uint64_t number = 3; number < 12; ++number) put(number, 500, minutes(number + 10));  // promises count now
  std::uint64_t running = 2, number = 12;
  int second = 600;
  for (; second <= 600 * 3 / 2 + 3'600 && running != 3; second += 1'200) {
    put(number++, 100, minutes(20), second - 500);
    running = next(running, second).at(0);
  }
  EXPECT_GT(number, 13u) << "it was passed at first";
  EXPECT_EQ(running, 3u);
}

TEST(ShortFirstOrder, ALongRunJoinsTheNodeOfOtherLongRunsSoThatAGangGetsTheOtherSoon) {
  for (const bool short_first : {true, false}) {
    EasyPlanner planner({gpu_pool(2)}, {.short_first = short_first});
    planner.put(ready(1, {.gpus = 6, .limit = hours(1)}));
    planner.put(ready(2, {.gpus = 4, .limit = hours(48)}));
    planner.starts(at(0));
    planner.put(ready(3, {.gpus = 1, .limit = hours(40)}));
    planner.starts(at(0));
    planner.remove(run(1));
    planner.put(ready(4, {.gpus = 8}, at(3'600)));
    EXPECT_EQ(planner.starts(at(3'600)).size(), short_first ? 1u : 0u) << "first-come order packs the fullest node";
  }
}

TEST(ShortFirstOrder, AGangIsNotStarvedByAnyStreamOfShortRuns) {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    Rng rng(seed);
    EasyPlanner planner({gpu_pool(2)}, {.short_first = true});
    std::vector<int> lengths{120, 3'000};
    std::multimap<int, RunKey> ends{{120, run(0)}};
    planner.put(ready(0, {.gpus = 8, .limit = minutes(120)}));
    planner.starts(at(0));
    planner.put(ready(1, {.nodes = 2, .gpus = 8, .limit = minutes(3'000)}));
    for (int minute = 1; minute <= 120 * 3 / 2 + 60; ++minute) {
      const auto now = at(60L * minute);
      while (const auto ended = ends.extract(minute)) planner.remove(ended.mapped());
      if (minute % 5 == 0) {
        lengths.push_back(1 + static_cast<int>(rng.below(20 * seed)));
        planner.put(ready(lengths.size() - 1, {.gpus = 1u << rng.below(4), .limit = minutes(lengths.back())}, now));
      }
      for (const auto number : numbers(planner.starts(now))) ends.emplace(minute + lengths[number], run(number));
    }
    EXPECT_GT(ends.rbegin()->first, 3'000) << "seed " << seed;
  }
}

TEST(ShortFirstOrder, ALongSmallRunDoesNotTakeTheNodeThatTheSecondGangWaitsFor) {
  EasyPlanner planner({gpu_pool(3)}, {.short_first = true});
  planner.put(ready(1, {.nodes = 2, .gpus = 8}));
  planner.starts(at(0));
  planner.put(ready(2, {.nodes = 2, .gpus = 8, .limit = minutes(10)}));
  planner.put(ready(3, {.nodes = 3, .gpus = 8, .limit = minutes(10)}));
  planner.put(ready(4, {.gpus = 1, .limit = hours(48)}));
  planner.put(ready(5, {.gpus = 1, .limit = hours(2)}));
  EXPECT_EQ(numbers(planner.starts(at(0))), Numbers{5});
}

TEST(ShortFirstOrder, AGangCountsOnAnExpectedEndUntilThatHasPassed) {
  EasyPlanner planner({gpu_pool(2)}, {.short_first = true});
  const auto overstated = ready(1, {.gpus = 8, .limit = hours(10)});
  for (int i = 0; i < 3; ++i) planner.learn_run_time(*overstated.request, hours(1));
  planner.put(overstated);
  planner.starts(at(0));
  planner.put(ready(2, {.nodes = 2, .gpus = 8}));
  planner.put(ready(3, {.gpus = 1, .limit = hours(8)}));
  EXPECT_EQ(numbers(planner.starts(at(0))), Numbers{});
  ASSERT_LT(planner.deadline().value_or(end_of_time), at(4'000));
  EXPECT_EQ(numbers(planner.starts(at(4'000))), Numbers{3});
}

TEST(ShortFirstOrder, EveryRunStartsHoweverWrongTheLearnedRunTimesAre) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    Rng rng(seed);
    const auto up_to = [&](std::uint64_t most) { return static_cast<std::uint32_t>(1 + rng.below(most)); };
    EasyPlanner planner({gpu_pool(4)}, {.short_first = true});
    std::vector<QueueEntry> entries;
    std::multimap<Instant, RunKey> ends;
    for (auto now = at(0); entries.size() < 100 || !ends.empty(); now += minutes(1)) {
      while (const auto ended = ends.extract(now)) planner.remove(ended.mapped());
      if (entries.size() < 100) {
        entries.push_back(
            ready(entries.size(), {.nodes = up_to(4), .gpus = up_to(8), .limit = minutes(up_to(60))}, now));
        planner.put(entries.back());
      }
      for (const auto number : numbers(planner.starts(now))) {
        const auto& request = *entries[number].request;
        const minutes length(up_to(static_cast<std::uint64_t>(request.resources.time_limit / minutes(1))));
        planner.learn_run_time(request, length);
        ends.emplace(now + length, run(number));
      }
    }
    EXPECT_EQ(planner.queue_length(), 0u) << "seed " << seed;
  }
}

}  // namespace
}  // namespace hansa::planner_test
