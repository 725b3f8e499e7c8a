// Planned maintenance: nothing starts, is promised or is held that would run into it, and the site drains by itself.
#include "hansa/types/maintenance.hpp"

#include "messages/federation.hpp"
#include "messages/outlook.hpp"
#include "protocol/controller/api/job_queries.hpp"
#include "protocol/controller/api/site_actions.hpp"
#include "protocol/controller/hosting/maintenance_planner.hpp"
#include "tests/unit/protocol/controller/bench.hpp"

namespace hansa::test {
namespace {

struct MaintenancePlannerTest : testing::Test, Bench {
  MaintenancePlanner planned{std::make_unique<EasyPlanner>(pools)};
  std::vector<MaintenanceWindow> windows;

  static JobRequest lasting(Duration limit, std::uint32_t count = 4) {
    auto request = nodes(count);
    request.resources.time_limit = limit;
    return request;
  }
  QueueEntry entry(std::uint64_t number, Duration limit) {
    return {.run = run_of(number, 1), .request = lasting(limit), .queued_at = Now(now).instant, .ready = true};
  }
  void close(Duration in, Duration length) {
    const auto from = Now(now).instant + in;
    windows.push_back({.from = from, .until = from + length});
    planned.set_windows(windows);
  }
  std::vector<RunKey> started() {
    std::vector<RunKey> runs;
    for (const auto& decision : planned.starts(Now(now).instant)) runs.push_back(decision.run);
    return runs;
  }
};

TEST_F(MaintenancePlannerTest, AShortRunStartsBeforeALongOneThatWouldReachIntoTheWindow) {
  close(minutes(30), minutes(60));
  planned.put(entry(1, minutes(31)));
  planned.put(entry(2, minutes(30)));
  EXPECT_EQ(started(), std::vector{run_of(2, 1)});
  EXPECT_EQ(planned.expected_start(run_of(1, 1), Now(now).instant), Now(now).instant + minutes(90));
}

TEST_F(MaintenancePlannerTest, ARunThatFitWhenItCameIsStoppedByTheTimeThatPassed) {
  close(minutes(30), minutes(60));
  planned.put(entry(1, minutes(20)));
  now.instant += minutes(11);
  EXPECT_TRUE(started().empty());
  planned.set_windows({});
  planned.put(entry(1, minutes(20)));
  EXPECT_EQ(started(), std::vector{run_of(1, 1)});
}

TEST_F(MaintenancePlannerTest, NothingStartsWithinTheWindowHoweverShort) {
  close(minutes(0), minutes(60));
  planned.put(entry(1, seconds(1)));
  EXPECT_TRUE(started().empty());
  now.instant += minutes(60);
  planned.put(entry(2, seconds(1)));
  EXPECT_EQ(started(), std::vector{run_of(2, 1)}) << "the window is over, and the first waits to be put again";
}

TEST_F(MaintenancePlannerTest, BidsPromiseTheEndOfTheWindowAndHoldNothingThatReachesIntoIt) {
  close(minutes(30), minutes(60));
  const auto at = Now(now).instant;
  const Shared<JobRequest> longer(lasting(minutes(40)));
  EXPECT_FALSE(planned.hold(bid_of(1), longer, at, at + seconds(2)));
  EXPECT_EQ(planned.estimate(*longer, at)->start, at + minutes(90));
  EXPECT_TRUE(planned.hold(bid_of(2), Shared<JobRequest>(lasting(minutes(20))), at, at + seconds(2)));
  EXPECT_FALSE(planned.hold(bid_of(3), Shared<JobRequest>(lasting(minutes(30))), at, at + seconds(2)))
      << "it may start two seconds from now";
}

TEST_F(MaintenancePlannerTest, AHeldRunThatComesTooLateGivesItsUnitsToOthers) {
  const auto at = Now(now).instant;
  close(minutes(30), minutes(60));
  ASSERT_TRUE(planned.hold(bid_of(1), Shared<JobRequest>(lasting(minutes(29))), at, at + seconds(2)));
  planned.hold_becomes(bid_of(1), entry(1, minutes(29)), at, at + minutes(5));
  now.instant += minutes(2);
  planned.put(entry(2, minutes(5)));
  EXPECT_EQ(started(), std::vector{run_of(2, 1)});
}

TEST_F(MaintenancePlannerTest, ARunIsPromisedTheFirstGapBetweenWindowsThatIsLongEnough) {
  close(minutes(10), minutes(20));
  close(minutes(60), minutes(60));
  close(minutes(70), minutes(10));
  const auto at = Now(now).instant;
  EXPECT_EQ(planned.estimate(lasting(minutes(30)), at)->start, at + minutes(30));
  EXPECT_EQ(planned.estimate(lasting(minutes(31)), at)->start, at + minutes(120));
  now.instant += minutes(30);
  planned.put(entry(1, minutes(31)));
  planned.put(entry(2, minutes(30)));
  EXPECT_EQ(started(), std::vector{run_of(2, 1)});
  EXPECT_EQ(planned.expected_start(run_of(1, 1), Now(now).instant), at + minutes(120));
}

struct PlannedDrainTest : testing::Test, Bench {
  SiteActions actions{taihu, condition, membership, placement.placer, origin, host};

