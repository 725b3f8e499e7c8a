#include <fcntl.h>
#include <gtest/gtest.h>

#include "src/files/files.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hansa::staging {
namespace {

TEST(ReadAt, TakesMemoryForWhatTheFileHasAndNotForTheLimit) {
  const test::TemporaryFolder folder;
  folder.write("f", "0123456789");
  const Fd file(::open(folder.path("f").c_str(), O_RDONLY | O_CLOEXEC));
  std::string bytes;
  ASSERT_TRUE(read_at(file.get(), 4, 1u << 20, bytes));
  EXPECT_EQ(bytes, "456789");
  EXPECT_LT(bytes.capacity(), 100u);
  ASSERT_TRUE(read_at(file.get(), 11, 1u << 20, bytes));
  EXPECT_EQ(bytes, "");
}

}  // namespace
}  // namespace hansa::staging
