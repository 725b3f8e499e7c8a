// Which replicas of a service go, and when and where the next one starts.
#include "src/platform/services/plan.hpp"

#include <gmock/gmock.h>

#include <random>

#include "src/platform/services/costs.hpp"
#include "src/platform/services/failure_mail.hpp"

namespace hansa::serving {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::IsEmpty;

// A letter for each replica: r is ready, s starts, w waits, l is ready and leaves, x has failed.
PlannedVersion version(std::uint32_t wanted, std::string_view replicas, bool may_work = true) {
  PlannedVersion made{wanted, may_work};
  for (const char kind : replicas) {
    made.replicas.push_back({.id = {.number = 1, .task = static_cast<std::int32_t>(made.replicas.size())},
                             .is_ready = kind == 'r' || kind == 'l',
                             .is_leaving = kind == 'l' || kind == 'x',
                             .has_started = kind != 'w'});
  }
  return made;
}

PlannedVersion on_trial(PlannedVersion made, bool is_failing = false) {
  made.is_on_trial = true;
  made.is_failing = is_failing;
  return made;
}

// For each version: "+" if it starts one, the places of those that go, and "." if it is replaced.
std::string plan_of(const std::vector<PlannedVersion>& versions) {
  std::string text;
  for (const auto& plan : plan_versions(versions)) {
    text += plan.starts_one ? "|+" : "|";
    for (const auto& id : plan.surplus) text += std::to_string(id.task);
    text += plan.is_replaced ? "." : "";
  }
  return text.substr(1);
}

QuoteLine offer(const char* site, Duration start, std::uint32_t rank, std::int64_t price = 0) {
  return {.site = {site},
          .offers = true,
          .start = start,
          .terms = {.price = {{price * one_million}, "CNY"}, .units = one_million, .pool = "gpu"},
          .rank = rank};
}

TEST(ServicePlan, ReplicasStartUntilThereAreEnough) {
  EXPECT_EQ(plan_of({version(2, "s")}), "+");
  EXPECT_EQ(plan_of({version(2, "sw")}), "");
}

TEST(ServicePlan, ALeavingReplicaServesUntilItsSuccessorIsReady) {
  EXPECT_EQ(plan_of({version(2, "lr")}), "+");
  EXPECT_EQ(plan_of({version(2, "lrs")}), "");
  EXPECT_EQ(plan_of({version(2, "lrr")}), "0");
}

TEST(ServicePlan, AFailedReplicaGoesBeforeOneThatStillServes) {
  EXPECT_EQ(plan_of({version(2, "xlrs")}), "0");
}

TEST(ServicePlan, ASmallerServiceKeepsThoseThatAreReady) {
  EXPECT_EQ(plan_of({version(1, "wsr")}), "10");
}

TEST(ServicePlan, AnUpdateTakesOverOneReadyReplicaAtATime) {
  EXPECT_EQ(plan_of({version(2, "rr"), version(2, "ss", false)}), "|");
  EXPECT_EQ(plan_of({version(2, "rr"), version(2, "rs")}), "1|");
  EXPECT_EQ(plan_of({version(2, "r"), version(2, "rr")}), "0.|");
}

TEST(ServicePlan, BesideABrokenUpdateTheOldVersionKeepsItsSizeAndIsRenewed) {
  EXPECT_EQ(plan_of({version(3, "lrr"), version(1, "", false)}), "+|+");
}

TEST(ServicePlan, AVersionThatNeverWorkedMakesWayForTheNext) {
  EXPECT_EQ(plan_of({version(1, "r"), version(1, "s", false), version(1, "", false)}), "|0.|+");
}

TEST(ServicePlan, OneOldVersionIsKeptWithoutReplicasWhileTheUpdateIsOnTrial) {
  EXPECT_EQ(plan_of({version(1, "r"), on_trial(version(1, "r"))}), "0|");
  EXPECT_EQ(plan_of({version(1, ""), version(1, ""), on_trial(version(1, "r"))}), ".||");
  EXPECT_EQ(plan_of({version(1, ""), version(1, "r")}), ".|");
}

TEST(ServicePlan, NeitherAResizeNorARestartStartsTheKeptVersion) {
  EXPECT_EQ(plan_of({version(3, ""), on_trial(version(3, "r"))}), "|+");
  EXPECT_EQ(plan_of({version(1, ""), on_trial(version(1, "s"))}), "|");
}

TEST(ServicePlan, TheKeptVersionReturnsAndStaysWhileTheUpdateFails) {
  EXPECT_EQ(plan_of({version(1, ""), on_trial(version(1, "s"), true)}), "+|");
  EXPECT_EQ(plan_of({version(1, "r"), on_trial(version(1, "r"), true)}), "|");
}

TEST(ServicePlan, NoPlanLeavesFewerReadyReplicasThanItCould) {
  std::mt19937 random(78);
  for (int round = 0; round < 5'000; ++round) {
    const std::uint32_t wanted = 1 + random() % 4;
    std::vector<PlannedVersion> versions(1 + random() % 3);
    for (auto& each : versions) {
      std::string kinds(random() % 6, ' ');
      for (auto& kind : kinds) kind = "rswlx"[random() % 5];
      each = version(wanted, kinds);
    }
    const auto plans = plan_versions(versions);
    std::size_t before = 0, after = 0;
    for (std::size_t i = 0; i < versions.size(); ++i) {
      for (const auto& replica : versions[i].replicas) {
        before += replica.is_ready ? 1 : 0;
        after += replica.is_ready && std::ranges::count(plans[i].surplus, replica.id) == 0 ? 1 : 0;
      }
    }
    ASSERT_EQ(after, std::min<std::size_t>(before, wanted)) << round;
  }
}

TEST(ServicePlan, ReplicasThatEndTogetherAreRenewedOneAfterTheOther) {
  const Instant end{24h};
  EXPECT_THAT(renewal_times({end, end, end + 5h}, 24h), ElementsAre(end - 1h, end - 30min, end + 270min));
  EXPECT_THAT(renewal_times({end, end, end}, 60s), ElementsAre(end - 30s, end - 30s, end - 20s));
}

TEST(ServicePlan, AReplicaAvoidsItsSiblingsOnlyIfAnotherSiteStartsItSoon) {
  const std::map<SiteName, unsigned> siblings{{{"taihu"}, 1}};
  EXPECT_THAT(sites_to_avoid({{offer("taihu", 0s, 1), offer("kunshan", 5min, 2)}}, siblings),
              ElementsAre(SiteName{"taihu"}));
  EXPECT_THAT(sites_to_avoid({{offer("taihu", 0s, 1), offer("kunshan", 5h, 2)}}, siblings), IsEmpty());
  EXPECT_THAT(sites_to_avoid({}, siblings), IsEmpty());
}

TEST(ServicePlan, AReplicaSharesASiteIfItCannotPayAnother) {
  const std::map<SiteName, unsigned> siblings{{{"taihu"}, 1}};
  std::vector lines{offer("taihu", 0s, 1, 1), offer("kunshan", 0s, 2, 3)};
  for (auto& line : lines) line.terms.time_limit = 1h;
  const Amount two{2 * one_million};
  EXPECT_THAT(sites_to_avoid({.lines = lines, .max_cost = two}, siblings), IsEmpty());
  EXPECT_THAT(sites_to_avoid({lines, "main", {two, "CNY"}}, siblings), IsEmpty());
  lines.back().voucher_part = two;
  EXPECT_THAT(sites_to_avoid({lines, "main", {two, "CNY"}}, siblings), ElementsAre(SiteName{"taihu"}));
}

TEST(ServicePlan, StartsThatKeepFailingComeUpToAnHourApart) {
  EXPECT_EQ(pause_after(2), 0s);
  EXPECT_EQ(pause_after(3), 30s);
  EXPECT_EQ(pause_after(4), 60s);
  EXPECT_EQ(pause_after(1'000), 1h);
}

TEST(ServiceCosts, ADayIsPricedAtTheSitesOverWhichTheReplicasSpread) {
  const Quote quote{{offer("dear", 0s, 3, 10), offer("cheap", 0s, 1, 1), offer("cheap", 0s, 2, 2)}};
  EXPECT_EQ(format_money(cost_of_day(quote, 3).value_or(Money{})), "288.00 CNY");
  EXPECT_FALSE(cost_of_day(Quote{}, 1));
}

TEST(FailureMails, NoLineOfALogBeginsALineOfTheMail) {
  EXPECT_EQ(quoted_lines("~!rm\r\n.\nbad\x1b"), "> ~!rm\n> .\n> bad \n");
}

TEST(ServicePlan, AReplicaWhoseHostIsUnheardGetsASuccessorAndStays) {
  auto one = version(1, "x");
  one.replicas[0].is_unheard = true;
  EXPECT_EQ(plan_of({one}), "+");
  one.replicas.push_back({.id = {.number = 1, .task = 1}, .is_ready = true, .has_started = true});
  EXPECT_EQ(plan_of({one}), "");
}

TEST(ServicePlan, AnOldVersionDoesNotFillThePlaceThatItHasGivenToAnUpdate) {
  auto update = on_trial(version(2, "sw", false));
  EXPECT_EQ(plan_of({version(2, "r"), update}), "+|");
  update.is_given_room = true;
  EXPECT_EQ(plan_of({version(2, "r"), update}), "|");
}

TEST(ServicePlan, ASuccessorStartsEarlyEnoughForASlowModel) {
  const Instant end{24h};
  EXPECT_THAT(renewal_times({end}, 24h, 2h), ElementsAre(end - 2h));
}

}  // namespace
}  // namespace hansa::serving
