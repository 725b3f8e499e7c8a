// Planned maintenance: nothing starts, is promised or is held that would run into it, and the site drains by itself.
#include "hansa/types/maintenance.hpp"

#include "messages/outlook.hpp"
#include "protocol/controller/api/job_queries.hpp"
#include "protocol/controller/api/site_actions.hpp"
#include "protocol/controller/hosting/maintenance_planner.hpp"
#include "tests/unit/controller/bench.hpp"

namespace hansa::test {
namespace {

struct MaintenancePlannerTest : testing::Test, Bench {
  MaintenancePlanner planned{std::make_unique<EasyPlanner>(pools)};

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
    planned.set_window(MaintenanceWindow{.from = from, .until = from + length});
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
  planned.set_window(std::nullopt);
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

struct PlannedDrainTest : testing::Test, Bench {
  SiteActions actions{taihu, condition, membership, placement.placer, origin, host};

  WallTime in(Duration time) {
    return {Now(now).wall.unix_ms + std::chrono::duration_cast<std::chrono::milliseconds>(time).count()};
  }
  void pass(Duration time) {
    now.instant += time;
    did([&] { actions.follow_plan(now, out); });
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
  EXPECT_FALSE(condition.maintenance.planned());
  EXPECT_FALSE(actions.deadline());
}

TEST_F(PlannedDrainTest, APlanWithoutAnEndDeclinesWhatWouldReachIntoIt) {
  ASSERT_TRUE(actions.plan(now, {.from = in(minutes(30))}, out));
  EXPECT_EQ(condition.closed_to(Now(now).wall, minutes(40)), DeclineReason::draining);
  EXPECT_EQ(condition.closed_to(Now(now).wall, minutes(20)), std::nullopt);
  actions.resume(out);
  EXPECT_EQ(condition.closed_to(Now(now).wall, minutes(40)), std::nullopt);
}

TEST_F(PlannedDrainTest, TimesThatArePastOrInTheWrongOrderAreRefused) {
  EXPECT_FALSE(actions.plan(now, {.from = in(-minutes(1))}, out));
  EXPECT_FALSE(actions.plan(now, {.until = in(-minutes(1))}, out));
  EXPECT_FALSE(actions.plan(now, {.from = in(minutes(30)), .until = in(minutes(20))}, out));
  EXPECT_FALSE(condition.maintenance.planned());
  EXPECT_FALSE(condition.draining);
}

TEST_F(PlannedDrainTest, ThePlanIsOnRecord) {
  did([&] { EXPECT_TRUE(actions.plan(now, {.from = in(minutes(30))}, out)); });
  const auto facts = all_of_type<PutFact>(out.persist);
  ASSERT_EQ(facts.size(), 2u);
  EXPECT_EQ(facts.front(),
            (PutFact{maintenance_from_fact, static_cast<std::uint64_t>(condition.maintenance.from.unix_ms)}));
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
  EXPECT_EQ(view.next.text("until"), format_utc_seconds(condition.maintenance.until));
}

}  // namespace
}  // namespace hansa::test
