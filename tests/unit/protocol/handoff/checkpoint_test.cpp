// What a job goes on from when its run is over before its time.
#include "tests/support/handoff_kit.hpp"

namespace hansa::test {
namespace {

CheckpointState state_of(std::uint8_t first, std::uint64_t bytes = 1'000) {
  CheckpointState state{.list = {{}}, .list_bytes = 10, .bytes = bytes, .written = {7}, .problem = {}};
  state.list[0].bytes[0] = first;
  return state;
}

class OriginCheckpoint : public ::testing::Test, public OriginKit {
 public:
  OriginCheckpoint() {
    request.requeue = true;
    request.checkpoint = "ckpt";
    request.bundle_bytes = 5;
  }
  Effects& say_state(const JobId& id, const CheckpointState& state) {
    return hear(taihu, Progress{.run = run(id), .phase = RunPhase::running, .checkpoint = state});
  }
  Effects& bring_home(const RunKey& from, const CheckpointState& state) {
    const CheckpointHome home{
        .run = from, .host = taihu, .payload = EncodedPayload("with it"), .bundle_bytes = 77, .state = state};
    return did([&] { origin.step(now, home, out); });
  }
  Effects& fail(const RunKey& from, const CheckpointState& left) {
    Outcome outcome{.state = FinalState::node_fail, .checkpoint = left};
    outcome.outputs.bytes[0] = 1;
    hear(taihu, Finished{.run = from, .outcome = outcome});
    return did([&] { origin.step(now, OutputsHome{.run = from}, out); });
  }
  std::vector<BringCheckpoint> brought() const { return all_of_type<BringCheckpoint>(out.staging); }
  const Checkpoint& checkpoint(const JobId& id) const { return *record(id).checkpoint; }
};

TEST_F(OriginCheckpoint, IsCopiedWhileTheRunGoesOnAndServesTheNextRunWhenItsHostIsLost) {
  const auto id = started();
  const auto first = run(id);
  say_state(id, state_of(1));
  ASSERT_EQ(brought().size(), 1u);
  EXPECT_EQ(brought()[0].state, state_of(1));
  EXPECT_FALSE(brought()[0].run_is_over);
  bring_home(first, state_of(1));
  EXPECT_EQ(*all_of_type<PutJobPayload>(out.persist).at(0).payload, "with it");
  EXPECT_TRUE(durable<OutputsAck>(out, taihu).empty()) << "the run goes on: its files are still needed";

  did([&] { EXPECT_TRUE(origin.rerun(now, id, out).ok()); });
  EXPECT_TRUE(origin.is_placeable(id)) << "the copy is here: there is nothing to wait for";
  award(id);
  EXPECT_EQ(checkpoint(id).resumed, (CheckpointSource{taihu, first.epoch, 1'000, {7}}));
}

TEST_F(OriginCheckpoint, OfANewerStateIsCopiedOnceTheOlderOneIsHere) {
  const auto id = started();
  say_state(id, state_of(1));
  say_state(id, state_of(2));
  bring_home(run(id), state_of(1));
  ASSERT_EQ(brought().size(), 1u);
  EXPECT_EQ(brought()[0].state, state_of(2));
  bring_home(run(id), state_of(2));
  EXPECT_TRUE(brought().empty());
  say_state(id, state_of(2));
  EXPECT_TRUE(brought().empty()) << "what is here is not fetched again";
}

TEST_F(OriginCheckpoint, ThatIsHereAlreadyDelaysNothingWhenTheNodeFails) {
  const auto id = started();
  say_state(id, state_of(1));
  bring_home(run(id), state_of(1));
  fail(run(id), state_of(1));
  EXPECT_TRUE(origin.is_placeable(id));
  EXPECT_TRUE(brought().empty());
  expect_send<OutputsAck>(out, taihu);
}

TEST_F(OriginCheckpoint, ThatIsNotWholeLeavesTheLastWholeOneAndTheReasonSaysWhy) {
  const auto id = started();
  const auto first = run(id);
  say_state(id, state_of(1));
  bring_home(first, state_of(1));
  fail(first, {.list = {}, .written = {}, .problem = said("'model' is a pipe")});
  EXPECT_TRUE(origin.is_placeable(id));
  EXPECT_NE(record(id).reason.text().find("'model' is a pipe"), std::string::npos) << record(id).reason.text();
  award(id);
  EXPECT_EQ(checkpoint(id).resumed.epoch, first.epoch);
  EXPECT_EQ(checkpoint(id).problem.text(), "'model' is a pipe") << "people ask when the job runs again";
}

TEST_F(OriginCheckpoint, IsWaitedForAsLongAsItsHostAnswers) {
  const auto id = started();
  const auto first = run(id);
  fail(first, state_of(1));
  pass(std::chrono::hours(20));
  EXPECT_EQ(origin.waiting_reason(id), ReasonCode::checkpoint);
  did([&] { origin.step(now, CheckpointProgress{.run = first, .bytes = 400}, out); });
  EXPECT_EQ(origin.checkpoint_bytes_here(id), 400u);
  bring_home(first, state_of(1));
  EXPECT_TRUE(origin.is_placeable(id));
}

TEST_F(OriginCheckpoint, OfASilentHostIsWaitedForAsLongAsBytesComeAndTenMinutesMore) {
  const auto id = started();
  const auto first = run(id);
  fail(first, state_of(1));
  did([&] { origin.host_suspect(now, taihu, out); });
  pass(minutes(9));
  did([&] { origin.step(now, CheckpointProgress{.run = first, .bytes = 1}, out); });
  pass(minutes(9));
  EXPECT_FALSE(origin.is_placeable(id));
  origin.host_reachable(now, taihu);
  pass(minutes(60));
  EXPECT_FALSE(origin.is_placeable(id)) << "it answers again";
  did([&] { origin.host_suspect(now, taihu, out); });
  pass(minutes(11));
  EXPECT_TRUE(origin.is_placeable(id));
  EXPECT_EQ(checkpoint(id).problem.text(), "its checkpoint could not be fetched from taihu");
}

TEST_F(OriginCheckpoint, IsNotWaitedForWhenAPersonGivesItsHostUp) {
  const auto impatient = started();
  fail(run(impatient), state_of(1));
  did([&] { EXPECT_TRUE(origin.rerun(now, impatient, out).ok()); });
  EXPECT_TRUE(origin.is_placeable(impatient));
  const auto forgotten = started();
  fail(run(forgotten), state_of(1));
  did([&] { origin.forget(now, taihu, Comeback::possible, out); });
  EXPECT_TRUE(origin.is_placeable(forgotten));
}

TEST_F(OriginCheckpoint, OfAnEarlierRunNeverReplacesThatOfALaterOne) {
  const auto id = started();
  const auto first = run(id);
  fail(first, state_of(1));
  did([&] { EXPECT_TRUE(origin.rerun(now, id, out).ok()); });
  award(id);
  bring_home(first, state_of(1));
  EXPECT_TRUE(out.persist.empty());
  expect_send<OutputsAck>(out, taihu);
}

TEST_F(OriginCheckpoint, ThatComesAfterTheEndDoesNotLetTheHostDropResults) {
  const auto id = started();
  Outcome outcome{.state = FinalState::completed};
  outcome.outputs.bytes[0] = 1;
  hear(taihu, Finished{.run = run(id), .outcome = outcome});
  EXPECT_EQ(all_of_type<DropCheckpoint>(out.staging).size(), 1u) << "nothing goes on from it";
  bring_home(run(id), state_of(1));
  EXPECT_TRUE(durable<OutputsAck>(out, taihu).empty()) << "its results are still on their way";
  EXPECT_TRUE(out.persist.empty());
}

TEST_F(OriginCheckpoint, IsNoPartOfAJobThatIsSubmittedAgain) {
  const auto id = started();
  say_state(id, state_of(1));
  bring_home(run(id), state_of(1));
  EXPECT_EQ(record(id).request->bundle_bytes, 77u);
  hear(taihu, Finished{.run = run(id), .outcome = {.state = FinalState::failed}});
  EXPECT_EQ(origin.submission_again(id, {}, "").request->bundle_bytes, 5u);
}

TEST_F(OriginCheckpoint, IsAskedForAgainAfterARestart) {
  const auto id = started();
  fail(run(id), state_of(1));
  restart();
  ASSERT_EQ(brought().size(), 1u);
  EXPECT_EQ(brought()[0].state, state_of(1));
  EXPECT_TRUE(brought()[0].run_is_over);
}

class HostCheckpoint : public ::testing::Test, public HostKit {
 public:
  HostCheckpoint() { request.checkpoint = "ckpt"; }
  const RunKey run = run_of(1, 1);
};

TEST_F(HostCheckpoint, IsWatchedWhileTheRunGoesOnAlsoAfterARestart) {
  start(run);
  ASSERT_EQ(all_of_type<WatchCheckpoint>(out.staging).size(), 1u);
  EXPECT_EQ(all_of_type<WatchCheckpoint>(out.staging)[0].folder, "ckpt");
  restart();
  found(run, FoundState::running);
  EXPECT_EQ(all_of_type<WatchCheckpoint>(out.staging).size(), 1u);
}

TEST_F(HostCheckpoint, CostsAJobWithoutOneNothing) {
  request.checkpoint = "";
  start(run);
  EXPECT_TRUE(out.staging.empty());
}

TEST_F(HostCheckpoint, IsToldToTheOriginAndAgainWhenThatIsBack) {
  start(run);
  event(CheckpointMade{.run = run, .state = state_of(3)});
  EXPECT_EQ(*expect_send<Progress>(out, wujiang).checkpoint, state_of(3));
  did([&] { host.origin_reachable(now, wujiang, out); });
  EXPECT_EQ(*expect_send<Progress>(out, wujiang).checkpoint, state_of(3));
}

TEST_F(HostCheckpoint, IsPartOfTheOutcome) {
  start(run);
  end(run, {.state = FinalState::node_fail});
  event(OutputsCollected{.run = run, .outputs = {}, .missing = {}, .unmatched = {}, .checkpoint = state_of(4)});
  EXPECT_EQ(*expect_send<Finished>(out, wujiang).outcome.checkpoint, state_of(4));
  event(CheckpointMade{.run = run, .state = state_of(5)});
  EXPECT_TRUE(says_nothing(out)) << "the run is over";
}

}  // namespace
}  // namespace hansa::test
