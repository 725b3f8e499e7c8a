#include "src/node/pod_link/file_sync.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <random>

#include "src/node/pod_link/file_entry.hpp"
#include "tests/support/temporary_folder.hpp"
#include "tests/unit/backends/kubernetes/loopback.hpp"

namespace hansa::kubernetes {
namespace {

namespace files = std::filesystem;

class FileSync : public ::testing::Test {
 protected:
  FileSync() { files::create_directories(there); }

  Status pull(ServedFolder served = {}, const PullOptions& options = {}) {
    served.path = there;
    auto ends = channel_pair();
    auto server = std::async([&] { return serve_files(ends.first, [&](const std::string&) { return served; }); });
    auto pulled = pull_folder(ends.second, "work", here, options);
    ::shutdown(ends.second.socket(), SHUT_RDWR);
    return pulled;
  }

  static void write(const files::path& path, const std::string& bytes, int age_s = 0) {
    files::create_directories(path.parent_path());
    std::ofstream(path) << bytes;
    files::last_write_time(path, files::last_write_time(path) - std::chrono::seconds(age_s));
  }

  static std::string read(const files::path& path) { return read_file_at(AT_FDCWD, path.c_str()).value_or("missing"); }

  static std::map<std::string, std::string> picture_of(const files::path& folder) {
    std::map<std::string, std::string> picture;
    for (const auto& entry : files::recursive_directory_iterator(folder)) {
      struct stat facts {};
      ::lstat(entry.path().c_str(), &facts);
      auto& line = picture[entry.path().lexically_relative(folder)] = std::to_string(facts.st_mode);
      if (S_ISLNK(facts.st_mode)) line += files::read_symlink(entry.path());
      if (S_ISREG(facts.st_mode)) line += " " + std::to_string(nanoseconds_of(facts.st_mtim)) + read(entry.path());
    }
    return picture;
  }

