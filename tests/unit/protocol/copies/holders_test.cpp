// Which members a site prefers as holders, and when it replaces one.
#include "protocol/copies/holders.hpp"

#include "protocol/copies/holder_choice.hpp"
#include "tests/support/handoff_kit.hpp"

namespace hansa::test {
namespace {

using Sites = std::vector<SiteName>;

std::vector<const SiteRecord*> pointers_to(const std::vector<SiteRecord>& records) {
  std::vector<const SiteRecord*> pointers;
  pointers.reserve(records.size());
  for (const auto& record : records) pointers.push_back(&record);
  return pointers;
}

// Among sites without regions.
Sites choose_holders(const SiteName& origin, const Sites& live, std::size_t count) {
  std::vector<SiteRecord> records;
  for (const auto& site : live) records.push_back({.site = site});
  auto ranked = rank_holders({.site = origin}, pointers_to(records));
  ranked.resize(std::min(count, ranked.size()));
  return ranked;
}

std::vector<SiteName> sites(int count) {
  std::vector<SiteName> all;
  for (int i = 0; i < count; ++i) all.push_back({"site-" + std::to_string(i)});
  return all;
}

TEST(Holders, EverybodyChoosesTheSameInWhateverOrderTheyKnowThem) {
  auto live = sites(9);
  const auto chosen = choose_holders(wujiang, live, 2);
  ASSERT_EQ(chosen.size(), 2u);
  EXPECT_NE(chosen[0], chosen[1]);
  std::reverse(live.begin(), live.end());
  EXPECT_EQ(choose_holders(wujiang, live, 2), chosen);
}

TEST(Holders, TheOriginIsNoneOfThemAndFewMembersAreAllChosen) {
  EXPECT_EQ(choose_holders(wujiang, {wujiang, taihu}, 2), (std::vector<SiteName>{taihu}));
  EXPECT_TRUE(choose_holders(wujiang, {wujiang}, 2).empty());
}

TEST(Holders, AMemberThatGoesMovesOnlyWhatItKept) {
  const auto live = sites(12);
  for (const auto& origin : sites(40)) {
    const auto before = choose_holders(origin, live, 2);
    auto without = live;
    std::erase(without, before[0]);
    const auto after = choose_holders(origin, without, 2);
    EXPECT_EQ(after[0], before[1]) << "the other one stays";
    std::erase(without, after[1]);
    without.push_back(before[0]);
    EXPECT_EQ(choose_holders(origin, without, 2), before) << "one that was not chosen changes nothing";
  }
}

TEST(Holders, TheLoadIsSpread) {
  std::map<SiteName, int> kept;
  const auto live = sites(10);
  for (const auto& origin : sites(500)) {
    for (const auto& holder : choose_holders(origin, live, 2)) ++kept[holder];
  }
  ASSERT_EQ(kept.size(), 10u);
  for (const auto& [site, count] : kept) EXPECT_NEAR(count, 100, 45) << site.value;
}

struct HoldersInRegions : testing::Test {
  SiteRecord origin{.site = {"guoke"}, .region = "cn/east/suzhou", .unlinked = Sites()};
  std::vector<SiteRecord> members{{.site = {"abroad"}, .region = "de/east/suzhou"},
                                  {.site = {"city"}, .region = "cn/east/suzhou/park"},
                                  {.site = {"country"}, .region = "cn/eastern"},
                                  {.site = {"province"}, .region = "cn/east/wuxi"}};
};

TEST_F(HoldersInRegions, NearerRegionsComeFirst) {
  EXPECT_EQ(rank_holders(origin, pointers_to(members)), (Sites{{"city"}, {"province"}, {"country"}, {"abroad"}}));
}

TEST_F(HoldersInRegions, NamedMembersComeBeforeAllOthers) {
  origin.labels = {"hansa:holder=abroad", "hansa:holder=nobody"};
  EXPECT_EQ(rank_holders(origin, pointers_to(members)), (Sites{{"abroad"}, {"city"}, {"province"}, {"country"}}));
}

TEST_F(HoldersInRegions, OthersLeaveOutMissingLinksAndGoByTheHashForAnOlderSite) {
  origin.unlinked = Sites{{"city"}};
  EXPECT_EQ(likely_holders(origin, pointers_to(members)), (Sites{{"province"}, {"country"}, {"abroad"}}));
  origin.unlinked.reset();
  EXPECT_EQ(likely_holders(origin, pointers_to(members)),
            choose_holders(origin.site, {{"abroad"}, {"city"}, {"country"}, {"province"}}, 4));
}

struct ChosenHolders : testing::Test {
  const SiteName a{"a"}, b{"b"}, c{"c"};
  std::vector<HolderChoice::Candidate> ranked{{a, true}, {b, true}, {c, true}};
  HolderChoice choice{2};
  Instant now{};

  Sites after(Duration time) {
    choice.review(now, ranked, 3);
    choice.review(now += time, ranked, 3);
    return choice.holders();
  }
};

TEST_F(ChosenHolders, TheFirstChoiceWaitsAMomentForMissingLinks) {
  ranked[0].is_linked = false;
  EXPECT_EQ(after(seconds(1)), Sites());
  EXPECT_EQ(after(seconds(1)), (Sites{b, c}));
}

TEST_F(ChosenHolders, AHolderKeepsItsPlaceThroughARedialButNotWithoutALink) {
  EXPECT_EQ(after(seconds(0)), (Sites{a, b}));
  ranked[0].is_linked = false;
  EXPECT_EQ(after(seconds(14)), (Sites{a, b}));
  EXPECT_EQ(after(seconds(1)), (Sites{b, c}));
  EXPECT_EQ(after(seconds(1)), (Sites{b, c}));
  ranked[0].is_linked = true;
  EXPECT_EQ(after(seconds(0)), (Sites{a, b}));
}

TEST_F(ChosenHolders, ASilentMemberIsAHolderOnlyForLackOfAnother) {
  ranked[0].unanswered_since = now;
  EXPECT_EQ(after(seconds(19)), (Sites{a, b}));
  EXPECT_EQ(after(seconds(1)), (Sites{b, c}));
  ranked[2].is_linked = false;
  EXPECT_EQ(after(seconds(15)), (Sites{b, a}));
  EXPECT_EQ(choice.answering(), Sites{b});
}

}  // namespace
}  // namespace hansa::test