  WallTime in(Duration time) {
    return {Now(now).wall.unix_ms + std::chrono::duration_cast<std::chrono::milliseconds>(time).count()};
  }
  void pass(Duration time) {
    now.instant += time;
    did([&] { actions.follow_plan(now, out); });
  }
  Maintenance plan(Duration from, Duration until, const std::string& reason = "") {
    Maintenance window{.from = in(from), .until = in(until), .reason = reason};
    EXPECT_TRUE(actions.plan(now, window, out));
    return window;
  }
  // Starts from these facts, and from what the deeds in `out` have stored.
  void restart(std::map<std::string, std::uint64_t> facts = {}) {
    std::map<std::string, std::string> stored;
    for (const auto& fact : all_of_type<PutFact>(out.persist)) facts[fact.name] = fact.value;
    for (const auto& document : all_of_type<PutDocument>(out.persist)) stored[document.name] = document.bytes;
    std::erase_if(stored, [](const auto& document) { return document.second.empty(); });
    condition = {.ready = true};
    actions.restore(now, facts, stored, out);
    actions.follow_plan(now, out);
  }
  std::map<std::string, std::uint64_t> older_journal(Duration from, Duration until) {
    return {{"draining", 1}, {"maintenance_from_ms", in(from).unix_ms}, {"maintenance_until_ms", in(until).unix_ms}};
  }
};

TEST_F(PlannedDrainTest, TheSiteDrainsAndResumesAtItsTimes) {
  ASSERT_TRUE(actions.plan(now, {.from = in(minutes(30)), .until = in(minutes(90))}, out));
  EXPECT_FALSE(condition.draining);
  EXPECT_EQ(condition.closed_to(Now(now).wall, minutes(40)), std::nullopt) << "it can be promised the time afterwards";
  take_guest(nodes(1));
  pass(minutes(30));
  EXPECT_TRUE(condition.draining);
  EXPECT_EQ(count_sent<Return>(wujiang), 1);
  pass(minutes(60));
  EXPECT_FALSE(condition.draining);
  EXPECT_EQ(condition.maintenance, MaintenancePlan{});
  EXPECT_FALSE(actions.deadline());
}

TEST_F(PlannedDrainTest, APlanWithoutAnEndDeclinesWhatWouldReachIntoIt) {
  ASSERT_TRUE(actions.plan(now, {.from = in(minutes(30))}, out));
  EXPECT_EQ(condition.closed_to(Now(now).wall, minutes(40)), DeclineReason::draining);
  EXPECT_EQ(condition.closed_to(Now(now).wall, minutes(20)), std::nullopt);
  actions.resume(now, out);
  EXPECT_EQ(condition.closed_to(Now(now).wall, minutes(40)), std::nullopt);
}

TEST_F(PlannedDrainTest, TimesThatArePastOrInTheWrongOrderAreRefused) {
  EXPECT_FALSE(actions.plan(now, {.from = in(-minutes(1))}, out));
  EXPECT_FALSE(actions.plan(now, {.until = in(-minutes(1))}, out));
  EXPECT_FALSE(actions.plan(now, {.from = in(minutes(30)), .until = in(minutes(20))}, out));
  EXPECT_EQ(condition.maintenance, MaintenancePlan{});
  EXPECT_FALSE(condition.draining);
}

TEST_F(PlannedDrainTest, AJobThatFitsNoGapBeforeAWindowWithoutAnEndIsDeclined) {
  plan(minutes(10), minutes(30));
  ASSERT_TRUE(actions.plan(now, {.from = in(minutes(60))}, out));
  EXPECT_EQ(condition.closed_to(Now(now).wall, minutes(30)), std::nullopt);
  EXPECT_EQ(condition.closed_to(Now(now).wall, minutes(31)), DeclineReason::draining);
}

TEST_F(PlannedDrainTest, ADrainKeepsTheWindowsAndOnlyASecondResumeCancelsTheNextOne) {
  const auto later = plan(minutes(200), minutes(300), "firmware");
  const auto next = plan(minutes(30), minutes(60), "switches");
  ASSERT_TRUE(actions.plan(now, {.reason = "smoke"}, out));
  EXPECT_TRUE(condition.draining);
  EXPECT_FALSE(actions.resume(now, out).planned());
  EXPECT_FALSE(condition.draining);
  EXPECT_EQ(condition.maintenance.windows, (std::vector{next, later}));
  EXPECT_EQ(actions.resume(now, out), next);
  EXPECT_EQ(condition.maintenance.windows, std::vector{later});
}

TEST_F(PlannedDrainTest, TheEndOfAWindowDoesNotEndAnOperatorsDrain) {
  plan(minutes(30), minutes(60));
  ASSERT_TRUE(actions.plan(now, {.reason = "smoke"}, out));
  ASSERT_TRUE(actions.plan(now, {}, out));
  pass(minutes(30));
  pass(minutes(31));
  EXPECT_TRUE(condition.draining);
  EXPECT_EQ(present_drain(condition.maintenance, Now(now).wall).reason, "smoke");
}

TEST_F(PlannedDrainTest, ResumeEndsAllWindowsThatHaveBegunAndTheyDoNotReturn) {
  plan(minutes(10), minutes(60));
  plan(minutes(20), minutes(90));
  const auto later = plan(minutes(200), minutes(300));
  pass(minutes(25));
  EXPECT_FALSE(actions.resume(now, out).planned());
  restart();
  EXPECT_FALSE(condition.draining);
  EXPECT_EQ(condition.maintenance.windows, std::vector{later});
}

TEST_F(PlannedDrainTest, TimesThatOverlapOrTouchDrainTheSiteWithoutABreak) {
  ASSERT_TRUE(actions.plan(now, {.until = in(minutes(20))}, out));
  plan(minutes(10), minutes(30));
  const auto last = plan(minutes(30), minutes(40));
  for (int step = 0; step < 4; ++step) {
    EXPECT_TRUE(condition.draining) << step;
    EXPECT_EQ(present_drain(condition.maintenance, Now(now).wall).until, last.until) << step;
    pass(minutes(10));
  }
  EXPECT_FALSE(condition.draining);
}

TEST_F(PlannedDrainTest, TheListIsBoundedAndAWindowWithTheSameBeginningIsChanged) {
  for (int window = 1; window <= static_cast<int>(maintenance_windows_max); ++window)
    plan(minutes(10 * window), minutes(10 * window + 5), "weekly");
  const auto refused = actions.plan(now, {.from = in(minutes(1))}, out);
  ASSERT_FALSE(refused);
  EXPECT_EQ(reason_of(refused.error()).code, ReasonCode::too_many_windows);
  const auto longer = plan(minutes(10), minutes(18));
  EXPECT_EQ(condition.maintenance.windows.front(), (Maintenance{longer.from, longer.until, "weekly"}));
  EXPECT_TRUE(actions.plan(now, {}, out)) << "a drain needs no place in the list";
}

TEST_F(PlannedDrainTest, TheDrainAndTheWindowsSurviveARestartWithTheirReasons) {
  plan(minutes(30), minutes(60), "换交换机");
  ASSERT_TRUE(actions.plan(now, {.reason = "smoke"}, out));
  const auto before = condition.maintenance;
  restart();
  EXPECT_EQ(condition.maintenance, before);
  EXPECT_TRUE(condition.draining);
}

TEST_F(PlannedDrainTest, TheDrainAndTheWindowOfAnOlderReleaseAreTakenOverOnce) {
  const auto facts = older_journal(minutes(30), minutes(60));
  restart(facts);
  EXPECT_TRUE(condition.draining);
  actions.resume(now, out);
  EXPECT_EQ(actions.resume(now, out), (Maintenance{in(minutes(30)), in(minutes(60))}));
  restart(facts);
  EXPECT_EQ(condition.maintenance, MaintenancePlan{});
}

TEST_F(PlannedDrainTest, WhatAnOlderReleaseOrderedAfterADowngradeHoldsAfterTheNextUpgrade) {
  const auto later = plan(minutes(300), minutes(360));
  for (const auto& [name, value] : older_journal(minutes(30), minutes(60)))
    out.persist.emplace_back(PutFact{name, value});
  restart();
  EXPECT_TRUE(condition.draining);
  EXPECT_EQ(condition.maintenance.windows, (std::vector<Maintenance>{{in(minutes(30)), in(minutes(60))}, later}));
  out.persist.emplace_back(PutFact{"draining", 0});
  restart();
  EXPECT_FALSE(condition.draining);
}

TEST_F(PlannedDrainTest, AWindowThatBeganUnderAnOlderReleaseEndsAtItsTime) {
  restart(older_journal(-minutes(30), minutes(60)));
  EXPECT_TRUE(condition.draining);
  pass(minutes(60));
  EXPECT_FALSE(condition.draining);
}

TEST_F(PlannedDrainTest, AJobThatWaitsForItSaysSo) {
  const Shelf shelf{{}};
  const Custodian custodian{{}};
  const JobLookup lookup{taihu, 2, origin, membership, trust.peers};
  JobQueries queries{taihu, condition, membership, promises, origin, host, shelf, custodian, lookup, planner};
  const auto job = submit(nodes(1));  // ten minutes
  queue_at_home(job);
  ASSERT_TRUE(actions.plan(now, {.from = in(minutes(5)), .until = in(minutes(60))}, out));
  const auto view = queries.views().view(now, *origin.find(job));
  EXPECT_EQ(view.reason.code, ReasonCode::maintenance);
  EXPECT_EQ(view.next.code, ReasonCode::next_maintenance);
  EXPECT_EQ(view.next.text("until"), format_utc_seconds(in(minutes(60))));
}

}  // namespace
}  // namespace hansa::test