  void change_something(std::mt19937& random, int age_s) {
    auto path = there;
    for (auto depth = random() % 3; depth > 0 && files::is_directory(files::symlink_status(path / "a")); --depth)
      path /= "a";
    path /= std::array{"a", "b", "数据 \n", "\xff"}[random() % 4];
    files::remove_all(path);
    const auto kind = random() % 5;
    if (kind == 0) files::create_directory(path);
    if (kind == 1) files::create_symlink(random() % 2 == 0 ? outside : "../b", path);
    if (kind == 2 || kind == 3)
      write(path, std::string(random() % (kind == 2 ? 3 : 600'000), 'a' + random() % 26), age_s);
    if (kind == 3) files::permissions(path, files::perms(0500 | (random() % 0100)));
  }

  test::TemporaryFolder folder;
  const files::path there = folder.path() + "/there", here = folder.path() + "/here",
                    outside = folder.path() + "/outside";
};

TEST_F(FileSync, AfterAnyChangesOnePullMakesBothFoldersEqualAndTouchesNothingOutside) {
  write(outside / "a", "not the job's");
  const auto before = picture_of(outside);
  std::mt19937 random(44);
  for (int round = 0, changes = 0; round < 60; ++round) {
    for (auto count = random() % 6; count > 0; --count) change_something(random, ++changes);
    ASSERT_TRUE(pull().ok()) << round;
    ASSERT_EQ(picture_of(here), picture_of(there)) << round;
  }
  EXPECT_EQ(picture_of(outside), before);
}

TEST_F(FileSync, AFileThatNoPatternSelectsIsNeitherSentNorDeleted) {
  write(here / "input", "as it came");
  write(here / "deleted", "");
  write(there / "input", "scratch");
  write(there / "out/result.txt", "42");
  ASSERT_TRUE(pull({.patterns = {{"out/*.txt"}}}).ok());
  EXPECT_EQ(read(here / "input"), "as it came");
  EXPECT_EQ(read(here / "out/result.txt"), "42");
  EXPECT_EQ(read(here / "deleted"), "missing");
}

TEST_F(FileSync, AFileThatTookThePlaceOfOneWithItsSizeAndTimeIsSent) {
  write(here / "a", "old", 100);
  write(there / "a", "new");
  files::last_write_time(there / "a", files::last_write_time(here / "a"));
  ASSERT_TRUE(pull({.laid_out_at = file_clock_now() - 50 * nanoseconds_per_second}).ok());
  EXPECT_EQ(read(here / "a"), "new");
}

TEST_F(FileSync, APullOfNewerFilesKeepsWhatIsNewerOrOnlyHere) {
  write(here / "own", "own");
  write(here / "newer here", "here");
  write(there / "newer here", "there", 10);
  write(here / "newer there", "here", 10);
  write(there / "newer there", "there");
  ASSERT_TRUE(pull({}, {.only_newer = true}).ok());
  EXPECT_EQ(read(here / "own") + read(here / "newer here") + read(here / "newer there"), "ownherethere");
}

TEST_F(FileSync, ALargeFolderIsListedInPagesAndArrivesWhole) {
  for (int i = 0; i < 2'500; ++i)
    write(there / (std::string(240, 'n') + std::to_string(i) + (i % 500 == 0 ? "/a" : "")), "");
  int listed = 0;
  bool has_come_early = false;
  const auto watch = [&](const std::string&, bool) {
    if (++listed == 1'500) has_come_early = !files::is_empty(here);
    return false;
  };
  ASSERT_TRUE(pull({.leaves_out = watch}, {.only_newer = true}).ok());
  EXPECT_TRUE(has_come_early);
  EXPECT_EQ(picture_of(here), picture_of(there));
}

TEST_F(FileSync, HolesStayHolesAndNoProgramBecomesSetUid) {
  write(there / "sparse", "begin");
  files::resize_file(there / "sparse", 1ull << 32);
  files::permissions(there / "sparse", files::perms(06755));
  ASSERT_TRUE(pull().ok());
  struct stat facts {};
  ::stat((here / "sparse").c_str(), &facts);
  EXPECT_EQ(facts.st_size, 1ll << 32);
  EXPECT_LT(facts.st_blocks, 10'000);
  EXPECT_EQ(facts.st_mode & 07777, 0755u);
}

TEST_F(FileSync, ADiskWithoutRoomLeavesTheOlderFileAndNoPart) {
  write(here / "a", "old", 10);
  write(there / "a", "new");
  const auto pulled = pull({}, {.free_bytes_min = UINT64_MAX});
  ASSERT_FALSE(pulled.ok());
  EXPECT_EQ(pulled.error().kind, ErrorKind::overloaded);
  EXPECT_EQ(picture_of(here).size(), 1u);
  EXPECT_EQ(read(here / "a"), "old");
}

TEST_F(FileSync, ANameThatLeavesTheFolderEndsThePull) {
  for (const std::string& name : {std::string(".."), std::string("../outside"), outside.string(), std::string()}) {
    auto [liar, puller] = channel_pair();
    FieldText batch;
    batch.add("entry", FileEntry{.name = name, .mode = S_IFLNK, .target = "/"}.to_text());
    ASSERT_TRUE(liar.send(batch.text()) && liar.send({}));
    EXPECT_FALSE(pull_folder(puller, "work", here).ok()) << name;
    EXPECT_FALSE(files::exists(outside));
  }
}

TEST_F(FileSync, TheStampOfAFolderChangesWithEachFileInIt) {
  write(there / "deep/state", "1");
  const auto stamp = stamp_of_folder(there);
  EXPECT_EQ(stamp_of_folder(there), stamp);
  write(there / "deep/state", "22");
  EXPECT_NE(stamp_of_folder(there), stamp);
}

TEST(PodChannel, ASideWithAnotherSecretReadsNothingAndIsNotBelieved) {
  auto [caller, daemon] = channel_pair("guessed");
  ASSERT_TRUE(caller.send("hello") && daemon.send("orders"));
  EXPECT_FALSE(daemon.receive());
  EXPECT_FALSE(caller.receive());
}

TEST(PodChannel, AFrameIsNotPlainOnTheWireAndCantBeSentTwice) {
  auto [caller, daemon] = channel_pair();
  ASSERT_TRUE(caller.send("go ahead"));
  std::string wire(4 + 8 + 16, '\0');
  ASSERT_EQ(::recv(daemon.socket(), wire.data(), wire.size(), MSG_PEEK | MSG_WAITALL), std::ssize(wire));
  EXPECT_EQ(wire.find("ahead"), wire.npos);
  EXPECT_EQ(daemon.receive(), "go ahead");
  ASSERT_TRUE(send_exactly(caller.socket(), wire.data(), wire.size()));
  EXPECT_FALSE(daemon.receive());
}

}  // namespace
}  // namespace hansa::kubernetes
