// Packing a folder again reads only the files that have changed, and gives the same manifest as reading them all.
#include <gmock/gmock.h>

#include "tests/support/temporary_folder.hpp"
#include "tests/unit/files/memory_chunks.hpp"
#include "tests/unit/files/noise.hpp"

namespace hansa::staging {
namespace {

class KnownFilesTest : public ::testing::Test, ChunkSink {
 protected:
  KnownFilesTest() {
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

  Status put(const ContentHash& hash, std::string_view bytes) override {
    EXPECT_EQ(chunk_hash(bytes), hash);
    bytes_ += bytes.size();
    if (on_put_) std::exchange(on_put_, nullptr)();
    return success();
  }

  test::TemporaryFolder folder_, other_;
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

}  // namespace
}  // namespace hansa::staging
