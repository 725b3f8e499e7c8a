// The origin's side: what a run that lost its node left for the next one.
#include "tests/support/handoff_kit.hpp"

namespace hansa::test {
namespace {

struct CheckpointAtOrigin : testing::Test, OriginKit {};

Outcome died_with_outputs() {
  Outcome outcome{.state = FinalState::node_fail};
  outcome.outputs.bytes[0] = 1;
  return outcome;
}

TEST_F(CheckpointAtOrigin, AJobThatLostItsNodeWaitsForItsCheckpointAndThenGoesOnWithIt) {
  request.requeue = true;
  request.checkpoint = "ckpt";
  const auto id = started();
  const auto died = run(id);
  hear(taihu, Finished{.run = died, .outcome = died_with_outputs()});
  EXPECT_TRUE(pending(id));
  EXPECT_FALSE(origin.is_placeable(id));
  EXPECT_EQ(origin.waiting_reason(id), ReasonCode::checkpoint);
  expect_send<FinishedAck>(out, taihu);
  did([&] { origin.step(now, CheckpointHome{.run = died, .host = taihu, .payload = EncodedPayload("early")}, out); });
  EXPECT_TRUE(out.persist.empty()) << "the run's files would overwrite it";
  did([&] { origin.step(now, OutputsHome{.run = died, .payload = EncodedPayload("files"), .bundle_bytes = 9}, out); });
  EXPECT_EQ(*std::get<PutJobPayload>(out.persist.at(0)).payload, "files");
  const auto bring = all_of_type<BringCheckpoint>(out.staging).at(0);
  EXPECT_EQ(bring.run, died);
  EXPECT_EQ(bring.host, taihu);
  EXPECT_EQ(bring.folder, "ckpt");
  EXPECT_TRUE(durable<OutputsAck>(out, taihu).empty()) << "its host must keep them until they are home";
  hear(taihu, Finished{.run = died, .outcome = died_with_outputs()});
  EXPECT_TRUE(durable<OutputsAck>(out, taihu).empty());

  const CheckpointHome home{.run = died, .host = taihu, .payload = EncodedPayload("new"), .bundle_bytes = 77};
  did([&] { origin.step(now, home, out); });
  EXPECT_TRUE(origin.is_placeable(id));
  EXPECT_EQ(written(out, id)->request->bundle_bytes, 77u);
  EXPECT_EQ(*std::get<PutJobPayload>(out.persist.at(0)).payload, "new") << "before the record that counts on it";
  expect_send<OutputsAck>(out, taihu);
  did([&] { origin.step(now, home, out); });
  EXPECT_TRUE(out.persist.empty()) << "twice changes nothing";
  award(id);
  EXPECT_GT(run(id).epoch, died.epoch);
}

TEST_F(CheckpointAtOrigin, ACheckpointIsAskedForAgainAfterARestartAndNotWaitedForForEver) {
  request.requeue = true;
  request.checkpoint = "ckpt";
  const auto id = started();
  const auto died = run(id);
  hear(taihu, Finished{.run = died, .outcome = died_with_outputs()});
  did([&] { origin.step(now, OutputsHome{.run = died}, out); });
  restart();
  EXPECT_EQ(all_of_type<BringCheckpoint>(out.staging).size(), 1u);
  EXPECT_FALSE(origin.is_placeable(id));
  now.instant += std::chrono::minutes(11);
  did([&] { origin.tick(now, out); });
  EXPECT_TRUE(origin.is_placeable(id));
  EXPECT_NE(written(out, id)->reason.text().find("could not be fetched from taihu"), std::string::npos);
  did([&] { origin.step(now, CheckpointHome{.run = died, .host = taihu, .payload = EncodedPayload("late")}, out); });
  EXPECT_TRUE(out.persist.empty()) << "what comes too late changes nothing";
  expect_send<OutputsAck>(out, taihu);
}

TEST_F(CheckpointAtOrigin, AJobThatIsCancelledWhileItsCheckpointTravelsStaysCancelled) {
  request.requeue = true;
  request.checkpoint = "ckpt";
  const auto id = started();
  const auto died = run(id);
  hear(taihu, Finished{.run = died, .outcome = died_with_outputs()});
  did([&] { origin.step(now, OutputsHome{.run = died}, out); });
  cancel(id);
  EXPECT_TRUE(all_of_type<DropCheckpoint>(out.staging).at(0).keeps_copy);
  EXPECT_EQ(final_state(id), FinalState::cancelled);
  did([&] { origin.step(now, CheckpointHome{.run = died, .host = taihu, .payload = EncodedPayload("new")}, out); });
  EXPECT_EQ(final_state(id), FinalState::cancelled);
  EXPECT_TRUE(all_of_type<PutJobPayload>(out.persist).empty());
  expect_send<OutputsAck>(out, taihu);
}

TEST_F(CheckpointAtOrigin, ARunThatLeftNothingIsNotWaitedFor) {
  request.requeue = true;
  request.checkpoint = "ckpt";
  const auto id = started();
  hear(taihu, Finished{.run = run(id), .outcome = {.state = FinalState::node_fail}});
  EXPECT_TRUE(origin.is_placeable(id));
  expect_send<OutputsAck>(out, taihu);
}

TEST_F(CheckpointAtOrigin, AJobRunsAgainAfterItsOwnErrorOrTimeLimitAsOftenAsItsUserAllows) {
  request.retries.allowed = 2;
  const auto id = started();
  for (const auto state : {FinalState::failed, FinalState::timeout, FinalState::failed}) {
    EXPECT_FALSE(origin.has_ended(id));
    if (pending(id)) award(id);
    hear(taihu, Accepted{.run = run(id)});
    hear(taihu, Finished{.run = run(id), .outcome = {.state = state, .usage = {.elapsed = seconds(1)}}});
  }
  EXPECT_TRUE(origin.has_ended(id));
  EXPECT_EQ(run(id).epoch, Epoch{3});
  EXPECT_EQ(origin.submission_again(id, {}, "").request->retries, (Retries{.allowed = 2}));
}

TEST_F(CheckpointAtOrigin, TheUserIsToldOnceWhileNoCopySucceeds) {
  request.checkpoint = "ckpt";
  const auto id = started();
  const auto report = [&](const CheckpointState& state) {
    hear(taihu, Progress{.run = run(id), .phase = RunPhase::running, .checkpoint = state});
    return std::ranges::count(out.events, "checkpoint_not_copied", &FederationEvent::kind);
  };
  const CheckpointState stuck{.problem = quoting(ReasonCode::checkpoint_not_copied, "why", said("loss changes"))};
  EXPECT_EQ(report(stuck), 1);
  EXPECT_EQ(report({}), 0);
  EXPECT_EQ(origin.find(id)->record.checkpoint->problem, stuck.problem);
  EXPECT_EQ(report({.list = {ContentHash{}}}), 0);
  EXPECT_TRUE(origin.find(id)->record.checkpoint->problem.empty());
  EXPECT_EQ(report(stuck), 0);
}

TEST_F(CheckpointAtOrigin, TheSameRefusalOfAnObjectStoreAtASecondHostFailsTheJob) {
  const auto id = submit();
  const auto returned_by = [&](const SiteName& host, const char* code) {
    award(id, host);
    hear(host, Accepted{.run = run(id)});
    const Reason why{ReasonCode::objects_withheld, {{"place", "s3://lab"}, {"said", code}}};
    hear(host, Return{.run = run(id), .reason = ReturnReason::staging_failed, .text = why});
    return origin.has_ended(id);
  };
  EXPECT_FALSE(returned_by(taihu, "RequestTimeTooSkewed"));
  EXPECT_FALSE(returned_by({"kunshan"}, "KMS.DisabledException"));
  EXPECT_TRUE(returned_by(taihu, "KMS.DisabledException"));
}

}  // namespace
}  // namespace hansa::test
