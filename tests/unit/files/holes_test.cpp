#include <fcntl.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <fstream>

#include "src/files/chunk.hpp"
#include "src/files/volumes/volume_pack.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hansa::staging {
namespace {

std::uint64_t bytes_read_so_far() {
  std::string name;
  std::uint64_t bytes = 0;
  std::ifstream("/proc/thread-self/io") >> name >> bytes;
  return bytes;
}

class SparseFiles : public testing::Test, protected ChunkSink {
 protected:
  Status put(const ContentHash& hash, std::string_view bytes) override {
    if (checked_.insert(hash).second) {
      EXPECT_EQ(hash, chunk_hash(bytes));
    }
    return success();
  }
  Status expect(std::uint64_t bytes) override { return bytes > quota_ ? refusal("over the quota") : success(); }

  // With a word in its third chunk, and a last chunk that is not whole.
  void write(const std::string& path, std::uint64_t chunks, bool is_sparse) const {
    folder_.write(path, is_sparse ? "" : std::string(chunks * chunk_bytes_max, '\0'));
    const Fd file(::open(folder_.path(path).c_str(), O_WRONLY | O_CLOEXEC));
    ASSERT_EQ(::pwrite(file.get(), "word", 4, 2 * chunk_bytes_max + 5), 4);
    ASSERT_EQ(::ftruncate(file.get(), static_cast<off_t>(chunks * chunk_bytes_max + 9)), 0);
    const std::array<timespec, 2> times{};
    ::futimens(file.get(), times.data());
  }
  Result<ContentHash> pack(const std::string& name, bool is_home, const VolumeLimits& limits = {}) {
    const auto root = open_folder(folder_.path());
    KnownChunks known;
    return pack_volume({.folder = name, .root = root->get(), .is_home = is_home}, limits, *this, known);
  }
  std::vector<ContentHash> chunks_of_file(const std::string& path) {
    ManifestEntry entry;
    EXPECT_TRUE(pack_file(Fd(::open(folder_.path(path).c_str(), O_RDONLY | O_CLOEXEC)).get(), entry, *this).ok());
    return entry.chunks;
  }

  test::TemporaryFolder folder_;
  std::set<ContentHash> checked_;
  std::uint64_t quota_ = UINT64_MAX;
};

TEST_F(SparseFiles, PackAsTheirPlainCopiesDo) {
  write("sparse/file", 5, true);
  write("plain/file", 5, false);
  for (const bool is_home : {false, true}) EXPECT_EQ(*pack("sparse", is_home), *pack("plain", is_home));
  EXPECT_EQ(chunks_of_file("sparse/file"), chunks_of_file("plain/file"));
}

TEST_F(SparseFiles, TheirHolesAreNotRead) {
  write("sparse/file", 500, true);
  const auto before = bytes_read_so_far();
  for (const bool is_home : {false, true}) EXPECT_TRUE(pack("sparse", is_home).ok());
  EXPECT_EQ(chunks_of_file("sparse/file").size(), 501U);
  EXPECT_LT(bytes_read_so_far() - before, 4 * chunk_bytes_max);
}

TEST_F(SparseFiles, AFolderAboveTheLimitOrTheQuotaIsRefusedBeforeAFileIsRead) {
  for (const auto* path : {"home/a", "home/b"}) write(path, 5, true);
  EXPECT_FALSE(pack("home", true, {.bytes_max = 8 * chunk_bytes_max}).ok());
  quota_ = 8 * chunk_bytes_max;
  EXPECT_EQ(pack("home", true).error().text, "over the quota");
  EXPECT_TRUE(checked_.empty());
}

}  // namespace
}  // namespace hansa::staging
