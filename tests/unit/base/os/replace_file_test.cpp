#include "src/base/os/replace_file.hpp"

#include <gmock/gmock.h>

#include <filesystem>
#include <thread>

#include "tests/support/failing_sync.hpp"
#include "tests/support/temporary_folder.hpp"
#include "tests/unit/files/noise.hpp"

namespace hansa {
namespace {

using testing::UnorderedElementsAre;

class ReplacedFile : public testing::Test {
 protected:
  ~ReplacedFile() override { ::umask(umask_before_); }

  std::vector<std::string> names() const {
    std::vector<std::string> found;
    for (const auto& entry : std::filesystem::directory_iterator(folder_.path()))
      found.push_back(entry.path().filename());
    return found;
  }
  struct stat facts_of(const std::string& name) const {
    struct stat facts {};
    EXPECT_EQ(::stat(folder_.path(name).c_str(), &facts), 0);
    return facts;
  }

  const mode_t umask_before_ = ::umask(077);
  const test::TemporaryFolder folder_;
  const std::string path_ = folder_.path("file");
};

TEST_F(ReplacedFile, LeavesItsReaderTheOldBytes) {
  folder_.write("file", "old");
  std::ifstream reader(path_);
  ASSERT_TRUE(replace_file(path_, "new", {}));
  EXPECT_EQ(std::string(std::istreambuf_iterator<char>(reader), {}), "old");
  EXPECT_EQ(folder_.read("file"), "new");
  EXPECT_THAT(names(), UnorderedElementsAre("file"));
}

TEST_F(ReplacedFile, TakesNothingFromADraftThatACrashLeft) {
  folder_.write("other", "kept");
  folder_.link("file.new", "other");
  ASSERT_TRUE(replace_file(path_, "new", {}));
  EXPECT_EQ(folder_.read("other"), "kept");
  EXPECT_THAT(names(), UnorderedElementsAre("file", "other"));
}

TEST_F(ReplacedFile, HasItsModeLessTheUmaskUnlessThatIsIgnored) {
  ASSERT_TRUE(replace_file(path_, "", {.mode = 0644}));
  EXPECT_EQ(facts_of("file").st_mode & 0777, 0600u);
  ASSERT_TRUE(replace_file(path_, "", {.mode = 0644, .ignores_umask = true}));
  EXPECT_EQ(facts_of("file").st_mode & 0777, 0644u);
}

TEST_F(ReplacedFile, StaysAsItWasWhenTheDiskLosesTheDraft) {
  folder_.write("file", "old");
  test::fail_syncs(1);
  EXPECT_FALSE(replace_file(path_, "new", {.is_synced = true}));
  EXPECT_EQ(errno, EIO);
  EXPECT_EQ(folder_.read("file"), "old");
  EXPECT_THAT(names(), UnorderedElementsAre("file"));
}

TEST_F(ReplacedFile, IsNotSyncedUntilItsNameIs) {
  test::fail_syncs(1, 1);
  EXPECT_FALSE(replace_file(path_, "new", {.is_synced = true}));
  EXPECT_TRUE(replace_file(path_, "new", {.is_synced = true}));
}

TEST_F(ReplacedFile, IsWholeWhenSeveralWriteItAtOnce) {
  const auto write_often = [&](char byte) {
    for (int i = 0; i < 50; ++i) {
      EXPECT_TRUE(replace_file(path_, std::string(10'000, byte), {.draft = Draft::unique}));
    }
  };
  std::thread other(write_often, 'a');
  write_often('b');
  other.join();
  EXPECT_THAT(folder_.read("file"), testing::AnyOf(std::string(10'000, 'a'), std::string(10'000, 'b')));
  EXPECT_THAT(names(), UnorderedElementsAre("file"));
}

TEST_F(ReplacedFile, IsWrittenIntoTheRoomThatWasReserved) {
  folder_.write("file.new", "a longer text");
  const auto reserved = facts_of("file.new").st_ino;
  ASSERT_TRUE(replace_file(path_, "short", {.draft = Draft::reserved}));
  EXPECT_EQ(facts_of("file").st_ino, reserved);
  EXPECT_EQ(folder_.read("file"), "short");
}

TEST_F(ReplacedFile, MayBeACopyOfAnother) {
  folder_.write("original", staging::noise(200'000));
  ASSERT_TRUE(replace_file_by_copy(path_, folder_.path("original"), {}));
  EXPECT_FALSE(replace_file_by_copy(path_, folder_.path("none"), {}));
  EXPECT_EQ(folder_.read("file"), staging::noise(200'000));
}

}  // namespace
}  // namespace hansa
