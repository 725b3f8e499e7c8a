#include "src/site/staging/checkpoints/checkpoint_watcher.hpp"

#include "tests/unit/site/staging/one_part.hpp"

namespace hansa::staging {
namespace {

struct WatchingACheckpoint : OnePart {
  WatchingACheckpoint() {
    work.write("ckpt/step", "41");
    watcher.start({run, "ckpt"});
  }

  const std::atomic<bool> not_cancelled{false};
  CheckpointWatcher watcher{context};
};

TEST_F(WatchingACheckpoint, TellsEachNewStateAndHoldsItUntilItIsDropped) {
  EXPECT_EQ(next<CheckpointMade>().state.bytes, 2u);
  state.write("next", "4200");
  std::filesystem::rename(state.path("next"), work.path("ckpt/step"));
  EXPECT_EQ(next<CheckpointMade>().state.bytes, 4u);
  EXPECT_NE(watcher.end(run), nullptr);
  EXPECT_FALSE(bundles->holders().empty());
  watcher.drop_states(run);
  EXPECT_TRUE(bundles->holders().empty());
}

TEST_F(WatchingACheckpoint, EndsWithTheLastWholeStateWhenTheFolderIsGone) {
  const auto made = next<CheckpointMade>();
  const auto watch = watcher.end(run);
  std::filesystem::remove_all(work.path("ckpt"));
  const auto last = watcher.last_state(run, *watch, not_cancelled);
  EXPECT_EQ(last.state.list, made.state.list);
  EXPECT_THAT(paths_in(last.files), testing::ElementsAre("ckpt", "ckpt/step"));
  EXPECT_NE(last.state.problem.text(), "");
}

}  // namespace
}  // namespace hansa::staging
