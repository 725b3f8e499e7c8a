// After a failed sync nobody knows what is on the disk, and the next sync succeeds whatever is.
#include <gtest/gtest.h>

#include "src/site/store/journal_file.hpp"
#include "src/site/store/sqlite_store.hpp"
#include "tests/support/failing_sync.hpp"
#include "tests/support/store_samples.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hansa::test {
namespace {

TEST(FailedSync, OfACommitIsTheLastThatTheStoreTries) {
  const TemporaryFolder folder;
  {
    const auto store = SqliteStore::open(folder.path(), sample_store());
    ASSERT_TRUE(store.ok()) << store.error().text;
    ASSERT_TRUE((*store)->commit({{PutJob{sample_job(1)}}}).ok());
    fail_syncs(1);
    EXPECT_FALSE((*store)->commit({{PutJob{sample_job(2)}}}).ok());
    EXPECT_FALSE((*store)->commit({{PutJob{sample_job(3)}}}).ok());
  }
  const auto again = SqliteStore::open(folder.path(), sample_store());
  ASSERT_TRUE(again.ok()) << again.error().text;
  const auto state = (*again)->load();
  ASSERT_TRUE(state.ok());
  EXPECT_GE(state->jobs.size(), 1u);
  EXPECT_LE(state->jobs.size(), 2u) << "the third was never written";
}

TEST(FailedSync, OfALongerLogLeavesItToTheNextStart) {
  const TemporaryFolder folder;
  const auto log = folder / "journal.db-wal";
  for (const int passing : {0, 1}) {
    fail_syncs(1, passing);
    EXPECT_FALSE(extend_log(log, 100'000).ok());
    EXPECT_EQ(std::filesystem::file_size(log), 0u);
  }
  EXPECT_TRUE(extend_log(log, 100'000).ok());
  EXPECT_GE(std::filesystem::file_size(log), 100'000u);
}

}  // namespace
}  // namespace hansa::test
