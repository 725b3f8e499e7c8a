// A state folder without room: nothing is told of a start or a claim that the disk has left undecided.
#include <sys/mount.h>

#include <fstream>

#include "tests/contract/backend/process_site_test.hpp"

namespace hansa {
namespace {

// The runs' folder on a disk of its own, whose last file is taken.
class ProcessOnAFullDiskTest : public ProcessBackendTest {
 protected:
  void SetUp() override {
    const auto runs = RunFolders(site->folder.path()).root();
    mounted_ = ::mount("hansa-test", runs.c_str(), "tmpfs", 0, "size=1m,nr_inodes=64") == 0;
    if (!mounted_) GTEST_SKIP() << "this user can't mount a small disk";
    while (std::ofstream(filler(fillers_))) ++fillers_;
    ASSERT_GT(fillers_, 10);
  }
  void TearDown() override {
    site->down();
    if (mounted_) ::umount2(RunFolders(site->folder.path()).root().c_str(), MNT_DETACH);
  }
  void make_room() {
    for (; fillers_ > 0; --fillers_) std::filesystem::remove(filler(fillers_ - 1));
  }
  // Whatever was commanded before has been carried out as far as it goes.
  void come_to_rest() {
    perform(LookForRun{run_number(99)});
    ASSERT_TRUE(site->await<RunFound>(run_number(99)));
  }

 private:
  std::string filler(int number) const {
    return RunFolders(site->folder.path()).root() + "/filler-" + std::to_string(number);
  }
  bool mounted_ = false;
  int fillers_ = 0;
};

TEST_F(ProcessOnAFullDiskTest, AClaimIsDecidedOnlyWhenThereIsRoomForIt) {
  perform(ClaimRun{run});
  come_to_rest();
  EXPECT_FALSE(site->log.find<ClaimDecided>(run)) << "lost would mean that the run has started";
  make_room();
  const auto decided = site->await<ClaimDecided>(run);
  ASSERT_TRUE(decided);
  EXPECT_TRUE(decided->won);
}

TEST_F(ProcessOnAFullDiskTest, AStartHasFailedOnlyWhenItCanNeverComeAfterAll) {
  perform(start_of(run, {.script = "true"}));
  come_to_rest();
  EXPECT_FALSE(site->log.find<StartFailed>(run));
  make_room();
  ASSERT_TRUE(site->await<StartFailed>(run));
  EXPECT_TRUE(claim().by_host);
}

TEST_F(ProcessOnAFullDiskTest, AStartThatIsCommandedAgainWhenThereIsRoomIsOneStart) {
  perform(start_of(run, {.script = "true"}));
  come_to_rest();
  make_room();
  perform(start_of(run, {.script = "true"}));
  ASSERT_TRUE(site->await<RunEnded>(run));
  EXPECT_FALSE(site->log.find<StartFailed>(run));
}

TEST_F(ProcessOnAFullDiskTest, AStopOfWhatNeverStartedEndsWhenThereIsRoom) {
  perform(StopRun{run});
  come_to_rest();
  EXPECT_FALSE(site->log.find<ClaimDecided>(run));
  make_room();
  ASSERT_TRUE(site->await<RunEnded>(run));
}

// A small disk that has room until a job takes it.
class ProcessOnASmallDiskTest : public ProcessBackendTest {
 protected:
  void SetUp() override {
    const auto runs = RunFolders(site->folder.path()).root();
    site->down();
    mounted_ = ::mount("hansa-test", runs.c_str(), "tmpfs", 0, "size=8m,mode=711") == 0;
    if (!mounted_) GTEST_SKIP() << "this user can't mount a small disk";
    site->settings.disk.free_bytes_min = 1 << 20;
    site->up();
    perform(StopStrayRuns{});
  }
  void TearDown() override {
    if (mounted_) {  // after that nobody finds what a failed test left running
      site->log.clear();
      perform(StopStrayRuns{});
      site->await_any<StrayRunsStopped>();
    }
    site->down();
    if (mounted_) ::umount2(RunFolders(site->folder.path()).root().c_str(), MNT_DETACH);
  }
  void await_full_disk() {
    EXPECT_TRUE(site->until([&] {
      perform(LookForRun{run});  // its answer makes us look again
      return std::filesystem::space(RunFolders(site->folder.path()).root()).free == 0;
    }));
  }
  std::string work_of(const RunKey& key) const { return RunFolders(site->folder.path()).work_of(key); }

