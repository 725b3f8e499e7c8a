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

}  // namespace
}  // namespace hansa::test
