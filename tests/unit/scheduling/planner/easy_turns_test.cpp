// Fair shares in the line. Who has used how much is given here; tests/unit/protocol/controller/shares_test.cpp measures
// it.
#include <gtest/gtest.h>

#include "hansa/types/rng.hpp"
#include "src/scheduling/planner/batch_planner.hpp"
#include "tests/unit/scheduling/planner/helpers.hpp"

namespace hansa::planner_test {
namespace {

constexpr ShareId flood = 1, light = 2, middling = 3;

struct GivenUsage : ShareOrder {
  bool goes_before(ShareId first, ShareId second, Instant) const override {
    ++comparisons;
    return first != 0 && second != 0 && usage.at(first) < usage.at(second);
  }
  std::map<ShareId, double> usage{{flood, 100}, {light, 0}, {middling, 50}};
  mutable std::size_t comparisons = 0;
};

QueueEntry owned(ShareId owner, std::uint64_t number, Duration limit = hours(1), Instant queued = at(0)) {
  auto entry = ready(number, {.limit = limit}, queued);
  entry.request.edit().user = "user" + std::string(owner, 'x');
  entry.owner = owner;
  return entry;
}

// The first of 1,000 tasks has the one core for ten minutes.
class Turns : public testing::Test {
 protected:
  Turns() {
    planner.follow_shares(shares);
    for (std::uint64_t number = 1; number <= 1'000; ++number) planner.put(owned(flood, number, minutes(10)));
    planner.starts(at(0));
  }
  Numbers after(std::uint64_t ended, int second) {
    planner.remove(run(ended));
    return numbers(planner.starts(at(second)));
  }

  GivenUsage shares;
  EasyPlanner planner{{cpu_pool(1, 1)}, {.short_first = true}};
};

TEST_F(Turns, ALightUsersJobIsOfferedTheNextCoreAndGetsIt) {
  const auto entry = owned(light, 2'000, minutes(30), at(5));
  EXPECT_EQ(planner.estimate(*entry.request, at(5), {}, 0, light)->start, at(600));
  EXPECT_GT(planner.estimate(*entry.request, at(5), {}, 0, flood)->start, at(100'000));
  planner.put(entry);
  planner.starts(at(5));
  EXPECT_TRUE(planner.facts_of(run(2'000)).has_turn);
  EXPECT_TRUE(planner.facts_of(run(2)).gives_way);
  EXPECT_EQ(planner.expected_start(run(2'000), at(5)), at(600));
  EXPECT_EQ(after(1, 600), Numbers{2'000});
  EXPECT_EQ(after(2'000, 2'400), Numbers{2});
}

TEST_F(Turns, AmongThousandsOfOwnersEachEventComparesFewAndTheLightOneIsFound) {
  for (ShareId owner = 10; owner < 2'010; ++owner) {
    shares.usage[owner] = owner == 1'500 ? 0 : shares.usage[flood];
    planner.put(owned(owner, 2'000 + owner, minutes(30), at(5)));
  }
  for (int second = 5; second < 25; ++second) {
    planner.put(owned(flood, 5'000 + second, minutes(10), at(second)));
    shares.comparisons = 0;
    planner.starts(at(second));
    EXPECT_LT(shares.comparisons, 600U);
  }
  EXPECT_EQ(after(1, 600), Numbers{3'500});
}

TEST_F(Turns, OwnersWhoHaveUsedTheSameKeepTheirOrder) {
  shares.usage[light] = shares.usage[flood];
  planner.put(owned(light, 2'000, minutes(30), at(5)));
  EXPECT_EQ(after(1, 600), Numbers{2});
}

TEST_F(Turns, ALighterOwnerTakesTheTurnAndTheOtherGetsItBack) {
  planner.put(owned(middling, 2'000, minutes(15), at(5)));
  planner.starts(at(5));
  planner.put(owned(light, 2'001, minutes(15), at(6)));
  planner.starts(at(6));
  EXPECT_FALSE(planner.facts_of(run(2'000)).has_turn);
  EXPECT_EQ(after(1, 600), Numbers{2'001});
  EXPECT_EQ(after(2'001, 1'500), Numbers{2'000});
}

TEST_F(Turns, ARunThatIsNoLongerReadyLosesTheTurn) {
  auto entry = owned(light, 2'000, minutes(30), at(5));
  planner.put(entry);
  planner.starts(at(5));
  entry.ready = false;
  planner.put(entry);
  EXPECT_EQ(after(1, 600), Numbers{2});
  EXPECT_FALSE(planner.facts_of(run(2'000)).has_turn);
}

TEST_F(Turns, ALongRunWaitsUntilTheBoundsOfTheOthersHaveRoomForIt) {
  planner.put(owned(light, 2'000, hours(3), at(5)));
  std::uint64_t running = 1;
  int second = 0;
  while (running != 2'000) running = after(running, second += 600).at(0);
  EXPECT_GT(second, 3 * 3'600) << "the first tasks would have missed their bounds";
  EXPECT_LT(second, 6 * 3'600);
}

TEST(TurnsInLine, LongRunsOfALightUserPassShortOnesUnlessTheyAreMoreWork) {
  for (const std::uint64_t count : {2, 200}) {
    const GivenUsage shares;
    EasyPlanner planner({cpu_pool(1, 8)}, {.short_first = true});
    planner.follow_shares(shares);
    for (std::uint64_t number = 1; number <= 100; ++number) planner.put(owned(flood, number, minutes(10)));
    planner.starts(at(0));
    for (std::uint64_t i = 0; i < count; ++i) planner.put(owned(light, 2'000 + i, hours(2), at(5)));
    planner.starts(at(5));
    EXPECT_EQ(planner.facts_of(run(2'000)).has_turn, count == 2);
  }
}

TEST(TurnsInLine, EachCoreThatIsFreeAtOneInstantGoesByTurn) {
  GivenUsage shares;
  EasyPlanner planner({cpu_pool(1, 3)}, {.short_first = true});
  planner.follow_shares(shares);
  for (std::uint64_t number = 1; number <= 20; ++number) planner.put(owned(flood, number, minutes(10)));
  planner.starts(at(0));
  for (std::uint64_t number = 21; number <= 22; ++number) planner.put(owned(light, number, minutes(20), at(1)));
  for (std::uint64_t number = 1; number <= 3; ++number) planner.remove(run(number));
  EXPECT_EQ(numbers(planner.starts(at(600))), (Numbers{21, 22, 4}));
}

TEST(TurnsInLine, NoStreamOfLightUsersDelaysAFloodBeyondItsBounds) {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    Rng rng(seed);
    GivenUsage shares;
    const auto cores = static_cast<std::uint32_t>(1 + rng.below(4));
    EasyPlanner planner({cpu_pool(1, cores)}, {.short_first = seed % 2 == 0});
    planner.follow_shares(shares);
    std::vector<int> lengths(60, 20);
    for (std::uint64_t number = 0; number < 60; ++number) planner.put(owned(flood, number, minutes(20)));
    std::multimap<int, RunKey> ends;
    std::size_t of_flood = 0, passed = 0;
    for (int minute = 0; minute < 2'000 && of_flood < 60; ++minute) {
      while (const auto ended = ends.extract(minute)) planner.remove(ended.mapped());
      if (minute % 10 == 5) {
        lengths.push_back(10 + static_cast<int>(rng.below(100)));
        planner.put(owned(light, lengths.size() - 1, minutes(lengths.back()), at(60L * minute)));
      }
      for (const auto number : numbers(planner.starts(at(60L * minute)))) {
        ends.emplace(minute + lengths[number], run(number));
        ++(number < 60 ? of_flood : passed);
        EXPECT_TRUE(number >= 60 || minute <= static_cast<int>(number / cores) * 30 + 60) << seed << ": " << number;
      }
    }
    EXPECT_EQ(of_flood, 60u) << "seed " << seed;
    EXPECT_GT(passed, 2u) << "seed " << seed;
  }
}

TEST(TurnsInLine, ABatchSystemWhereOthersWaitIsHandedTheLightUsersJobNext) {
  GivenUsage shares;
  BatchPlanner planner({cpu_pool(1, 1)}, {.ahead_max = 2});
  planner.follow_shares(shares);
  planner.learn({.pools = {{.pool = "cpu", .others_wait = true}}}, at(0));
  for (std::uint64_t number = 1; number <= 100; ++number) planner.put(owned(flood, number, minutes(10)));
  EXPECT_EQ(numbers(planner.starts(at(0))), (Numbers{1, 2}));
  planner.put(owned(light, 200, minutes(10), at(5)));
  EXPECT_EQ(numbers(planner.starts(at(5))), Numbers{});
  EXPECT_TRUE(planner.facts_of(run(200)).has_turn);
  planner.remove(run(2));
  EXPECT_EQ(numbers(planner.starts(at(6))), Numbers{200});
}

}  // namespace
}  // namespace hansa::planner_test
