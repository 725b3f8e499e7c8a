#include "src/site/staging/checkpoints/checkpoint_puller.hpp"

#include "tests/unit/site/staging/one_part.hpp"

namespace hansa::staging {
namespace {

struct PullingACheckpoint : OnePart {
  PullingACheckpoint() { listener = &puller; }
  BringCheckpoint command_for(const std::string& step) {
    const auto files = at_peer({{"ckpt/step", step}});
    return {run, peer, {}, "ckpt", payload, {.list = {listed_at_peer(files)}, .list_bytes = encode(files).size()}};
  }

  CheckpointPuller puller{context, downloads};
};

TEST_F(PullingACheckpoint, PutsItAmongTheJobsInputsAndHoldsItUntilTheJobIsDropped) {
  puller.start(command_for("41"));
  const auto home = next<CheckpointHome>();
  ASSERT_TRUE(home.payload) << to_text(home.problem);
  EXPECT_THAT(paths_in(decode<JobPayload>(**home.payload)->inputs), testing::Contains("ckpt/step"));
  EXPECT_EQ(next<CheckpointProgress>().bytes, 2u);
  EXPECT_TRUE(checkpoints.has(checkpoint_arrival_holder(run.job)));
  puller.drop(run.job);
  EXPECT_TRUE(bundles->holders().empty());
}

TEST_F(PullingACheckpoint, ThatLostAFileBringsNoneAndSaysWhy) {
  peer_lost = {chunk_hash("41")};
  puller.start(command_for("41"));
  const auto home = next<CheckpointHome>();
  EXPECT_FALSE(home.payload);
  EXPECT_THAT(to_text(home.problem), testing::HasSubstr("gone"));
  EXPECT_TRUE(bundles->holders().empty());
}

TEST_F(PullingACheckpoint, GivesWayToANewerStateOnlyOnceTheRunIsOver) {
  puller.start(command_for("41"));
  auto newer = command_for("42");
  puller.give_up_replaced_by(newer);
  EXPECT_FALSE(puller.is_ending(run));
  newer.run_is_over = true;
  puller.give_up_replaced_by(newer);
  EXPECT_TRUE(puller.is_ending(run));
}

TEST_F(PullingACheckpoint, GivesWayToAStateOfAnotherRunOfItsJob) {
  auto command = command_for("41");
  puller.start(command);
  command.run.epoch = Epoch{2};
  puller.give_up_replaced_by(command);
  EXPECT_TRUE(puller.is_ending(run));
}

struct CheckpointOfOrganisation : OnePart {
  std::optional<ChunkOwner> party_of_run(const RunKey&) override { return party; }
  ChunkOwner party = ChunkOwner::user("mei");
};

TEST_F(CheckpointOfOrganisation, GetsHalfOfTheDiskAtMost) {
  const auto bytes = std::filesystem::space(state.path()).available / 3 * 2;
  EXPECT_TRUE(context.make_room_for_checkpoint("a", run, bytes, bytes).ok());
  party.group = party.id;
  EXPECT_FALSE(context.make_room_for_checkpoint("a", run, bytes, bytes).ok());
  EXPECT_TRUE(context.make_room_for_checkpoint("a", run, bytes / 2, bytes / 2).ok());
}

}  // namespace
}  // namespace hansa::staging
