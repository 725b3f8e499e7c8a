// A journal that was copied becomes that of a restored site.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "src/site/store/sqlite_store.hpp"
#include "tests/support/store_samples.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hansa::test {
namespace {

TEST(RestoredJournal, HasAStoreOfItsOwnWithTheSameJobsScriptsAndNotes) {
  const TemporaryFolder folder;
  auto opened = SqliteStore::open(folder.path(), sample_store());
  ASSERT_TRUE(opened.ok()) << opened.error().text;
  auto& store = **opened;
  ASSERT_TRUE(store
                  .commit(std::vector<StoreRecord>{PutJob{sample_job(1)},
                                                   PutJobPayload{sample_job_id(1), std::string("script")},
                                                   PutNote{sample_job_id(1), "why"}, PutRun{sample_run(1)},
                                                   PutRunPayload{sample_run_key(1), std::string("copy")},
                                                   PutFact{"job_number", 7}, PutDocument{"trust/charter", "bytes"}})
                  .ok());
  const auto fresh = sample_store(99);
  ASSERT_TRUE(store.become_restored(fresh, JobFiles::kept).ok());
  const auto state = store.load();
  ASSERT_TRUE(state.ok()) << state.error().text;
  EXPECT_EQ(state->store, fresh);
  EXPECT_TRUE(state->runs.empty());
  EXPECT_EQ(state->facts.at("job_number"), 7u);
  EXPECT_EQ(state->documents.at("trust/charter"), "bytes");
  ASSERT_EQ(state->jobs.size(), 1u);
  const JobId job{.store = fresh, .number = 1};
  EXPECT_EQ(state->jobs.front().id, job);
  EXPECT_EQ(**store.job_payload(job), "script");
  EXPECT_EQ(store.note(job), "why");
  EXPECT_FALSE(store.run_payload(sample_run_key(1)));
  EXPECT_EQ(former_stores_in(state->documents).at(0).store, sample_store());
  EXPECT_EQ(restored_jobs_in(state->documents, fresh).at(0).id, job);
  EXPECT_TRUE(store.commit(std::vector<StoreRecord>{PutFact{"n", 1}}).ok());
  EXPECT_TRUE(std::filesystem::exists(folder / "journal-before-restore.db"));
}

}  // namespace
}  // namespace hansa::test
