// Packing a folder again reads only the files that have changed, and gives the same manifest as reading them all.
#include <fcntl.h>
#include <gmock/gmock.h>
#include <sys/mman.h>
#include <sys/wait.h>

#include "tests/support/temporary_folder.hpp"
#include "tests/unit/files/memory_chunks.hpp"
#include "tests/unit/files/noise.hpp"

namespace hansa::staging {
namespace {

// A shared map of a file's first byte. The file itself is closed.
class MappedByte {
 public:
  explicit MappedByte(const std::string& path)
      : map_(::mmap(nullptr, 1, PROT_READ | PROT_WRITE, MAP_SHARED, Fd(::open(path.c_str(), O_RDWR | O_CLOEXEC)).get(),
                    0)) {}
  MappedByte(const MappedByte&) = delete;
  MappedByte& operator=(const MappedByte&) = delete;
  ~MappedByte() { ::munmap(map_, 1); }

  // It reads before it writes, as that hides even a first write on tmpfs.
  void raise() {
    auto* byte = static_cast<volatile char*>(map_);
    *byte = static_cast<char>(*byte + 1);
  }

 private:
  void* map_;
};

class KnownFilesTest : public ::testing::Test, ChunkSink {
 protected:
  // /tmp may be a tmpfs, on which nothing is remembered.
  explicit KnownFilesTest(const char* parent = "/var/tmp") : folder_(parent) {
    folder_.write("large", noise(chunk_bytes_max + 1));
    folder_.write("empty", "");
    for (std::uint64_t i = 0; i < 100; ++i) folder_.write("small/" + std::to_string(i), noise(50'000, i));
    settle();
    pack();
  }

  // Waits for the next tick of the clock, because younger files are not remembered.
  void settle() const {
    other_.write("last", "");
    struct stat facts {};
    ASSERT_EQ(::stat(other_.path("last").c_str(), &facts), 0);
    while (changed_just_now(facts)) continue;
  }

  // Returns the bytes that the sink got.
  std::uint64_t pack(bool reads_all = false) {
    bytes_ = 0;
    const auto packed = pack_folder(folder_.path(), {.may_share = true, .known = {other_.path(), reads_all}}, *this);
    NullSink nowhere;
    EXPECT_EQ(packed.value().manifest, pack_folder(folder_.path(), {.may_share = true}, nowhere).value().manifest);
    return bytes_;
  }

  // Packs the folder as a job's inputs and as volumes, and compares each with a packing that knows no file.
  void expect_current_hashes() {
    settle();
    pack();
    NullSink nowhere;
    for (const bool is_home : {false, true}) {
      const VolumeSource source{.folder = folder_.path(), .is_home = is_home};
      KnownChunks none;
      EXPECT_EQ(pack_volume(source, {}, nowhere, of_volumes_[is_home]).value(),
                pack_volume(source, {}, nowhere, none).value());
    }
  }

  void expect_that_edits_through_maps_are_seen() {
    MappedByte large(folder_.path("large"));
    MappedByte small(folder_.path("small/7"));
    for (int edit = 0; edit < 2; ++edit) {
      large.raise();
      small.raise();
      expect_current_hashes();
    }
  }

  Status put(const ContentHash& hash, std::string_view bytes) override {
    EXPECT_EQ(chunk_hash(bytes), hash);
    bytes_ += bytes.size();
    if (on_put_) std::exchange(on_put_, nullptr)();
    return success();
  }

  test::TemporaryFolder folder_, other_;
  std::map<bool, KnownChunks> of_volumes_;
  std::uint64_t bytes_ = 0;
  std::function<void()> on_put_;
};

TEST_F(KnownFilesTest, AnUnchangedFolderIsNotReadUnlessThatIsAskedFor) {
  EXPECT_EQ(pack(), 0u);
  EXPECT_EQ(pack(true), chunk_bytes_max + 1 + 5'000'000);
}

TEST_F(KnownFilesTest, AnEditOfASmallFileCostsOnlyItsSharedChunk) {
  folder_.write("small/50", noise(50'000, 1'000));
  EXPECT_THAT(pack(), testing::AllOf(testing::Ge(50'000u), testing::Le(1'100'000u)));
}

TEST_F(KnownFilesTest, AnEditThatKeepsSizeAndTimeIsSeen) {
  const auto time = std::filesystem::last_write_time(folder_ / "large");
  folder_.write("large", noise(chunk_bytes_max + 1, 2));
  std::filesystem::last_write_time(folder_ / "large", time);
  EXPECT_EQ(pack(), chunk_bytes_max + 1);
}

TEST_F(KnownFilesTest, ADeletedFileChangesItsSharedChunk) {
  std::filesystem::remove(folder_ / "small/99");
  EXPECT_THAT(pack(), testing::AllOf(testing::Gt(0u), testing::Le(1'100'000u)));
}

TEST_F(KnownFilesTest, ASkippedFileThatChangesBeforeItsChunkEndsIsReadAgain) {
  folder_.write("small/0-large", noise(100'000));  // it is read between small/0 and small/1
  folder_.write("small/1", "edited");
  on_put_ = [this] { folder_.write("small/0", noise(50'000, 2'000)); };
  EXPECT_GT(pack(), chunk_bytes_max);
}

TEST_F(KnownFilesTest, EditsThroughAMapAreSeenAndTheFileIsKnownAgainOnceItIsClosed) {
  expect_that_edits_through_maps_are_seen();
  expect_current_hashes();
  EXPECT_EQ(pack(), 0u);
}

// Only a file's owner gets a lease.
TEST_F(KnownFilesTest, EditsThroughAMapAreSeenInFilesOfAnotherUser) {
  if (::geteuid() != 0) GTEST_SKIP() << "only root can act as another user";
  constexpr uid_t nobody = 65'534;
  const Fd file(::open(folder_.path("large").c_str(), O_RDONLY | O_CLOEXEC));
  MappedByte byte(folder_.path("large"));
  byte.raise();
  settle();
  struct stat before {};
  ASSERT_EQ(::fstat(file.get(), &before), 0);
  const pid_t child = ::fork();
  if (child == 0) ::_exit(::setuid(nobody) == 0 && prepare_to_remember(file.get()) ? 0 : 1);
  int status = -1;
  ::waitpid(child, &status, 0);
  byte.raise();
  struct stat after {};
  ASSERT_EQ(::fstat(file.get(), &after), 0);
  EXPECT_TRUE(status != 0 || volume_stamp(after) != volume_stamp(before));
}

class KnownFilesInMemory : public KnownFilesTest {
 protected:
  KnownFilesInMemory() : KnownFilesTest("/dev/shm") {}
};

TEST_F(KnownFilesInMemory, AnEditThroughANewMapIsSeen) {
  expect_current_hashes();
  MappedByte(folder_.path("large")).raise();
  expect_current_hashes();
}

}  // namespace
}  // namespace hansa::staging
