// Where jobs keep failing, as a site with a batch system learns it from its runs.
#include "protocol/controller/api/site_nodes.hpp"

#include "tests/unit/protocol/controller/bench.hpp"

namespace hansa::test {
namespace {

struct SiteNodesTest : testing::Test, Bench {
  RentalPlanner rentals{std::make_unique<EasyPlanner>(pools)};
  SiteNodes site{host, rentals, true};

  WallTime wall() { return Now(now).wall; }
  RunKey hand_over(const std::string& user, const std::string& pool = "cpu") {
    now.instant += seconds(1);
    auto request = nodes(1);
    request.user = user;
    const auto run = queue_at_home(submit(request));
    host.start(now, run, {pool, {.cores = 4}, {{.node = 0}}}, out);
    return run;
  }
  void end(const RunKey& run, const Outcome& outcome) {
    host.step(now, RunEnded{.run = run, .outcome = outcome}, out);
    host.step(now, OutputsCollected{.run = run}, out);
    site.follow(wall(), run);
    site.follow(wall(), run);  // as after its acknowledgement
  }
  void run_jobs(int count, const std::string& user, const std::string& where, FinalState state = FinalState::failed) {
    for (int i = 0; i < count; ++i) {
      const auto run = hand_over(user, where.substr(0, where.find('[')));
      end(run, {.state = state, .started = wall(), .where = where});
    }
  }
  void break_n1() {
    for (const auto* user : {"ana", "bo"}) run_jobs(6, user, "cpu[n1]");
  }
  void report(const std::string& why_n1_is_closed, std::vector<LoadReported::Use> uses = {}) {
    LoadReported load{.uses = std::move(uses)};
    load.nodes["cpu"] = {{.name = "n0"}, {.name = "n1", .closed = why_n1_is_closed}};
    rentals.learn(load, now.instant);
  }
  std::string failures_at(SiteNodes& of) {
    std::string text;
    for (const auto& streak : of.open_failures(wall()))
      text += streak.place.pool + "/" + streak.place.node + ":" + std::to_string(streak.runs);
    return text;
  }
};

TEST_F(SiteNodesTest, ABadNodeAmongHealthyOnesIsNamedUntilAJobWorksThere) {
  break_n1();
  EXPECT_EQ(failures_at(site), "cpu/n1:12");
  run_jobs(1, "ana", "cpu[n0]", FinalState::completed);
  EXPECT_EQ(failures_at(site), "cpu/n1:12");
  run_jobs(1, "ana", "cpu[n[0-1]]", FinalState::completed);
  EXPECT_EQ(failures_at(site), "");
}

TEST_F(SiteNodesTest, OneCompanysBrokenArraysAndTwoMistakesOfOthersRaiseNothing) {
  for (const auto* person : {"0123456789abcdef", "fedcba9876543210"})
    run_jobs(50, platform_user("0123abcd", person), "cpu[n1]");
  run_jobs(2, "bo", "cpu[n1]");
  EXPECT_EQ(failures_at(site), "");
}

TEST_F(SiteNodesTest, CancelsLimitsAndReclaimsDoNotCount) {
  for (const auto state :
       {FinalState::cancelled, FinalState::timeout, FinalState::preempted, FinalState::out_of_memory}) {
    for (const auto* user : {"ana", "bo"}) run_jobs(6, user, "cpu[n1]", state);
  }
  EXPECT_EQ(failures_at(site), "");
}

TEST_F(SiteNodesTest, FailuresThatAreSpreadNameTheSiteOrThePool) {
  run_jobs(3, "ana", "cpu[n0]");
  run_jobs(3, "bo", "gpu[g0]");
  EXPECT_EQ(failures_at(site), "/:6");
  run_jobs(3, "bo", "cpu[n1]");
  EXPECT_EQ(failures_at(site), "cpu/:6");
}

TEST_F(SiteNodesTest, FailuresAreForgottenAfterSixHours) {
  break_n1();
  now.instant += minutes(359);
  EXPECT_EQ(failures_at(site), "cpu/n1:12");
  now.instant += minutes(1);
  EXPECT_EQ(failures_at(site), "");
}

TEST_F(SiteNodesTest, AJobThatStartedBeforeTheFailuresDoesNotClearThem) {
  const auto old = hand_over("mei");
  const auto started = wall();
  break_n1();
  end(old, {.started = started, .where = "cpu[n1]"});
  EXPECT_EQ(failures_at(site), "cpu/n1:12");
}

TEST_F(SiteNodesTest, AJobThatKeepsRunningClearsTheNodeThatTheBatchSystemGaveIt) {
  break_n1();
  const auto run = hand_over("mei");
  host.step(now, RunStarted{.run = run, .at = wall()}, out);
  site.follow(wall(), run);
  report("", {{.run = run, .allocation = {"cpu", {.cores = 4}, {{.node = 1}}}}});
  EXPECT_EQ(site.list(wall()).nodes.at(1).jobs.size(), 1u);
  EXPECT_EQ(failures_at(site), "cpu/n1:12");
  now.instant += minutes(3);
  EXPECT_EQ(failures_at(site), "");
}

TEST_F(SiteNodesTest, ADrainedNodeIsStillListedButIsNoProblemAndHidesNoLaterOne) {
  break_n1();
  report("drained");
  EXPECT_EQ(failures_at(site), "");
  EXPECT_EQ(site.list(wall()).failures.size(), 1u);
  run_jobs(1, "ana", "cpu[n0]", FinalState::completed);
  run_jobs(3, "ana", "cpu[n2]");
  run_jobs(3, "bo", "cpu[n3]");
  EXPECT_EQ(failures_at(site), "cpu/:6");
}

TEST_F(SiteNodesTest, FailedStartsAreFoundInTheRecordsAfterARestart) {
  for (int i = 0; i < 14; ++i) {
    const auto run = hand_over(i % 2 == 0 ? "ana" : "bo");
    host.step(now, StartFailed{.run = run, .claim_lost = i >= 12, .why = said("no disk"), .where = "cpu[n1]"}, out);
  }
  std::vector<RunRecord> records;
  for (const auto& [key, run] : host.runs()) records.push_back(run.record);
  Host restarted{taihu, daemon_of(2), boot_of(1), {}};
  restarted.restore(now, records, out);
  SiteNodes again{restarted, rentals, true};
  for (const auto& change : restarted.take_changed()) again.follow(wall(), change.run);
  EXPECT_EQ(failures_at(again), "cpu/n1:12");
}

}  // namespace
}  // namespace hansa::test
