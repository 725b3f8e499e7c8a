// Which files of ended runs make room, and in which order.
#include "src/backends/shared/disk/run_disk.hpp"

#include <gmock/gmock.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fstream>
#include <future>
#include <map>

#include "src/backends/shared/disk/other_files.hpp"
#include "src/backends/shared/disk/sweeper.hpp"
#include "src/node/run/disk_use.hpp"
#include "src/node/run/run_spec.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hansa::test {
namespace {

namespace fs = std::filesystem;
using testing::ElementsAre;
using testing::IsEmpty;

constexpr std::uint64_t more_than_any_disk_has = ~std::uint64_t{0};

RunKey run_of(std::uint64_t number) {
  return {.job = {.number = number}, .epoch = {1}};
}

class RunDiskTest : public testing::Test {
 protected:
  RunDiskTest() {
    EXPECT_TRUE(folders.make_root().ok());
    rules.run_files_free_percent = 0;
    rules.need = [this](const RunKey& run) { return needs[run]; };
  }

  // A run that left `result` and `scratch/data`, of which its user named the first.
  RunKey run(std::uint64_t number, FilesNeed need, bool ended = true, std::size_t bytes = 1) {
    const auto key = run_of(number);
    EXPECT_TRUE(folders.make(key).ok());
    needs[key] = need;
    fs::create_directories(folders.work_of(key) + "/scratch");
    for (const auto* name : {"/result", "/scratch/data"})
      std::ofstream(folders.work_of(key) + name) << std::string(bytes, 'x');
    const auto control = open_folder(folders.control_of(key));
    RunSpec spec{.run = file_name(key)};
    spec.names_results = true;
    spec.results = {"result"};
    EXPECT_TRUE(write_file_at(control.get(), "spec", spec.to_text(), 0600));
    RunStatus status;
    status.ended_ms = static_cast<std::int64_t>(number);
    if (ended) {
      EXPECT_TRUE(write_file_at(control.get(), "status", status.to_text(), 0600));
    }
    return key;
  }
  bool has(const RunKey& key, const std::string& name) const { return fs::exists(folders.work_of(key) + "/" + name); }

