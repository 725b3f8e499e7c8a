#include <fcntl.h>
#include <gtest/gtest.h>

#include "src/files/file_time.hpp"
#include "tests/support/temporary_folder.hpp"
#include "tests/unit/files/memory_chunks.hpp"

namespace hansa::staging {
namespace {

std::optional<std::int64_t> time_of(const test::TemporaryFolder& folder, const std::string& name) {
  struct stat facts {};
  EXPECT_EQ(0, ::lstat(folder.path(name).c_str(), &facts)) << name;
  return modified_ns(facts);
}

void set_time(const test::TemporaryFolder& folder, const std::string& name, std::int64_t ns) {
  const Fd root(::open(folder.path().c_str(), O_RDONLY | O_DIRECTORY));
  set_link_modified(root.get(), name, ns);
}

TEST(FileTimes, TravelToTheNanosecondForFilesFoldersAndLinks) {
  test::TemporaryFolder from, to;
  from.write("src/main.c", "int main;");
  from.write("src/sub/x", "");
  from.link("src/link", "main.c");
  from.folder("empty");
  const std::map<std::string, std::int64_t> times = {
      {"src/main.c", 1'000'000'000'123'456'789}, {"src/sub/x", 0},        {"src/link", 5},
      {"src/sub", 1'700'000'000'000'000'001},    {"src", -1'500'000'000}, {"empty", 1'600'000'000'999'999'999}};
  for (const auto& [name, ns] : times) set_time(from, name, ns);
  MemoryChunks chunks;
  const auto packed = pack_all(from.path(), {}, chunks);
  ASSERT_TRUE(packed.ok()) << packed.error().text;
  for (int again = 0; again < 2; ++again) {
    ASSERT_TRUE(unpack(*packed, to.path(), chunks, {}).ok());
    for (const auto& [name, ns] : times) EXPECT_EQ(time_of(to, name), ns) << name;
  }
}

TEST(FileTimes, AreNotTouchedWhenAnOlderSiteSentNone) {
  test::TemporaryFolder to;
  MemoryChunks chunks;
  (void)chunks.put(chunk_hash("x"), "x");
  const auto before = std::time(nullptr);
  ASSERT_TRUE(unpack({{{.path = "f", .size_bytes = 1, .chunks = {chunk_hash("x")}}}}, to.path(), chunks, {}).ok());
  EXPECT_GE(*time_of(to, "f"), (before - 1) * 1'000'000'000);
}

}  // namespace
}  // namespace hansa::staging
