// What hansa status lists: what is wrong with a site, since when, and what concerns others alone.
#include "protocol/controller/api/site_health.hpp"

#include "messages/health.hpp"
#include "messages/limits.hpp"
#include "tests/unit/protocol/controller/bench.hpp"

namespace hansa::test {
namespace {

struct SiteHealthTest : testing::Test, Bench {
  SiteHealth health{options, condition, membership, trust.service};

  std::vector<ReasonId> codes() {
    std::vector<ReasonId> found;
    for (const auto& problem : health.look(now)) found.push_back(problem.what.code);
    return found;
  }
};

TEST_F(SiteHealthTest, AWellSiteHasNothingToTell) {
  EXPECT_TRUE(codes().empty());
}

TEST_F(SiteHealthTest, AProblemKeepsTheTimeWhenItWasFirstSeenUntilItIsOver) {
  condition.disk_full = true;
  const auto first = health.look(now).at(0).since;
  now.instant += minutes(5);
  EXPECT_EQ(health.look(now).at(0).since, first);
  condition.disk_full = false;
  EXPECT_TRUE(health.look(now).empty());
  condition.disk_full = true;
  EXPECT_EQ(health.look(now).at(0).since, Now(now).wall);
}

TEST_F(SiteHealthTest, EachTroubleIsNamedAndErrorsComeFirst) {
  condition.ready = false;
  condition.disk_full = true;
  condition.backend_problem = "slurmctld does not answer";
  condition.closed_ports[wujiang] = {.site = wujiang, .endpoint = "tcp://10.0.0.2:7701", .since = {7}};
  EXPECT_EQ(codes(), (std::vector{ReasonCode::site_not_ready, ReasonCode::site_disk_full, ReasonCode::said,
                                  ReasonCode::no_files_travel}));
  EXPECT_EQ(health.look(now).back().since, WallTime{7});
}

TEST_F(SiteHealthTest, AShortageOfMemoryIsAWarningForADayAndAJobsOwnLimitIsNone) {
  Outcome outcome{.state = FinalState::out_of_memory, .reason = ReasonCode::out_of_memory};
  outcome.ended = Now(now).wall;
  health.hear(RunEnded{.outcome = outcome});
  EXPECT_TRUE(codes().empty());
  outcome.reason = ReasonCode::memory_shortage;
  health.hear(RunFound{.state = FoundState::ended, .outcome = outcome});
  now.instant += std::chrono::hours(23);
  EXPECT_EQ(codes(), std::vector{ReasonCode::jobs_lack_memory});
  EXPECT_TRUE(health.look(now).at(0).is_warning);
  now.instant += std::chrono::hours(2);
  EXPECT_TRUE(codes().empty());
}

TEST_F(SiteHealthTest, ASiteWhoseMembershipIsNotRenewedSaysSoInTime) {
  ASSERT_TRUE(trust.service.call(now, CreateFederation{.name = "east"}, out));
  EXPECT_TRUE(codes().empty());
  now.instant += options.admission.lifetime - std::chrono::hours(24 * 10);
  EXPECT_EQ(codes(), std::vector{ReasonCode::membership_expires});
}

}  // namespace
}  // namespace hansa::test