  TemporaryFolder state;
  RunFolders folders{state.path()};
  std::map<RunKey, FilesNeed> needs;
  DiskRules rules;
};

TEST_F(RunDiskTest, WithAmpleRoomEverythingStays) {
  const auto old = run(1, FilesNeed::none);
  EXPECT_THAT(RunDisk(folders, rules).make_room(), IsEmpty());
  EXPECT_TRUE(has(old, "scratch/data"));
}

TEST_F(RunDiskTest, ARunWhoseFilesAreGoneIsNotLookedUpAgain) {
  rules.run_files_free_percent = 100;
  const auto old = run(1, FilesNeed::none);
  RunDisk disk(folders, rules);
  for (int look = 0; look < 2; ++look) disk.make_room();
  ASSERT_TRUE(fs::create_directory(folders.work_of(old)));
  disk.make_room();
  EXPECT_TRUE(has(old, "")) << "a lookup would have found and deleted this folder";
}

TEST_F(RunDiskTest, OnALowDiskOnlyFilesThatNobodyNeedsGoAndTheirClaimsStay) {
  rules.run_files_free_percent = 100;
  const auto home = run(1, FilesNeed::none), wanted = run(2, FilesNeed::people), alive = run(3, FilesNeed::run, false);
  RunDisk disk(folders, rules);
  for (int look = 0; look < 3; ++look) EXPECT_THAT(disk.make_room(), IsEmpty());
  EXPECT_FALSE(has(home, ""));
  EXPECT_TRUE(fs::exists(folders.control_of(home) + "/status"));
  EXPECT_TRUE(has(wanted, "scratch/data"));
  EXPECT_TRUE(has(alive, "scratch/data"));
}

TEST_F(RunDiskTest, OnAShortDiskTheLeastNeededFilesGoFirst) {
  rules.free_bytes_min = more_than_any_disk_has;
  const auto alive = run(1, FilesNeed::run, false), wanted = run(2, FilesNeed::people),
             later = run(3, FilesNeed::people);
  const auto uncollected = run(4, FilesNeed::run), under_way = run(5, FilesNeed::delivery),
             home = run(6, FilesNeed::none);
  RunDisk disk(folders, rules);
  EXPECT_THAT(disk.make_room(), IsEmpty());
  EXPECT_FALSE(has(home, ""));
  EXPECT_TRUE(has(under_way, "result"));
  EXPECT_THAT(disk.make_room(), IsEmpty());
  EXPECT_FALSE(has(under_way, ""));
  EXPECT_TRUE(has(uncollected, "scratch/data"));
  EXPECT_THAT(disk.make_room(), IsEmpty());
  EXPECT_FALSE(has(uncollected, "scratch"));
  EXPECT_THAT(disk.make_room(), ElementsAre(wanted)) << "the first to end";
  EXPECT_TRUE(has(later, "result"));
  EXPECT_THAT(disk.make_room(), ElementsAre(later));
  for (int look = 0; look < 3; ++look) EXPECT_THAT(disk.make_room(), IsEmpty());
  EXPECT_TRUE(has(uncollected, "result"));
  EXPECT_TRUE(has(alive, "scratch/data"));
}

TEST_F(RunDiskTest, ARequestForRoomCostsNoResultAndNothingIfItFitsOrNeverCan) {
  const auto home = run(1, FilesNeed::none), collected = run(2, FilesNeed::delivery);
  const auto wanted = run(3, FilesNeed::people), uncollected = run(4, FilesNeed::run);
  const RunDisk disk(folders, rules);
  disk.make_room_for(1);
  disk.make_room_for(more_than_any_disk_has);
  EXPECT_TRUE(has(home, "result"));
  disk.make_room_for(space_at(folders.root()).all_bytes);
  for (const auto& key : {home, collected}) EXPECT_FALSE(has(key, ""));
  for (const auto& key : {wanted, uncollected}) EXPECT_TRUE(has(key, "result"));
}

TEST_F(RunDiskTest, RequestsForRoomAreAnsweredTogetherAfterTheDeletionsUnderWay) {
  const auto old = run(1, FilesNeed::none);
  std::promise<void> all_asked;
  std::promise<bool> is_swept;
  std::vector<std::uint64_t> freed;
  Sweeper sweeper([asked = all_asked.get_future().share()] { asked.wait(); },
                  [&](std::uint64_t bytes) { freed.push_back(bytes); });
  sweeper.make_room(7, [] {});
  sweeper.make_room(5, [&] { is_swept.set_value(!has(old, "")); });
  sweeper.sweep(folders.work_of(old));
  all_asked.set_value();
  EXPECT_TRUE(is_swept.get_future().get());
  EXPECT_THAT(freed, ElementsAre(7));
}

TEST_F(RunDiskTest, AFolderGoesAlsoWhenAFileIsAddedWhileItIsDeleted) {
  const fs::path top = folders.root() + "/left", many = top / "many";
  fs::create_directories(many);
  for (int i = 0; i < 3'000; ++i) std::ofstream(many / std::to_string(i)).put('x');
  const auto first = fs::directory_iterator(many)->path();
  std::thread wrapper([&] {
    while (fs::exists(first)) std::this_thread::yield();
    std::ofstream(top / "status").put('x');
  });
  delete_folder(top);
  wrapper.join();
  EXPECT_FALSE(fs::exists(top));
}

TEST_F(RunDiskTest, FilesOfARunThatNeverStartedGoWithItsRecordsEnd) {
  rules.run_files_free_percent = 100;
  const auto returned = run(1, FilesNeed::none, false);
  RunDisk(folders, rules).make_room();
  EXPECT_FALSE(has(returned, ""));
}

TEST_F(RunDiskTest, ARunIsTooLargeByAllItsFilesWhileItRuns) {
  rules.run_bytes_max = 100'000;
  const auto large = run(1, FilesNeed::run, false, 60'000);
  run(2, FilesNeed::run, false, 10'000);
  run(3, FilesNeed::run, true, 60'000);
  EXPECT_THAT(RunDisk(folders, rules).too_large(), ElementsAre(large));
}

TEST_F(RunDiskTest, AFolderWithoutWorkIsKnownFromOneThatWasNeverMade) {
  const auto ended = run(1, FilesNeed::none);
  EXPECT_FALSE(folders.lacks_work(ended));
  EXPECT_FALSE(folders.lacks_work(run_of(2)));
  delete_folder(folders.work_of(ended));
  EXPECT_TRUE(folders.lacks_work(ended));
}

class OtherFiles : public testing::Test {
 protected:
  void make(const std::string& name) const {
    fs::create_directories((work / name).parent_path());
    std::ofstream(work / name) << "x";
  }
  TemporaryFolder work;
};

TEST_F(OtherFiles, WhatAPatternNamesStaysWithAllThatIsInIt) {
  for (const auto* name : {"out/a.png", "out/a.raw", "model/layers/1", "deep/er/log.txt", "big"}) make(name);
  delete_all_but(work.path(), {"out/*.png", "model/", "**/log.txt"});
  for (const auto* name : {"out/a.png", "model/layers/1", "deep/er/log.txt"})
    EXPECT_TRUE(fs::exists(work / name)) << name;
  for (const auto* name : {"out/a.raw", "big"}) EXPECT_FALSE(fs::exists(work / name)) << name;
}

TEST_F(OtherFiles, NoLinkIsFollowed) {
  const TemporaryFolder elsewhere;
  std::ofstream(elsewhere / "kept") << "x";
  fs::create_directory_symlink(elsewhere.path(), work / "link");
  delete_all_but(work.path(), {"**/result"});
  EXPECT_TRUE(fs::exists(elsewhere / "kept"));
  EXPECT_FALSE(fs::is_symlink(work / "link"));
}

TEST_F(OtherFiles, AFolderThatItsOwnerClosedIsDeletedToo) {
  make("cache/module/file");
  for (const auto* name : {"cache/module", "cache"}) ::chmod((work / name).c_str(), 0500);
  delete_folder((work / "cache").string());
  EXPECT_FALSE(fs::exists(work / "cache"));
}

TEST(DiskUse, AFileWithTwoNamesCountsOnceAndALinkNotAtAll) {
  const TemporaryFolder folder;
  fs::create_directories(folder / "a");
  std::ofstream(folder / "a/file") << std::string(100'000, 'x');
  const auto once = bytes_used(folder.path());
  EXPECT_GE(once, 100'000u);
  fs::create_hard_link(folder / "a/file", folder / "a/again");
  fs::create_symlink("/usr", folder / "a/link");
  EXPECT_LT(bytes_used(folder.path()), once + 20'000);
}

}  // namespace
}  // namespace hansa::test
