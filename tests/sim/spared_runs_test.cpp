// Sites whose runs outlive their daemon's disk, as under Slurm. Every backup is older than every job.
#include <gtest/gtest.h>

#include "tests/sim/small.hpp"

namespace hansa::sim {
namespace {

using namespace std::chrono_literals;

struct SparedRuns : Small {
  std::vector<DiskImage> backups;

  SparedRuns() {
    spares_runs = true;
    plan.duration = 5min;
    found({1, 1, 1});
    for (const auto& each : federation.sites()) backups.push_back(each->back_up());
  }
  JobRequest at(std::size_t host) {
    auto wanted = request();
    wanted.resources.time_limit = 1h;
    wanted.wishes.sites = {site(host).name()};
    return wanted;
  }
  JobId place(const JobRequest& wanted) {
    const auto id = submit(0, wanted);
    pass(5s);
    return id;
  }
  void restore(std::size_t index, Duration away = 0s) {
    federation.restore(site(index), backups[index]);
    pass(away);
    federation.start(site(index));
  }
  JobId present(const JobId& id) { return {.store = site(0).disk().id(), .number = id.number}; }
  bool act(JobAct what, const JobId& id) {
    bool is_done = false;
    site(0).call({.user = "mei"}, ActOnJob{.act = what, .job = {site(0).name(), id.number}},
                 [&](const ApiReply& reply) { is_done = reply.ok(); });
    pass(10s);
    return is_done;
  }
  void expect_one_whole_run(const JobId& id) {
    pass(6min);
    ASSERT_NE(site(0).controller().origin().find(present(id)), nullptr);
    ASSERT_TRUE(completed(0, present(id)));
    const auto& record = job(0, present(id));
    EXPECT_EQ(run_key(record), (RunKey{id, Epoch{1}}));
    EXPECT_TRUE(std::get<Ended>(record.state).outcome->missing.empty());
    EXPECT_EQ(federation.unrest(), std::vector<std::string>());
  }
};

TEST_F(SparedRuns, AGuestGoesOn) {
  const auto id = place(at(1));
  restore(1);
  expect_one_whole_run(id);
}

TEST_F(SparedRuns, AGuestThatIsCancelledDuringTheRestoreEndsWithItsHostsReport) {
  for (const auto away : {1s, 20s, 90s}) {
    const auto id = place(at(1));
    federation.restore(site(1), backups[1]);
    ASSERT_TRUE(act(JobAct::cancel, id));
    pass(away);
    federation.start(site(1));
    pass(2min);
    const auto& ended = std::get<Ended>(job(0, id).state);
    EXPECT_EQ(ended.outcome->state, FinalState::cancelled);
    EXPECT_EQ(ended.host, site(1).name());
    EXPECT_GT(ended.outcome->usage.elapsed, away);
    backups[1] = site(1).back_up();
  }
}

TEST_F(SparedRuns, AnOwnJobGoesOn) {
  const auto id = place(at(0));
  restore(0);
  expect_one_whole_run(id);
}

TEST_F(SparedRuns, AGuestThatEndedMeanwhileIsReported) {
  const auto id = place(at(1));
  restore(1, 10min);
  expect_one_whole_run(id);
}

TEST_F(SparedRuns, AGuestGoesOnWhenItsOriginIsRestoredToo) {
  const auto id = place(at(1));
  restore(0);
  restore(1);
  expect_one_whole_run(id);
}

TEST_F(SparedRuns, ALeaseIsRenewedAgain) {
  auto wanted = at(1);
  wanted.on_partition = OnPartition::rerun;
  wanted.lease = 3min;
  const auto id = place(wanted);
  restore(1);
  expect_one_whole_run(id);
}

TEST_F(SparedRuns, ARunThatItsOriginHasGivenUpIsStopped) {
  const auto id = place(at(1));
  federation.crash(site(1), &SimSite::crash);
  federation.checker().reran_by_hand(id);
  ASSERT_TRUE(act(JobAct::rerun, id));
  restore(1);
  pass(2min);
  EXPECT_EQ(site(1).disk().runs().at({id, Epoch{1}}).state, RunState::revoked);
}

TEST_F(SparedRuns, ARunWaitsUnconfirmedAcrossARestartWhileItsOriginIsAway) {
  const auto id = place(at(1));
  federation.crash(site(0), &SimSite::crash);
  restore(1);
  pass(1min);
  federation.crash(site(1), &SimSite::crash);
  federation.start(site(1));
  pass(1min);
  EXPECT_TRUE(site(1).disk().runs().at({id, Epoch{1}}).unconfirmed);
  federation.start(site(0));
  expect_one_whole_run(id);
}

TEST_F(SparedRuns, ALaterJobCanBeCancelledWhileAThirdSiteIsSilent) {
  const auto id = place(at(1));
  federation.crash(site(2), &SimSite::crash);
  restore(0);
  pass(2min);
  ASSERT_EQ(site(1).machine().alive(), 1u);
  EXPECT_TRUE(act(JobAct::cancel, id));
  EXPECT_EQ(site(1).machine().alive(), 0u);
}

TEST_F(SparedRuns, ALaterJobThatNeverRanIsListedAndNeverPlaced) {
  place(at(0));
  const auto id = place(at(0));
  restore(0);
  pass(10min);
  EXPECT_EQ(site(0).controller().origin().waiting_reason(present(id)), ReasonCode::not_in_backup);
  EXPECT_FALSE(act(JobAct::rerun, id));
  EXPECT_TRUE(act(JobAct::cancel, id));
}

TEST_F(SparedRuns, AJobThatOnlyPeersTellOfHasNoAccount) {
  auto wanted = at(1);
  wanted.home.edit().account = "mei";
  const auto id = place(wanted);
  restore(0);
  expect_one_whole_run(id);
  EXPECT_EQ(job(0, present(id)).request->home->account, "");
}

TEST_F(SparedRuns, ANewJobDoesNotTakeTheNumberOfALaterOne) {
  const auto id = place(at(1));
  for (const std::size_t peer : {1u, 2u}) federation.network().cut(site(0).name(), site(peer).name());
  restore(0);
  pass(6s);
  EXPECT_GT(submit(0, at(0)).number, id.number);
  federation.network().heal_all();
  expect_one_whole_run(id);
}

}  // namespace
}  // namespace hansa::sim
