// The host's operator cancels a run (H27a).
#include "tests/support/handoff_kit.hpp"

namespace hansa::test {
namespace {

struct HostCancel : testing::Test, HostKit {
  const RunKey run = run_of(1, 1);
  const Reason why{ReasonCode::cancelled_by_operator, {{"site", "taihu"}, {"why", "smoke"}}};

  void order() {
    did([&] { host.cancel(now, run, why, out); });
  }
  void expect_cancelled() {
    const auto outcome = expect_send<Finished>(out, wujiang).outcome;
    EXPECT_EQ(outcome.state, FinalState::cancelled);
    EXPECT_EQ(outcome.reason.text(), "cancelled by the operator of taihu: smoke");
  }
  void expect_stopped(bool by_lease = false) {
    EXPECT_EQ(all_of_type<StopRun>(out.backend).size(), 1u);
    EXPECT_TRUE(durable<Finished>(out, wujiang).empty());
    event(RunEnded{.run = run, .by_lease = by_lease});
    event(OutputsCollected{.run = run});
    expect_cancelled();
  }
};

TEST_F(HostCancel, ARunningRunIsStoppedBeforeItsEndIsSaid) {
  start(run);
  order();
  expect_stopped();
  order();
  EXPECT_TRUE(does_nothing(out));
}

TEST_F(HostCancel, ALeaseThatEndsDuringTheStopDoesNotSendTheJobElsewhere) {
  start(run);
  order();
  expect_stopped(true);
}

TEST_F(HostCancel, ARunThatFetchesItsFilesEndsAtOnceAndDropsThem) {
  request.bundle_bytes = 1;
  confirm(run);
  order();
  expect_cancelled();
  EXPECT_EQ(all_of_type<DropRunFiles>(out.staging).size(), 1u);
  event(InputsReady{.run = run});
  EXPECT_TRUE(issue_start(run).backend.empty());
}

TEST_F(HostCancel, AnUnconfirmedRunIsGivenBack) {
  accept(run);
  order();
  EXPECT_EQ(expect_send<Return>(out, wujiang).reason, ReturnReason::operator_order);
}

TEST_F(HostCancel, ARunThatTheBackendHasEndsOnceTheClaimIsWon) {
  confirm_and_issue_start(run);
  order();
  EXPECT_TRUE(says_nothing(out));
  event(ClaimDecided{.run = run, .won = true});
  expect_cancelled();
}

TEST_F(HostCancel, ARunThatWinsTheClaimIsStopped) {
  confirm_and_issue_start(run);
  order();
  event(ClaimDecided{.run = run, .won = false});
  expect_stopped();
}

TEST_F(HostCancel, TheOrderOutlastsARestartWhateverBecameOfTheStart) {
  confirm_and_issue_start(run);
  order();
  const auto stored = written(out, run).value_or(RunRecord{});
  const auto come_back = [&](FoundState as) {
    restart_from({stored});
    found(run, as);
  };
  come_back(FoundState::running);
  expect_stopped();
  come_back(FoundState::claimed);
  expect_cancelled();
  come_back(FoundState::never_started);
  EXPECT_TRUE(all_of_type<StartRun>(out.backend).empty());
  event(ClaimDecided{.run = run, .won = true});
  expect_cancelled();
}

TEST_F(HostCancel, AnOrderWaitsUntilTheBackendHasFoundTheRun) {
  start(run);
  restart();
  order();
  EXPECT_TRUE(out.backend.empty());
  found(run, FoundState::running);
  expect_stopped();
}

TEST_F(HostCancel, TheEndOfASparedRunIsRepeatedUntilItsOriginHasGivenItUp) {
  host.set_store(store_of(2), true);
  did([&] { host.take_spared(now, {.run = run, .origin = wujiang}, out); });
  order();
  pass(seconds(10));
  event(RunEnded{.run = run});
  ASSERT_EQ(state(run), RunState::revoked);
  hear(wujiang, Revoke{.run = run, .after_restore = true});
  pass(minutes(60));
  pass(seconds(10));
  EXPECT_FALSE(durable<Revoked>(out, wujiang).empty());
  EXPECT_FALSE(durable<Accepted>(out, wujiang).empty());
  revoke(run);
  pass(minutes(11));
  EXPECT_TRUE(out.send_durable.empty());
  EXPECT_TRUE(host.runs().empty());
}

}  // namespace
}  // namespace hansa::test
