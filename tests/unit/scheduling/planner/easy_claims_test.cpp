#include <gtest/gtest.h>

#include "hansa/types/rng.hpp"
#include "tests/unit/scheduling/planner/helpers.hpp"

namespace hansa::planner_test {
namespace {

struct EasyClaims : testing::Test {
  EasyPlanner planner{{gpu_pool(2)}, {.short_first = true}};

  void occupy(std::uint64_t number, std::uint32_t node, std::uint32_t count, Duration limit = hours(24)) {
    planner.occupy(run(number), ask({.gpus = count, .limit = limit}), {"a100", {count, 1}, {{.node = node}}}, at(0));
  }
  void lend(std::uint64_t number, std::uint32_t node, std::uint32_t count, Instant saved = at(0),
            Instant from = at(0)) {
    occupy(number, node, count);
    planner.put_loan(run(number), {from, minutes(2), hours(1), saved, at(0) + hours(24)});
  }
  void wait(std::uint64_t number, const Ask& wanted, Tenure tenure = Tenure::owner) {
    auto entry = ready(number, wanted, at(100));
    entry.tenure = tenure;
    planner.put(entry);
  }
  Numbers notices(Instant now = at(100)) {
    EXPECT_EQ(numbers(planner.starts(now)), Numbers{});
    Numbers told;
    for (const auto& key : planner.take_notices()) told.push_back(key.job.number);
    std::ranges::sort(told);
    return told;
  }
  Numbers after_end_of(std::uint64_t number, Instant now = at(150)) {
    planner.remove(run(number));
    planner.end_loan(run(number));
    return numbers(planner.starts(now));
  }
};

TEST_F(EasyClaims, TheFewestRunsLeaveAndOfThoseTheOneWithTheFreshestCheckpoint) {
  for (std::uint64_t small = 1; small <= 4; ++small) lend(small, 0, 2, at(99));
  lend(5, 1, 4, at(10));
  lend(6, 1, 4, at(50));
  wait(7, {.gpus = 4});
  EXPECT_EQ(notices(), Numbers{6});
  EXPECT_EQ(planner.expected_start(run(7), at(100)), at(220));
}

TEST_F(EasyClaims, NobodyLeavesForAJobThatWouldNotFitOrThatIsLentItself) {
  lend(1, 0, 8);
  lend(2, 1, 7);
  occupy(3, 1, 1);
  wait(4, {.nodes = 2, .gpus = 8});
  wait(5, {.gpus = 1}, Tenure::lent);
  EXPECT_EQ(notices(), Numbers{});
}

TEST_F(EasyClaims, AnOwnerTakesWhatIsHeldForABorrowerThatStagesAndNobodyLeaves) {
  lend(1, 0, 8);
  auto staging = ready(2, {.gpus = 8}, at(99));
  staging.ready = false;
  staging.tenure = Tenure::lent;
  ASSERT_TRUE(planner.hold(bid(1), staging.request, at(99), at(101)));
  planner.hold_becomes(bid(1), staging, at(99), at(101));
  wait(3, {.gpus = 8});
  EXPECT_EQ(numbers(planner.starts(at(100))), Numbers{3});
  EXPECT_EQ(notices(), Numbers{});
}

TEST_F(EasyClaims, AfterARestartNobodyTakesWhatTheFirstVictimHasFreed) {
  occupy(1, 0, 8);
  occupy(2, 1, 4);
  planner.put_loan(run(2), {at(0), minutes(2), hours(1), at(0), at(150), true});
  wait(3, {.gpus = 4}, Tenure::lent);
  wait(4, {.gpus = 8});
  EXPECT_EQ(notices(), Numbers{});
  EXPECT_EQ(after_end_of(2), Numbers{4});
}

TEST_F(EasyClaims, ASecondJobCountsTheRunThatIsLeavingAlready) {
  lend(1, 0, 8);
  lend(2, 1, 8);
  wait(3, {.gpus = 4});
  EXPECT_EQ(notices(), Numbers{1});
  wait(4, {.gpus = 4});
  EXPECT_EQ(notices(at(110)), Numbers{});
  EXPECT_EQ(after_end_of(1), (Numbers{3, 4}));
}

TEST_F(EasyClaims, WhatTheFirstVictimFreesIsHeldUntilTheLastHasLeft) {
  lend(1, 0, 8);
  lend(2, 1, 8);
  wait(3, {.gpus = 1, .limit = hours(2)}, Tenure::guest);
  wait(4, {.nodes = 2, .gpus = 8, .limit = hours(9)});
  EXPECT_EQ(notices(), (Numbers{1, 2}));
  EXPECT_EQ(after_end_of(1), Numbers{});
  EXPECT_FALSE(planner.hold(bid(1), ask({.gpus = 1}), at(150), at(160)));
  EXPECT_EQ(after_end_of(2), Numbers{4});
}

TEST_F(EasyClaims, NoticesWaitForTheLastLeastRunAndAreNotGivenForAJobThatHasGone) {
  lend(1, 0, 8);
  lend(2, 1, 8, at(0), at(500));
  wait(3, {.nodes = 2, .gpus = 8});
  EXPECT_EQ(notices(), Numbers{});
  EXPECT_EQ(planner.deadline(), at(500));
  planner.remove(run(3));
  EXPECT_EQ(notices(at(500)), Numbers{});
}

TEST_F(EasyClaims, AGuestThatWouldSoonStartStopsNobodyButAnOwnerDoes) {
  lend(1, 0, 8);
  occupy(2, 1, 8, minutes(10));
  wait(3, {.gpus = 8}, Tenure::guest);
  EXPECT_EQ(notices(), Numbers{});
  wait(3, {.gpus = 8});
  EXPECT_EQ(notices(), Numbers{1});
}

TEST_F(EasyClaims, NobodyLeavesForAJobThatWouldRunIntoMaintenance) {
  lend(1, 0, 8);
  lend(2, 1, 8);
  planner.set_closed({{at(10), at(20)}, {at(3'750), at(9'000)}});
  wait(3, {.gpus = 8});
  EXPECT_EQ(notices(), Numbers{});
}

TEST_F(EasyClaims, ARunLeavesWhenOnlyTheQuotaIsInTheWay) {
  planner.set_limits("a100", {{.most = {{8, 100, 0}, 10}}});
  lend(1, 0, 8);
  wait(2, {.gpus = 8});
  EXPECT_EQ(notices(), Numbers{1});
  EXPECT_EQ(after_end_of(1), Numbers{2});
}

TEST_F(EasyClaims, AJobOfTheBatchSystemGetsTheNodeThatItNamesOnceAndKeepsIt) {
  lend(1, 0, 8);
  lend(2, 1, 8);
  wait(3, {.gpus = 1, .limit = hours(2)}, Tenure::guest);
  planner.set_owners_waiting({{run(99), "a100", gpus(1, 8), {1}}});
  EXPECT_EQ(notices(), Numbers{2});
  EXPECT_EQ(after_end_of(2), Numbers{});
  EXPECT_EQ(notices(at(900)), Numbers{});
  planner.set_owners_waiting({});
  EXPECT_EQ(numbers(planner.starts(at(901))), Numbers{3});
}

// Runs of all tenures come and go, and victims leave at any moment of their notice.
TEST(EasyClaimsAtRandom, EachNoticeServesAJobThatStartsWithinIt) {
  constexpr Duration notice = minutes(2), least_run = minutes(5), step = seconds(30);
  std::size_t given = 0;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    Rng rng(seed);
    const auto up_to = [&](std::uint64_t most) { return static_cast<std::uint32_t>(1 + rng.below(most)); };
    EasyPlanner planner({gpu_pool(4)}, {.short_first = seed % 2 == 0});
    std::map<RunKey, QueueEntry> waiting;
    std::map<RunKey, Instant> ends, lent_since, due;
    for (auto now = at(0); now < at(20'000); now += step) {
      std::erase_if(ends, [&](const auto& each) {
        if (each.second > now) return false;
        planner.remove(each.first);
        planner.end_loan(each.first);
        return true;
      });
      if (waiting.size() < 6 && rng.below(4) == 0) {
        const auto tenure = static_cast<Tenure>(rng.below(3));
        auto entry =
            ready(rng.next(), {up_to(up_to(3)), up_to(8), 1, minutes(up_to(tenure == Tenure::lent ? 300 : 30))}, now);
        entry.tenure = tenure;
        planner.put(waiting[entry.run] = entry);
      }
      for (const auto& start : planner.starts(now)) {
        const auto entry = waiting.extract(start.run).mapped();
        ends[start.run] = now + entry.request->resources.time_limit;
        due.erase(start.run);
        if (entry.tenure == Tenure::lent)
          planner.put_loan(start.run,
                           {now + least_run, notice, minutes(20), lent_since[start.run] = now, ends[start.run]});
      }
      for (const auto& [key, entry] : waiting) {
        if (planner.facts_of(key).reclaims) due.try_emplace(key, *planner.expected_start(key, now));
      }
      for (const auto& [key, by] : due) ASSERT_TRUE(now < by && by <= now + least_run + notice) << "seed " << seed;
      for (const auto& victim : planner.take_notices()) {
        ASSERT_GE(now, lent_since.at(victim) + least_run) << "seed " << seed;
        ASSERT_FALSE(due.empty()) << "seed " << seed;
        ends.at(victim) = now + step * up_to(4);
        ++given;
      }
    }
  }
  EXPECT_GT(given, 100u);
}

}  // namespace
}  // namespace hansa::planner_test