 private:
  bool mounted_ = false;
};

constexpr const char* fills_the_disk = "mkdir kept\necho small > kept/result\ncat /dev/zero > big 2>/dev/null\n";

TEST_F(ProcessOnASmallDiskTest, AJobThatFillsItEndsWithItsOwnExitCodeAndMakesRoom) {
  auto start = start_of(run, {.script = std::string(fills_the_disk) + "exit 3"});
  auto payload = *decode<JobPayload>(*start.payload);
  payload.outputs = {"kept"};
  start.payload = EncodedPayload(encode(payload));
  perform(start);
  const auto ended = site->await<RunEnded>(run);
  ASSERT_TRUE(ended);
  EXPECT_EQ(ended->outcome.exit.code, 3);
  EXPECT_TRUE(site->until([&] {
    if (std::filesystem::exists(work_of(run) + "/big")) perform(LookForRun{run});  // its answer makes us look again
    return !std::filesystem::exists(work_of(run) + "/big");
  }));
  EXPECT_EQ(BackendSite::read(work_of(run) + "/kept/result"), "small\n");
}

TEST_F(ProcessOnASmallDiskTest, WhileAJobKeepsItFullItsNeighboursEndAndItCanBeStopped) {
  const auto neighbour = run_number(8);
  perform(start_of(neighbour, {.script = "until [ -e go ]; do sleep 0.05; done\nexit 5"}));
  ASSERT_TRUE(site->await<RunStarted>(neighbour));
  perform(start_of(run, {.script = std::string(fills_the_disk) + "sleep 600"}));
  await_full_disk();
  std::filesystem::create_symlink("/", work_of(neighbour) + "/go");  // takes no block
  const auto ended = site->await<RunEnded>(neighbour);
  ASSERT_TRUE(ended);
  EXPECT_EQ(ended->outcome.exit.code, 5);
  perform(StopRun{run});
  const auto stopped = site->await<RunEnded>(run);
  ASSERT_TRUE(stopped);
  EXPECT_EQ(stopped->outcome.state, FinalState::cancelled);
}

TEST_F(ProcessOnASmallDiskTest, ALeaseCanBeExtendedWhileItIsFull) {
  perform(start_of(run, {.script = "cat /dev/zero > big 2>/dev/null\nsleep 3\nexit 8",
                         .lease_until = site->now() + std::chrono::milliseconds(3500)}));
  await_full_disk();
  for (int hours = 1; hours < 4; ++hours)
    perform(ExtendLease{.run = run, .lease_until = site->now() + std::chrono::hours(hours)});
  const auto ended = site->await<RunEnded>(run);
  ASSERT_TRUE(ended);
  EXPECT_EQ(ended->outcome.exit.code, 8);
}

TEST_F(ProcessOnASmallDiskTest, ResultsThatLeaveNoRoomForTheirCopiesAreGivenUpWithTheReason) {
  site->down();
  site->settings.disk.full_patience = Duration{0};
  site->up();
  perform(StopStrayRuns{});
  auto start = start_of(run, {.script = fills_the_disk});
  auto payload = *decode<JobPayload>(*start.payload);
  payload.outputs = {"big"};
  start.payload = EncodedPayload(encode(payload));
  perform(start);
  ASSERT_TRUE(site->await<RunEnded>(run));
  EXPECT_TRUE(site->until([&] {
    perform(LookForRun{run});  // its answer makes us look again
    return !site->backend->folder_of(run).ok();
  }));
  EXPECT_EQ(site->backend->folder_of(run).error().text, "its host had no room to keep it");
}

// The disk is said to be short, whatever it is.
TEST_F(ProcessBackendTest, OfResultsThatWaitForPeopleItIsToldWhenTheyAreDeleted) {
  const auto ended = run_to_end({.script = "echo kept > result"});
  ASSERT_TRUE(ended);
  site->down();
  site->log.clear();
  site->settings.disk.free_bytes_min = ~std::uint64_t{0};
  site->settings.disk.need = [](const RunKey&) { return FilesNeed::people; };
  site->up();
  perform(StopStrayRuns{.known = {run}});
  const auto again = site->await<RunEnded>(run);
  ASSERT_TRUE(again);
  EXPECT_EQ(again->outcome.exit, ended->outcome.exit);
  ASSERT_EQ(again->outcome.missing.count, 1u);
  EXPECT_EQ(again->outcome.missing.named[0].why.text(), "its host had no room to keep it");
  EXPECT_EQ(look()->state, FoundState::ended) << "its claim is still there";
}

TEST_F(ProcessBackendTest, ARunThatTakesMoreDiskThanItMayIsEndedWithTheReason) {
  site->down();
  site->settings.disk.run_bytes_max = 2 << 20;
  site->up();
  EXPECT_NE(site->backend->abilities().limits.find("more than 2 MiB of disk space"), std::string::npos);
  perform(StopStrayRuns{});
  const auto ended = run_to_end({.script = "head -c 4000000 /dev/zero > big\nsleep 600"});
  ASSERT_TRUE(ended);
  EXPECT_EQ(ended->outcome.state, FinalState::failed);
  EXPECT_EQ(ended->outcome.reason.text(),
            "it used more than 2 MiB of disk space, the most that one run may use at this site");
}

TEST_F(ProcessBackendTest, TemporaryFilesGoWithTheRun) {
  ASSERT_TRUE(run_to_end({.script = "mktemp"}));
  EXPECT_FALSE(std::filesystem::exists(RunFolders(site->folder.path()).tmp_of(run)));
}

}  // namespace
}  // namespace hansa
