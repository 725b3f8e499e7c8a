// Federations in which some pairs of sites have no link, for good.
#include <gtest/gtest.h>

#include <cstdio>

#include "messages/links.hpp"
#include "tests/unit/protocol/membership/federation.hpp"

namespace hansa::testing {
namespace {

using std::chrono::minutes;
using std::chrono::seconds;

// Seven sites in the east and four in the west. Only the first of each may cross.
constexpr int east_centre = 0;
constexpr int west_centre = 7;
bool walled(int a, int b) {
  return (a < west_centre) != (b < west_centre) && (a != east_centre || b != west_centre);
}

Federation with_missing_links(int sites, std::uint64_t seed, std::function<bool(int, int)> lacks_link) {
  return {sites, seed, {}, {.has_connections = true, .lacks_link = std::move(lacks_link)}};
}

std::uint64_t all_suspicions(Federation& f) {
  std::uint64_t sum = 0;
  for (int each = 0; each < f.size(); ++each) sum += f.up(each) ? f.at(each).counters().suspicions_total : 0;
  return sum;
}

void announce_free_units(Federation& f, int by, std::uint64_t units_free) {
  f.at(by).publish(f.digest(by, units_free), f.effects);
  f.perform(by);
}

// The bytes of a minute in which each site announces its capacity every two seconds.
double bytes_of_a_busy_minute(Federation& f) {
  const auto sent = [&f] {
    std::uint64_t sum = 0;
    for (int each = 0; each < f.size(); ++each) sum += f.host(each).bytes_sent;
    return sum;
  };
  f.run_for(minutes(1));
  const auto before = sent();
  for (std::uint64_t round = 0; round < 30; ++round) {
    for (int each = 0; each < f.size(); ++each) {
      announce_free_units(f, each, round);
      f.run_for(milliseconds(2'000 / f.size()));
    }
  }
  return static_cast<double>(sent() - before);
}

TEST(Links, ASiteIsReachedByItsOwnLinkThroughOthersOrNotAtAll) {
  auto f = with_missing_links(11, 1, walled);
  f.run_for(minutes(1));
  EXPECT_EQ(f.at(1).reach(site(2)), Reach::own_link);
  EXPECT_EQ(f.at(1).reach(site(9)), Reach::through_others);
  EXPECT_EQ(f.at(1).reach(site(99)), Reach::none);
  EXPECT_TRUE(f.at(1).missing_link(site(9)).value().code == ReasonCode::only_others_reach);
  EXPECT_EQ(f.at(1).find(site(9))->record->value.unlinked.value().size(), 7u);
  f.kill(9);
  ASSERT_TRUE(f.run_until([&] { return f.all_see(9, MemberState::failed); }, seconds(30)));
  EXPECT_EQ(f.at(1).reach(site(9)), Reach::none);
  EXPECT_FALSE(f.at(1).missing_link(site(9)));
}

TEST(Links, NobodyIsSuspectedInTwoRegionsAStarAChainOrWithRandomGaps) {
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    const auto at_random = [seed](int a, int b) { return b > a + 1 && Rng(seed * 999 + (a << 5) + b).unit() < 0.4; };
    const std::vector<std::function<bool(int, int)>> shapes{walled, [](int a, int) { return a != 0; },
                                                            [](int a, int b) { return b != a + 1; }, at_random};
    for (std::size_t shape = 0; shape < shapes.size(); ++shape) {
      SCOPED_TRACE(::testing::Message() << "seed " << seed << ", shape " << shape);
      auto f = with_missing_links(11, seed, shapes[shape]);
      ASSERT_TRUE(f.run_until([&] { return f.all_see_all_alive(); }, minutes(3)));
      f.run_for(minutes(1));
      const auto before = all_suspicions(f);
      for (int by = 0; by < f.size(); ++by) {
        announce_free_units(f, by, 77);
        f.run_for(milliseconds(100));
        for (int other = 0; other < f.size(); ++other)
          ASSERT_TRUE(other == by || f.units_free_seen(other, by) == 77) << other << " of " << by;
      }
      f.run_for(minutes(3));
      EXPECT_EQ(all_suspicions(f), before);
      EXPECT_TRUE(f.all_see_all_alive());
    }
  }
}

TEST(Links, ARumourAgainstALinkedMemberStartsAProbeAndNoSuspicion) {
  auto f = with_missing_links(5, 1, {});
  f.run_for(seconds(20));
  const auto incarnation = f.at(2).incarnation();
  int probes = 0;
  f.on_send = [&](const SiteName& from, const SiteName& to, const Message& message) {
    probes += from == site(1) && to == site(2) && std::holds_alternative<Probe>(message) ? 1 : 0;
  };
  const GossipPush slander{.gossip = {.updates = {{site(2), incarnation, MemberState::failed, site(0)}}}};
  for (int i = 0; i < 10; ++i) f.inject(0, 1, slander);
  EXPECT_EQ(probes, 1);
  f.run_for(seconds(30));
  EXPECT_EQ(all_suspicions(f), 0u);
  EXPECT_GT(f.at(0).find(site(2))->incarnation(), incarnation) << "the accuser needs the refutation";
}

TEST(Links, AMemberThatHangsWithItsLinksUpFailsInBothRegions) {
  auto f = with_missing_links(11, 1, walled);
  f.run_for(minutes(1));
  f.freeze(9, minutes(1));
  EXPECT_TRUE(f.run_until([&] { return f.all_see(9, MemberState::failed); }, seconds(30)));
  EXPECT_TRUE(f.run_until([&] { return f.all_see_all_alive(); }, seconds(70)));
}

TEST(Links, ARegionFailsWhenItsOnlyLinkBreaksAndReturnsWithIt) {
  auto f = with_missing_links(11, 1, walled);
  f.run_for(minutes(1));
  f.unplug(east_centre, west_centre);
  f.run_for(minutes(1));
  for (int by = 0; by < f.size(); ++by) {
    for (int whom = 0; whom < f.size(); ++whom) {
      const bool is_near = (by < west_centre) == (whom < west_centre);
      EXPECT_TRUE(by == whom || f.seen(by, whom) == (is_near ? MemberState::alive : MemberState::failed))
          << by << " of " << whom;
    }
  }
  f.plug(east_centre, west_centre);
  EXPECT_TRUE(f.run_until([&] { return f.all_see_all_alive(); }, seconds(10)));
}

TEST(Links, ARedialIsNotAnnouncedAndALinkThatReturnsLeavesTheRecord) {
  auto f = with_missing_links(4, 1, {});
  f.run_for(seconds(20));
  const auto version = f.at(0).own_record()->value.version;
  f.unplug(0, 1);
  f.run_for(seconds(3));
  EXPECT_TRUE(f.at(0).hears_of(site(1)));
  f.plug(0, 1);
  f.run_for(seconds(20));
  EXPECT_EQ(f.at(0).own_record()->value.version, version);
  f.unplug(0, 1);
  f.run_for(seconds(15));
  EXPECT_FALSE(f.at(0).hears_of(site(1)));
  EXPECT_EQ(f.at(3).find(site(0))->record->value.unlinked, std::vector{site(1)});
  f.plug(0, 1);
  f.run_for(seconds(5));
  EXPECT_FALSE(f.at(3).find(site(0))->lacks_links());
  EXPECT_EQ(all_suspicions(f), 0u);
}

TEST(Links, TheOnlyPairThatJoinsTwoRegionsComparesViewsInEveryRound) {
  auto f = with_missing_links(11, 1, walled);
  f.run_for(minutes(2));
  int comparisons = 0;
  f.on_send = [&](const SiteName& from, const SiteName& to, const Message& message) {
    if (from == site(east_centre) && to == site(west_centre) && std::holds_alternative<PushPull>(message))
      ++comparisons;
  };
  f.run_for(10 * MembershipOptions().push_pull_every);
  EXPECT_GE(comparisons, 10);
}

TEST(Links, OneCutPairAmongTwentyFourSitesAddsLessThanATenthToTheTraffic) {
  auto whole = with_missing_links(24, 1, {});
  auto cut = with_missing_links(24, 1, [](int a, int b) { return a == 3 && b == 11; });
  const auto ratio = bytes_of_a_busy_minute(cut) / bytes_of_a_busy_minute(whole);
  std::printf("one cut pair: %.3f of the bytes\n", ratio);
  EXPECT_LT(ratio, 1.1);
  EXPECT_EQ(cut.units_free_seen(3, 11), 29u);
  EXPECT_EQ(cut.units_free_seen(11, 3), 29u);
}

TEST(Links, SitesThatOnlyDialOutProbeEachOtherThroughOneThatListens) {
  auto star = with_missing_links(12, 1, [](int a, int) { return a != 0; });
  for (int spoke = 1; spoke < star.size(); ++spoke) {
    auto record = star.record(spoke);
    record.endpoints.clear();
    star.at(spoke).set_own_record(record);
  }
  star.run_for(minutes(3));
  ASSERT_TRUE(star.all_see_all_alive());
  EXPECT_EQ(all_suspicions(star), 0u);
  EXPECT_TRUE(star.at(1).missing_link(site(2)).value().code == ReasonCode::both_only_dial);
  star.kill(5);
  EXPECT_TRUE(star.run_until([&] { return star.all_see(5, MemberState::failed); }, minutes(1)));
}

}  // namespace
}  // namespace hansa::testing
