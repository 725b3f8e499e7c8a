// The origin's side: runs that ended, and what becomes of their jobs.
#include "hansa/types/missing_results.hpp"
#include "tests/support/handoff_kit.hpp"

namespace hansa::test {
namespace {

struct OriginFinish : testing::Test, OriginKit {};

TEST_F(OriginFinish, FinishedIsStoredThenAcknowledged) {
  const auto id = delegated();
  hear(taihu, Finished{.run = run(id), .outcome = {.state = FinalState::failed, .exit = {.code = 3}}});
  EXPECT_EQ(std::get<Ended>(written(out, id)->state).outcome->exit.code, 3);
  EXPECT_EQ(std::get<Ended>(written(out, id)->state).host, taihu);
  expect_send<FinishedAck>(out, taihu);
  expect_send<OutputsAck>(out, taihu);  // there are none to fetch
}

TEST_F(OriginFinish, OutputsArePulledThenAcknowledged) {
  const auto id = delegated();
  Outcome outcome;
  outcome.outputs.bytes[0] = 1;
  hear(taihu, Finished{.run = run(id), .outcome = outcome});
  EXPECT_FALSE(state<Ended>(id)->outputs_home);
  EXPECT_EQ(all_of_type<PullOutputs>(out.staging).at(0).host, taihu);
  EXPECT_TRUE(durable<OutputsAck>(out, taihu).empty());
  hear(taihu, Finished{.run = run(id), .outcome = outcome});
  EXPECT_TRUE(durable<OutputsAck>(out, taihu).empty()) << "the host must keep them until they are home";
  restart();
  EXPECT_EQ(all_of_type<PullOutputs>(out.staging).size(), 1u) << "pulled again after a restart";
  did([&] { origin.step(now, OutputsHome{run(id), {}}, out); });
  EXPECT_TRUE(std::get<Ended>(written(out, id)->state).outputs_home);
  expect_send<OutputsAck>(out, taihu);
  did([&] { origin.step(now, OutputsHome{run(id), {}}, out); });
  EXPECT_TRUE(out.persist.empty());
}

TEST_F(OriginFinish, FinishedWhileAwardingCannotBeAndIsIgnored) {
  const auto id = awarded();
  hear(taihu, Finished{.run = run(id)});
  EXPECT_TRUE(does_nothing(out));
  EXPECT_TRUE(state<Awarding>(id));
}

TEST_F(OriginFinish, ARunCancelledByAWishedRevokeLeavesTheJobPending) {
  const auto id = started();
  did([&] { origin.host_store_changed(now, taihu, store_of(9), out); });
  hear(taihu, Finished{.run = run(id), .outcome = {.state = FinalState::cancelled}});
  EXPECT_TRUE(pending(id));
  expect_send<FinishedAck>(out, taihu);
}

TEST_F(OriginFinish, ARunThatEndedByItselfBeforeTheRevokeCounts) {
  const auto id = started();
  cancel(id);
  hear(taihu, Finished{.run = run(id), .outcome = {.state = FinalState::completed}});
  EXPECT_EQ(final_state(id), FinalState::completed);
}

TEST_F(OriginFinish, ANodeThatFailsPlacesTheJobAgainOnlyIfItAllowsIt) {
  const auto id = started();
  hear(taihu, Finished{.run = run(id), .outcome = {.state = FinalState::node_fail}});
  EXPECT_EQ(final_state(id), FinalState::node_fail);
  request.requeue = true;
  const auto again = started();
  hear(taihu, Finished{.run = run(again), .outcome = {.state = FinalState::node_fail}});
  EXPECT_TRUE(pending(again));
}

TEST_F(OriginFinish, ARunThatWasPreemptedIsPlacedAgainUnderAHigherEpochIfItsJobAllowsIt) {
  const auto id = started();
  hear(taihu, Finished{.run = run(id), .outcome = {.state = FinalState::preempted}});
  EXPECT_EQ(final_state(id), FinalState::preempted);
  request.requeue = true;
  const auto again = started();
  const auto before = run(again).epoch;
  hear(taihu, Finished{.run = run(again), .outcome = {.state = FinalState::preempted}});
  EXPECT_TRUE(pending(again));
  EXPECT_EQ(written(out, again)->reason.text(), "preempted at taihu");
  expect_send<FinishedAck>(out, taihu);
  award(again);
  EXPECT_GT(run(again).epoch, before);
}

TEST_F(OriginFinish, FinalIsFinal) {
  const auto id = finished();
  const auto before = record(id);
  hear(taihu, Finished{.run = run(id), .outcome = {.state = FinalState::failed}});
  hear(taihu, Revoked{.run = run(id)});
  hear(taihu, Return{.run = run(id)});
  hear(taihu, Accepted{.run = run(id)});
  did([&] {
    EXPECT_FALSE(origin.cancel(now, id, out).ok());
    EXPECT_FALSE(origin.hold(now, id, out).ok());
    EXPECT_FALSE(origin.rerun(now, id, out).ok());
    EXPECT_FALSE(origin.release(now, id, out).ok());
  });
  EXPECT_EQ(record(id), before);
}

TEST_F(OriginFinish, WhatIsMissingIsStoredWithTheOutcomeAndItsStateStays) {
  const auto id = delegated();
  Outcome outcome;
  outcome.outputs.bytes[0] = 1;
  add_missing(outcome, {.count = 1, .named = {{"a", said("was not made by the job")}}});
  hear(taihu, Finished{.run = run(id), .outcome = outcome});
  const MissingResults lost{.count = 1, .named = {{"b", said("changed while it was being read")}}};
  did([&] { origin.step(now, OutputsHome{run(id), lost}, out); });
  const auto ended = std::get<Ended>(written(out, id)->state);
  EXPECT_TRUE(ended.outputs_home);
  EXPECT_EQ(ended.outcome->state, FinalState::completed);
  EXPECT_EQ(ended.outcome->missing.count, 2u);
  EXPECT_EQ(written(out, id)->reason.text(), "'a' was not made by the job; 'b' changed while it was being read");
  did([&] { origin.step(now, OutputsHome{run(id), lost}, out); });
  EXPECT_TRUE(out.persist.empty()) << "said again, it is still one";
}

}  // namespace
}  // namespace hansa::test
