// A guest's shares, the way of its files to its disk and back, and what a trial must have seen.
#include <gmock/gmock.h>

#include <filesystem>
#include <fstream>

#include "src/backends/shared/guests/guest_room.hpp"
#include "src/backends/shared/guests/guest_shares.hpp"
#include "src/backends/shared/guests/guest_trial.hpp"
#include "src/node/run/disk_warning.hpp"
#include "src/node/shim/limits/folder_copy.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hansa::test {
namespace {

TEST(GuestShares, MemoryFollowsWhatIsPaidForAndIsNoLessThanAtHome) {
  const Pool pool{.name = "a100", .model = "a100", .nodes = 1, .per_node = {8, 64, 8000}};
  ResourceRequest request{.per_node = {2, 1, 0}};
  const auto memory = [&] { return shape_in(pool, request).value_or(Shape{}).per_node.memory_mib; };
  EXPECT_EQ(memory(), 0u);
  request.memory_by_share = true;
  EXPECT_EQ(memory(), 2000u);
  request.home_node = {4, 64, 6000};
  EXPECT_EQ(memory(), 3000u);
  request.home_node = {2, 64, 9000};
  EXPECT_FALSE(shape_in(pool, request));
  request.per_node.memory_mib = 100;
  EXPECT_EQ(memory(), 100u);
}

TEST(GuestShares, TheDisksOfAFullSiteFitIntoItsRoom) {
  constexpr auto room = std::uint64_t{80} << 30;
  for (const int guests : {1, 2, 8, 128}) {
    std::uint64_t promised = 0;
    for (int i = 0; i < guests; ++i) promised += disk_share(1.0 / guests, room, promised).bytes_max;
    EXPECT_LE(promised, room);
    EXPECT_GT(promised, room / 2);
  }
}

TEST(GuestRoomTest, OnAShortDiskOnlyTheGuestFurthestAboveItsShareEnds) {
  const TemporaryFolder state;
  const RunFolders folders(state.path());
  ASSERT_TRUE(folders.make_root().ok());
  BackendSettings settings;
  settings.disk.free_bytes_min = UINT64_MAX;
  for (const std::uint64_t number : {1, 2, 3}) {
    const RunKey run{.job = {.number = number}, .epoch = {1}};
    RunSpec spec;
    spec.run = file_name(run);
    spec.disk_bytes_max = 1 << 30;
    spec.limits.disk_share_bytes = number == 3 ? 1 << 20 : 1;
    ASSERT_TRUE(folders.make(run).ok());
    std::ofstream(folders.control_of(run) + "/spec") << spec.to_text();
    std::ofstream(folders.work_of(run) + "/data") << std::string(number * 100'000, 'x');
  }
  const auto ended = GuestRoom(settings, folders).overdrawn(space_at(folders.root()).free_bytes);
  ASSERT_EQ(ended.size(), 1u);
  EXPECT_EQ(ended[0].first.job.number, 2u);
  EXPECT_EQ(ended[0].second, StopRequest::disk_reserve);
}

TEST(GuestRoomTest, ASessionAboveItsLimitIsWarnedAndEndsOnlyIfItMakesNoRoomInTime) {
  const TemporaryFolder state;
  const RunFolders folders(state.path());
  const RunKey run{.job = {.number = 1}, .epoch = {1}};
  ASSERT_TRUE(folders.make_root().ok() && folders.make(run).ok());
  RunSpec spec;
  spec.disk_bytes_max = 1 << 20;
  spec.limits.disk_share_bytes = 1;
  spec.launch.idle_s = 0;
  BackendSettings settings;
  const auto ends_with = [&](std::size_t bytes) {
    std::ofstream(folders.work_of(run) + "/data") << std::string(bytes, 'x');
    GuestRoom room(settings, folders);
    room.watch(run, spec);
    return !room.overdrawn(std::uint64_t{1} << 40).empty();
  };
  const auto warning = folders.control_of(run) + "/" + disk_warning_file;
  const auto let_time_pass = [&] {
    std::filesystem::last_write_time(warning, std::filesystem::last_write_time(warning) - 2 * disk_warning_time);
  };
  EXPECT_FALSE(ends_with(2 << 20));
  let_time_pass();
  EXPECT_FALSE(ends_with(1));
  EXPECT_FALSE(ends_with(2 << 20)) << "the next mistake gets a new warning";
  settings.disk.free_bytes_min = UINT64_MAX;
  EXPECT_TRUE(ends_with(2 << 20)) << "the host's own disk is short";
  settings.disk.free_bytes_min = 0;
  let_time_pass();
  EXPECT_TRUE(ends_with(2 << 20));
}

TEST(GuestRoomTest, AGuestOnAnAmpleDiskCausesNoFurtherMeasurement) {
  const TemporaryFolder state;
  const RunFolders folders(state.path());
  ASSERT_TRUE(folders.make_root().ok());
  BackendSettings settings;
  int shrinks = 0;
  settings.disk.shrink_cache = [&](std::uint64_t) { ++shrinks; };
  GuestRoom room(settings, folders);
  RunSpec spec;
  spec.limits.disk_share_bytes = 1;
  room.watch({.job = {.number = 1}, .epoch = {1}}, spec);
  EXPECT_EQ(room.keep_ahead({.free_bytes = 101, .all_bytes = 400}).free_bytes, 101U);
  EXPECT_EQ(shrinks, 0);
  EXPECT_GT(room.keep_ahead({.free_bytes = 99, .all_bytes = 400}).all_bytes, 400U) << "it has measured the real disk";
  EXPECT_EQ(shrinks, 1);
}

TEST(GuestRoomTest, ASharedDiskIsLookedAtAsOftenAsAGuestCouldReachItsLimit) {
  using std::chrono::milliseconds;
  constexpr std::uint64_t gib = 1 << 30;
  const TemporaryFolder state;
  const RunFolders folders(state.path());
  const RunKey run{.job = {.number = 1}, .epoch = {1}};
  const BackendSettings settings;
  GuestRoom room(settings, folders);
  ASSERT_TRUE(folders.make_root().ok() && folders.make(run).ok());
  RunSpec spec;
  spec.pulse_us = 1;
  spec.disk_bytes_max = 4 * gib;
  spec.limits.disk_share_bytes = 1;
  room.watch(run, spec);
  EXPECT_EQ(room.safe_pause(), milliseconds(0)) << "it was never measured";
  const auto pause_with = [&](std::uint64_t free_bytes) {
    EXPECT_TRUE(room.overdrawn(free_bytes).empty());
    return room.safe_pause();
  };
  EXPECT_GT(pause_with(100 * gib), milliseconds(2'000));
  EXPECT_LT(pause_with(99 * gib), milliseconds(1'600)) << "the guest may have written that";
  EXPECT_LE(pause_with(gib), milliseconds(512)) << "the disk is nearly full";
}

TEST(FolderCopyTest, TheOriginalBecomesTheCopyAndItsFilesKeepTheirInodes) {
  for (const std::uint64_t reserve_bytes : {std::uint64_t{0}, UINT64_MAX / 2}) {
    const TemporaryFolder folder;
    const std::string& top = folder.path();
    const auto shell = [&](const std::string& line) {
      EXPECT_EQ(std::system(std::string("set -e; cd ").append(top).append("; ").append(line).c_str()), 0) << line;
    };
    shell(
        "mkdir -p outside work/folder; cd work; for f in kept written moved gone shorter holes folder/f; do echo $f "
        ">$f; done;"
        "ln written twin; ln -s ../outside link; stat -c %i kept written written moved >../inodes");
    FolderCopy copy(top + "/spare", reserve_bytes);
    ASSERT_TRUE(copy.copy_in(top + "/work", top + "/copy", {::geteuid(), ::getegid()}));
    shell(
        "cd copy; echo x >written; rm -r gone link folder; mkdir link; mv moved link/; ln -s ../outside folder;"
        "echo s >shorter; : >holes; truncate -s 4M holes; echo end >>holes; cp -a . ../wanted");
    copy.drop_changed(top + "/work", top + "/copy");
    ASSERT_TRUE(copy.copy_back(top + "/copy", top + "/work"));
    ASSERT_TRUE(FolderCopy(top + "/spare", 0).copy_back(top + "/copy", top + "/work")) << "as after a kill";
    shell(
        "diff -r --no-dereference work wanted; rmdir outside; cd work; test $(stat -c %b holes) -lt 100;"
        "stat -c %i kept written twin link/moved | cmp - ../inodes");
  }
}

TEST(GuestTrialTest, OnePropertyThatWasNotSeenCostsTheLabel) {
  const auto sight = [](const std::string& id) {
    std::string text = "looked yes\nSeccomp: 2\nCapEff: 0000000000000000\n/usr ro\n";
    for (const char* name :
         {"/", "/run", "/dev", "/dev/pts", "/proc/self/ns/pid", "/proc/self/ns/ipc", "/proc/self/ns/net"})
      text.append(name).append(" ").append(id).append("\n");
    return text;
  };
  const auto labels_with = [&](const std::string& line) {
    GuestTrial trial{.outside = sight("host"), .inside = sight("own") + line};
    trial.spec.isolation.call_filter = CallFilter::usual;
    BackendAbilities abilities;
    announce_denials(trial, abilities);
    return abilities.labels;
  };
  EXPECT_THAT(labels_with(""), testing::Contains(sandbox_label));
  for (const char* line : {"/ host", "/run host", "/usr rw", "/dev host", "/proc/self/ns/ipc host", "Seccomp: 0",
                           "CapEff: 1000", "route:00000000 tap0", "looked no"})
    EXPECT_THAT(labels_with(line), testing::Not(testing::Contains(sandbox_label))) << line;
}

}  // namespace
}  // namespace hansa::test
