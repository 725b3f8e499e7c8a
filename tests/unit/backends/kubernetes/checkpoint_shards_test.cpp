#include "src/backends/kubernetes/checkpoint_shards.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "src/node/pod_link/file_sync.hpp"
#include "src/node/pod_link/messages.hpp"
#include "tests/support/temporary_folder.hpp"
#include "tests/unit/backends/kubernetes/loopback.hpp"

namespace hansa::kubernetes {
namespace {

class ShardsOfTwoPods : public ::testing::Test {
 protected:
  ShardsOfTwoPods() {
    std::filesystem::create_directories(state);
    restart();
  }

  void restart() { shards.emplace(folder.path(), "state", 2); }

  void save(std::size_t pod, const std::string& step, const std::string& suffix = "") {
    const auto own = folder.path() + "/pod" + std::to_string(pod);
    std::filesystem::create_directories(own + "/model");
    std::ofstream(own + "/model/" + std::to_string(pod) + suffix) << step;
    auto ends = channel_pair();
    auto agent = std::async([&] {
      return serve_files(ends.first, [&](const std::string&) { return ServedFolder{own}; }) && ends.first.send({});
    });
    EXPECT_TRUE(shards->take(pod, ends.second, 0));
  }

  std::int64_t round_after(std::int64_t seconds) const {
    return shards->round_due(boottime_us() + seconds * 1'000'000);
  }
  void confirm(std::size_t pod, std::int64_t round) { EXPECT_TRUE(shards->confirm(pod, round).ok()); }
  void confirm_both(std::int64_t round) {
    for (const std::size_t pod : {0, 1}) confirm(pod, round);
  }
  void save_both(const std::string& step) {
    for (const std::size_t pod : {0, 1}) save(pod, step);
  }

  std::string read(const char* name) const { return read_file_at(AT_FDCWD, (state + name).c_str()).value_or("-"); }
  std::string checkpoint() const { return read("/model/0") + " " + read("/model/1"); }

  test::TemporaryFolder folder;
  const std::string state = folder.path() + "/work/state";
  std::optional<CheckpointShards> shards;
};

TEST_F(ShardsOfTwoPods, ThereIsNoCheckpointUntilEachPodHasConfirmedTheLatestRound) {
  save(0, "1");
  const auto earlier = round_after(600);
  save(1, "1");
  confirm(0, earlier);
  confirm(1, round_after(0));
  EXPECT_EQ(checkpoint(), "- -");
  confirm(0, round_after(0));
  EXPECT_EQ(checkpoint(), "1 1");
}

TEST_F(ShardsOfTwoPods, WhatOnePodSavesAfterTheOtherIsLostChangesNothing) {
  save_both("1");
  confirm_both(round_after(0));
  save(0, "22");
  confirm(0, last_round);
  EXPECT_EQ(checkpoint(), "1 1");
}

TEST_F(ShardsOfTwoPods, ANewShardWaitsForThePodThatWroteOneBefore) {
  save_both("1");
  confirm_both(round_after(0));
  save(1, "22");
  EXPECT_EQ(round_after(60), 0);
  save(0, "22");
  confirm_both(round_after(0));
  EXPECT_EQ(checkpoint(), "22 22");
}

TEST_F(ShardsOfTwoPods, AJobInWhichOnePodWritesHasCheckpointsAndKeepsWhatItWasGiven) {
  std::ofstream(state + "/given") << "before";
  save(1, "1");
  confirm_both(round_after(600));
  EXPECT_EQ(checkpoint() + " " + read("/given"), "- 1 before");
}

TEST_F(ShardsOfTwoPods, TheFirstShardOfARunWaitsForASlowerRank) {
  std::filesystem::create_directories(state + "/model");
  std::ofstream(state + "/model/0") << "of the last run";
  save(0, "1");
  EXPECT_EQ(round_after(60), 0);
  save(1, "1");
  confirm_both(round_after(0));
  EXPECT_EQ(checkpoint(), "1 1");
}

TEST_F(ShardsOfTwoPods, ARankThatSavesAgainHasGoneOnAlone) {
  save(0, "1");
  for (const std::string step : {"22", "333"}) {
    save(0, step);
    confirm_both(round_after(6));
    EXPECT_EQ(checkpoint(), step + " -");
  }
}

TEST_F(ShardsOfTwoPods, ASmallFileThatARankWritesFirstIsNotItsShard) {
  for (const std::size_t bytes : {100'000, 100'001}) {
    save(1, std::to_string(bytes), ".log" + std::to_string(bytes));
    save(0, std::string(bytes, 'w'));
    EXPECT_EQ(round_after(60), 0);
    save(1, std::string(bytes, 'w'));
    confirm_both(round_after(0));
    EXPECT_EQ(checkpoint().size(), 2 * bytes + 1);
  }
}

TEST_F(ShardsOfTwoPods, ARankThatSavedTwoFilesOwesTwoAgain) {
  save(1, "1", ".optimizer");
  save_both("1");
  confirm_both(round_after(0));
  save_both("22");
  EXPECT_EQ(round_after(60), 0);
  save(1, "22", ".optimizer");
  EXPECT_NE(round_after(0), 0);
}

TEST_F(ShardsOfTwoPods, RanksThatSaveUnequalPartsWaitOnlyForTheFirstCheckpoint) {
  save(0, std::string(100'000, 'w'));
  save(1, "1");
  confirm_both(round_after(600));
  save(0, std::string(100'001, 'w'));
  save(1, "22");
  EXPECT_NE(round_after(0), 0);
}

TEST_F(ShardsOfTwoPods, APodWithoutATaskOwesNoShard) {
  shards->note_idle(1, true);
  save(0, "1");
  EXPECT_NE(round_after(6), 0);
  shards->note_idle(1, false);
  EXPECT_EQ(round_after(6), 0);
}

TEST_F(ShardsOfTwoPods, TheNextDaemonJoinsWhatTheLastOneTook) {
  save_both("1");
  restart();
  confirm_both(last_round);
  EXPECT_EQ(checkpoint(), "1 1");
}

TEST_F(ShardsOfTwoPods, AtTheEndTheCheckpointHasNoLinksThatASweepCouldChange) {
  save_both("1");
  confirm_both(last_round);
  CheckpointShards::remove(folder.path());
  EXPECT_EQ(std::filesystem::hard_link_count(state + "/model/1"), 1u);
}

TEST(PathOfCheckpoint, ItHasOneSpelling) {
  EXPECT_EQ(plain_checkpoint_path("./runs//state/"), "runs/state");
  EXPECT_EQ(plain_checkpoint_path(""), "");
}

}  // namespace
}  // namespace hansa::kubernetes
