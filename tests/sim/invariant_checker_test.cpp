// A checker that finds nothing proves nothing: each invariant is broken here once, and must be reported.
#include "tests/sim/invariant_checker.hpp"

#include "tests/support/handoff_kit.hpp"

namespace hansa::sim {
namespace {

using namespace hansa::test;

struct InvariantCheckerTest : testing::Test {
  InvariantChecker checker;
  const std::vector<Pool> pools{{.name = "cpu", .nodes = 1, .per_node = {.accelerators = 2, .cores = 2}}};
  const RunKey run = run_of(1, 1);

  static JobRecord job(JobState state, std::uint64_t epoch = 1) {
    return {.id = job_of(1), .epoch = Epoch{epoch}, .state = std::move(state)};
  }
  void write_job(JobState state, std::uint64_t epoch = 1) {
    checker.durable(wujiang, PutJob{job(std::move(state), epoch)});
  }
  void write_run(const SiteName& at, RunState state, const RunKey& key = run_of(1, 1)) {
    checker.durable(at, PutRun{{.key = key, .state = state}});
  }
  void delegate_to(const SiteName& host, std::uint64_t epoch = 1) { write_job(Delegated{.host = host}, epoch); }
  static StartRun command(const RunKey& key, OnPartition choice = OnPartition::wait) {
    return {.run = key,
            .request = JobRequest{.on_partition = choice},
            .allocation = {.pool = "cpu", .per_node = {.cores = 1}, .nodes = {{.node = 0}}}};
  }
  void start(const SiteName& at, const RunKey& key, OnPartition choice = OnPartition::wait) {
    checker.started(at, command(key, choice), pools);
  }
  // A run that may start.
  void prepare(const SiteName& at, std::uint64_t epoch = 1) {
    delegate_to(at, epoch);
    write_run(at, RunState::confirmed, run_of(1, epoch));
  }
  void expect_broken(const std::string& what) {
    ASSERT_TRUE(checker.violation()) << "nobody noticed: " << what;
    EXPECT_NE(checker.violation()->find(what), std::string::npos) << *checker.violation();
  }
  template <class M>
  void say(const SiteName& from, const SiteName& to, M message) {
    checker.leaves(from, {to, std::move(message)});
  }
};

TEST_F(InvariantCheckerTest, AnHonestLifeIsNotCondemned) {
  write_job(Pending{}, 0);
  checker.acknowledged("k", job_of(1), {});
  write_job(Awarding{.host = taihu});
  say(wujiang, taihu, Award{.tasks = {{.run = run}}});
  write_run(taihu, RunState::accepted);
  say(taihu, wujiang, Accepted{.run = run});
  delegate_to(taihu);
  say(wujiang, taihu, Confirm{.run = run});
  write_run(taihu, RunState::confirmed);
  start(taihu, run);
  write_run(taihu, RunState::started);
  say(taihu, wujiang, Progress{.run = run});
  checker.ended(taihu, run);
  write_run(taihu, RunState::finished);
  say(taihu, wujiang, Finished{.run = run});
  EXPECT_EQ(checker.unfinished().size(), 1u);
  write_job(Ended{.host = taihu});
  say(wujiang, taihu, FinishedAck{.run = run});
  EXPECT_TRUE(checker.unfinished().empty());
  EXPECT_FALSE(checker.violation()) << *checker.violation();
}

TEST_F(InvariantCheckerTest, TwoExecutorsAreNoticed) {
  prepare(taihu, 1);
  start(taihu, run_of(1, 1), OnPartition::rerun);
  prepare(suzhou, 2);
  start(suzhou, run_of(1, 2), OnPartition::rerun);
  expect_broken("runs twice");
}

TEST_F(InvariantCheckerTest, TwoExecutorsByAHumansWordAreNot) {
  prepare(taihu, 1);
  start(taihu, run_of(1, 1));
  checker.reran_by_hand(job_of(1));
  prepare(suzhou, 2);
  start(suzhou, run_of(1, 2));
  EXPECT_FALSE(checker.violation());
}

TEST_F(InvariantCheckerTest, ASecondStartOfOneRunIsNoticed) {
  prepare(taihu);
  start(taihu, run, OnPartition::rerun);
  checker.ended(taihu, run);
  start(taihu, run, OnPartition::rerun);
  expect_broken("started twice");
}

TEST_F(InvariantCheckerTest, ASecondStartOfAWaitJobIsNoticed) {
  prepare(taihu, 1);
  start(taihu, run_of(1, 1));
  checker.ended(taihu, run_of(1, 1));
  prepare(suzhou, 2);
  start(suzhou, run_of(1, 2));
  expect_broken("started again");
}

TEST_F(InvariantCheckerTest, AStartThatNobodyDelegatedIsNoticed) {
  write_run(taihu, RunState::accepted);
  start(taihu, run);
  expect_broken("had not delegated");
}

TEST_F(InvariantCheckerTest, AStartWithoutARecordIsNoticed) {
  delegate_to(taihu);
  start(taihu, run);
  expect_broken("without a record");
}

TEST_F(InvariantCheckerTest, AStartAfterItsHostSaidThatItDoesNotRunIsNoticed) {
  prepare(taihu);
  write_run(taihu, RunState::revoked);
  say(taihu, wujiang, Revoked{.run = run});
  start(taihu, run);
  expect_broken("does not run there");
}

TEST_F(InvariantCheckerTest, AnEndThatIsSaidWhileTheRunIsAliveIsNoticed) {
  prepare(taihu);
  start(taihu, run);
  write_run(taihu, RunState::finished);
  say(taihu, wujiang, Finished{.run = run});
  expect_broken("while the run was alive");
}

TEST_F(InvariantCheckerTest, ANodeThatIsGivenTwiceIsNoticed) {
  for (std::uint64_t number = 1; number <= 3; ++number) {
    const auto key = run_of(number, 1);
    checker.durable(wujiang, PutJob{{.id = key.job, .epoch = key.epoch, .state = Delegated{.host = taihu}}});
    write_run(taihu, RunState::confirmed, key);
    EXPECT_FALSE(checker.violation());
    start(taihu, key);
  }
  expect_broken("holds more than it has");
}

TEST_F(InvariantCheckerTest, AFinalStateThatChangesIsNoticed) {
  write_job(Ended{.host = taihu, .outcome = Outcome{.state = FinalState::completed}});
  write_job(Ended{.host = taihu, .outcome = Outcome{.state = FinalState::failed}});
  expect_broken("changed");
}

TEST_F(InvariantCheckerTest, AJobThatLivesAgainIsNoticed) {
  write_job(Ended{.host = taihu});
  write_job(Pending{});
  expect_broken("changed");
}

TEST_F(InvariantCheckerTest, AnEpochThatGoesBackwardsIsNoticed) {
  write_job(Pending{}, 2);
  write_job(Awarding{.host = taihu}, 1);
  expect_broken("backwards");
}

TEST_F(InvariantCheckerTest, AJobDroppedBeforeItsEndIsNoticed) {
  write_job(Pending{});
  checker.durable(wujiang, DropJob{job_of(1)});
  expect_broken("unfinished");
}

TEST_F(InvariantCheckerTest, ARunDroppedAliveIsNoticed) {
  write_run(taihu, RunState::confirmed);
  checker.durable(taihu, DropRun{run});
  expect_broken("while it was alive");
}

TEST_F(InvariantCheckerTest, AnAnswerToAUserBeforeTheDiskIsNoticed) {
  checker.acknowledged("k", job_of(1), {});
  expect_broken("before it was durable");
}

TEST_F(InvariantCheckerTest, OneKeyTwoJobsIsNoticed) {
  write_job(Pending{}, 0);
  checker.acknowledged("k", job_of(1), {});
  checker.durable(wujiang, PutJob{{.id = job_of(2)}});
  checker.acknowledged("k", job_of(2), {});
  expect_broken("became two jobs");
}

TEST_F(InvariantCheckerTest, EveryMessageBeforeItsRecordIsNoticed) {
  const auto noticed = [&](auto arrange, auto message, bool from_host) {
    checker = {};
    arrange();
    say(from_host ? taihu : wujiang, from_host ? wujiang : taihu, message);
    return checker.violation().has_value();
  };
  const auto nothing = [] {};
  const auto awarding = [&] { write_job(Awarding{.host = taihu}); };
  const auto delegated = [&] { delegate_to(taihu); };
  const auto accepted = [&] { write_run(taihu, RunState::accepted); };
  EXPECT_TRUE(noticed(nothing, Award{.tasks = {{.run = run}}}, false));
  EXPECT_TRUE(noticed(nothing, Accepted{.run = run}, true));
  EXPECT_TRUE(noticed(awarding, Confirm{.run = run}, false));
  EXPECT_TRUE(noticed(nothing, Progress{.run = run}, true));
  EXPECT_TRUE(noticed(accepted, Finished{.run = run}, true));
  EXPECT_TRUE(noticed(accepted, Return{.run = run}, true));
  EXPECT_TRUE(noticed(accepted, Revoked{.run = run}, true));
  EXPECT_FALSE(noticed(nothing, Revoked{.run = run}, true)) << "of an epoch without a record it leaves at once";
  EXPECT_TRUE(noticed(delegated, Revoke{.run = run}, false));
  EXPECT_TRUE(noticed(delegated, FinishedAck{.run = run}, false));
  EXPECT_TRUE(noticed(delegated, ReturnAck{.run = run}, false));
}

TEST_F(InvariantCheckerTest, APromiseIsKeptForEachTaskOfAnArray) {
  checker.durable(wujiang, PutJob{{.id = job_of(1)}});
  checker.acknowledged("k", job_of(1), {.tasks = {1, 2}});
  EXPECT_EQ(checker.unfinished().size(), 2u);
  checker.durable(wujiang, PutJob{{.id = job_of(1, 1), .state = Ended{}}});
  EXPECT_EQ(checker.unfinished(), std::vector{job_of(1, 2)});
}

struct FinishedRun : InvariantCheckerTest {
  void SetUp() override {
    prepare(taihu);
    start(taihu, run);
    write_run(taihu, RunState::finished);
  }
  void reopen() {
    checker.durable(taihu, PutRun{{.key = run, .state = RunState::started, .spared = true, .unconfirmed = true}});
  }
};

TEST_F(FinishedRun, MayNotReopenUnlessItsHostCrashedAfterDroppingIt) {
  checker.crashed(taihu);
  checker.durable(taihu, DropRun{run});
  checker.crashed(wujiang);
  reopen();
  expect_broken("the end of run");
}

TEST_F(FinishedRun, MayNotReopenWhileItIsOnRecord) {
  checker.crashed(taihu);
  reopen();
  expect_broken("the end of run");
}

TEST_F(FinishedRun, MayReopenOnceAfterADropAndACrash) {
  checker.durable(taihu, DropRun{run});
  checker.crashed(taihu);
  reopen();
  write_run(taihu, RunState::finished);
  EXPECT_FALSE(checker.violation());
  reopen();
  expect_broken("the end of run");
}

}  // namespace
}  // namespace hansa::sim
