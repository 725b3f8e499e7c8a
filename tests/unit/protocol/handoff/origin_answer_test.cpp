// The origin's side: what a host says of a run that has not ended, cell by cell of the contract's table.
#include "tests/support/handoff_kit.hpp"

namespace hansa::test {
namespace {

struct OriginAnswer : testing::Test, OriginKit {};

// --- Accepted -------------------------------------------------------------------------------------------------------

TEST_F(OriginAnswer, AcceptedIsStoredThenConfirmed) {
  const auto id = awarded();
  hear(taihu, Accepted{.run = first(id), .number = number(3)});
  EXPECT_TRUE(std::holds_alternative<Delegated>(written(out, id)->state));
  EXPECT_EQ(expect_send<Confirm>(out, taihu).number, number(3));
}

TEST_F(OriginAnswer, AcceptedTwiceIsConfirmedAgainAndStoredOnce) {
  const auto id = delegated();
  hear(taihu, Accepted{.run = first(id), .number = number(4)});
  EXPECT_EQ(expect_send<Confirm>(out, taihu).number, number(4));
  EXPECT_TRUE(out.persist.empty());
}

TEST_F(OriginAnswer, AcceptedUnderAWishIsAnsweredByItsRevoke) {
  const auto moved = delegated();
  did([&] { origin.move(now, moved, out); });
  hear(taihu, Accepted{.run = run(moved), .number = number(5)});
  EXPECT_EQ(expect_send<Revoke>(out, taihu).mode, RevokeMode::if_not_started);
  const auto cancelled = delegated();
  cancel(cancelled);
  hear(taihu, Accepted{.run = run(cancelled), .number = number(6)});
  EXPECT_EQ(expect_send<Revoke>(out, taihu).mode, RevokeMode::always);
  EXPECT_TRUE(durable<Confirm>(out, taihu).empty());
}

TEST_F(OriginAnswer, AcceptedOfAnyOtherEpochOrJobIsRevokedIfNotStarted) {
  const auto id = given_up();
  const auto expect_revoke = [&](const RunKey& run) {
    hear(taihu, Accepted{.run = run, .number = number(1)});
    const auto revoke = expect_send<Revoke>(out, taihu);
    EXPECT_EQ(revoke.run, run);
    EXPECT_EQ(revoke.mode, RevokeMode::if_not_started);
    EXPECT_TRUE(out.persist.empty());
  };
  expect_revoke(first(id));          // an older epoch
  expect_revoke(first(finished()));  // a final job
  expect_revoke(run_of(77, 1));      // an unknown job
}

TEST_F(OriginAnswer, AcceptedFromAnotherSiteIsNotThisEpochsHost) {
  const auto id = awarded();
  hear(suzhou, Accepted{.run = first(id), .number = number(1)});
  expect_send<Revoke>(out, suzhou);
  EXPECT_TRUE(state<Awarding>(id));
}

// --- Progress -------------------------------------------------------------------------------------------------------

TEST_F(OriginAnswer, ProgressIsShownAndTheStartIsStoredOnce) {
  const auto id = delegated();
  hear(taihu, Progress{.run = first(id), .phase = RunPhase::queued});
  EXPECT_TRUE(out.persist.empty());
  hear(taihu, Progress{.run = first(id), .phase = RunPhase::running, .where = "cpu[1]"});
  EXPECT_TRUE(std::get<Delegated>(written(out, id)->state).started);
  EXPECT_EQ((*origin.find(id)->dealings->progress)->where, "cpu[1]");
  hear(taihu, Progress{.run = first(id), .phase = RunPhase::running});
  EXPECT_TRUE(out.persist.empty());
}

TEST_F(OriginAnswer, AStoredStartThatProvesFarOffIsCorrected) {
  const auto id = delegated();
  hear(taihu, Progress{.run = first(id), .phase = RunPhase::running});
  hear(taihu, Progress{.run = first(id), .phase = RunPhase::running, .since = minutes(60)});
  EXPECT_EQ(std::get<Delegated>(written(out, id)->state).started_at.unix_ms, Now(now).wall.unix_ms - 3'600'000);
}

TEST_F(OriginAnswer, ALateProgressDoesNotShowARunningJobAsWaiting) {
  const auto id = delegated();
  hear(taihu, Progress{.run = first(id), .phase = RunPhase::running});
  hear(taihu, Progress{.run = first(id), .phase = RunPhase::starting});
  EXPECT_EQ((*origin.find(id)->dealings->progress)->phase, RunPhase::running);
}

TEST_F(OriginAnswer, RunningDropsAnIfNotStarted) {
  const auto id = delegated();
  did([&] { origin.move(now, id, out); });
  hear(taihu, Progress{.run = first(id), .phase = RunPhase::running});
  EXPECT_EQ(std::get<Delegated>(written(out, id)->state).wish, Wish::none);
  pass(minutes(1));
  EXPECT_TRUE(durable<Revoke>(out, taihu).empty());
}

TEST_F(OriginAnswer, RunningDoesNotDropACancel) {
  const auto id = delegated();
  cancel(id);
  hear(taihu, Progress{.run = first(id), .phase = RunPhase::running});
  EXPECT_EQ(state<Delegated>(id)->wish, Wish::revoke);
}

TEST_F(OriginAnswer, ProgressOfAnyOtherEpochIsNothing) {
  const auto id = given_up();
  for (const auto& run : {first(id), first(finished()), run_of(77, 1)}) {
    hear(taihu, Progress{.run = run, .phase = RunPhase::running});
    EXPECT_TRUE(does_nothing(out));
  }
  const auto waiting = awarded();
  hear(taihu, Progress{.run = first(waiting), .phase = RunPhase::running});
  EXPECT_TRUE(does_nothing(out)) << "while Awarding it cannot be";
}

// --- Refused, Revoked, Return ---------------------------------------------------------------------------------------

TEST_F(OriginAnswer, AHostThatDoesNotRunItLeavesTheJobPending) {
  for (const bool accepted : {false, true}) {
    for (int which = 0; which < 3; ++which) {
      const auto id = accepted ? delegated() : awarded();
      if (which == 0) hear(taihu, Refused{.run = run(id)});
      if (which == 1) hear(taihu, Revoked{.run = run(id)});
      if (which == 2) hear(taihu, Return{.run = run(id)});
      EXPECT_TRUE(std::holds_alternative<Pending>(written(out, id)->state));
      EXPECT_TRUE(record(id).duties.empty());
      EXPECT_EQ(durable<ReturnAck>(out, taihu).size(), which == 2 ? 1u : 0u);
    }
  }
}

TEST_F(OriginAnswer, ACancelledJobThatComesBackIsCancelled) {
  for (int which = 0; which < 3; ++which) {
    const auto id = delegated();
    cancel(id);
    if (which == 0) hear(taihu, Refused{.run = run(id)});
    if (which == 1) hear(taihu, Revoked{.run = run(id)});
    if (which == 2) hear(taihu, Return{.run = run(id)});
    EXPECT_EQ(final_state(id), FinalState::cancelled);
  }
}

TEST_F(OriginAnswer, AnAnswerOfAnEpochThatIsOverEndsItsDuty) {
  for (int which = 0; which < 4; ++which) {
    const auto id = given_up();
    if (which == 0) hear(taihu, Refused{.run = first(id)});
    if (which == 1) hear(taihu, Revoked{.run = first(id)});
    if (which == 2) hear(taihu, Return{.run = first(id)});
    if (which == 3) hear(taihu, Finished{.run = first(id)});
    EXPECT_TRUE(written(out, id)->duties.empty());
    EXPECT_TRUE(pending(id));
    EXPECT_EQ(durable<ReturnAck>(out, taihu).size(), which == 2 ? 1u : 0u);
    EXPECT_EQ(durable<FinishedAck>(out, taihu).size(), which == 3 ? 1u : 0u);
    pass(minutes(1));
    EXPECT_TRUE(says_nothing(out));
  }
}

TEST_F(OriginAnswer, OnlyTheHostOfAnEpochAnswersForIt) {
  const auto id = given_up();
  hear(suzhou, Revoked{.run = first(id)});
  EXPECT_EQ(record(id).duties.size(), 1u);
  const auto other = delegated();
  hear(suzhou, Revoked{.run = run(other)});
  hear(suzhou, Refused{.run = run(other)});
  hear(suzhou, Return{.run = run(other)});
  hear(suzhou, Finished{.run = run(other)});
  EXPECT_TRUE(state<Delegated>(other));
}

TEST_F(OriginAnswer, AnAnswerTwiceChangesNothing) {
  const auto id = delegated();
  hear(taihu, Return{.run = run(id)});
  hear(taihu, Return{.run = run(id)});
  expect_send<ReturnAck>(out, taihu);
  EXPECT_TRUE(out.persist.empty());
  const auto done = finished();
  hear(taihu, Finished{.run = run(done)});
  expect_send<FinishedAck>(out, taihu);
  EXPECT_TRUE(out.persist.empty());
}

TEST_F(OriginAnswer, ReturnAndFinishedOfUnknownJobsAreAcknowledgedSoThatTheHostCanLetGo) {
  hear(taihu, Return{.run = run_of(77, 1)});
  expect_send<ReturnAck>(out, taihu);
  hear(taihu, Finished{.run = run_of(77, 1)});
  expect_send<FinishedAck>(out, taihu);
  expect_send<OutputsAck>(out, taihu);
  hear(taihu, Revoked{.run = run_of(77, 1)});
  hear(taihu, Refused{.run = run_of(77, 1)});
  EXPECT_TRUE(does_nothing(out));
}

TEST_F(OriginAnswer, AHostThatLostAStartedRunWithItsStoreFailedTheJob) {
  const auto id = started();
  hear(taihu, Revoked{.run = run(id)});
  EXPECT_EQ(final_state(id), FinalState::node_fail);
  request.requeue = true;
  const auto again = started();
  hear(taihu, Revoked{.run = run(again)});
  EXPECT_TRUE(pending(again));
}

}  // namespace
}  // namespace hansa::test
