// Which run may add a version to a workspace.
#include "src/service/workspace_catalogue.hpp"

#include <gtest/gtest.h>

#include "tests/support/memory_store.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hansa::test {
namespace {

struct WorkspaceWriters : testing::Test, staging::BulkSender, StagingHandler {
  bool send(const SiteName&, BulkMessage) override { return false; }
  void on_event(StagingEvent) override {}

  // Each call reads the catalogue anew, as after a restart.
  Result<Volume> with_catalogue(const std::function<Result<Volume>(WorkspaceCatalogue&)>& use) {
    DatasetCatalogue datasets(folder.path("store"));
    EXPECT_TRUE(datasets.load().ok());
    WorkspaceCatalogue workspaces(datasets, jobs, &volumes, [] { return WallTime{1}; });
    return use(workspaces);
  }
  void open_after(const RunKey& run) {
    EXPECT_TRUE(with_catalogue([&](auto& all) { return all.open({run, request}); }).ok());
  }
  RunKey place(const RunKey& before) {
    jobs.note({PutJob{{.id = before.job, .epoch = before.epoch.next(), .request = request}}});
    return {before.job, before.epoch.next()};
  }
  bool saves(const RunKey& run) {
    const Volume empty{.hash = staging::chunk_hash(staging::encode_index({}))};
    return with_catalogue([&](auto& all) { return all.add(run, empty); }).ok();
  }

  TemporaryFolder folder;
  MemoryDisk disk;
  std::unique_ptr<MemoryStore> store = std::move(MemoryStore::open(disk, StoreId{})).value();
  RunIndex jobs{{"wujiang"}, *store};
  staging::Volumes volumes{{.store_folder = folder.path("store"), .cache_folder = folder.path("cache")},
                           {.directory = jobs, .sender = *this, .handler = *this}};
  const Shared<JobRequest> request = JobRequest{.user = "mei", .volumes = {{.name = "workspace:lab"}}};
};

TEST_F(WorkspaceWriters, ASaveIsRefusedOnceALaterRunOrJobHasTheWorkspace) {
  const RunKey first{.job = {.number = 1}}, second{.job = {.number = 2}};
  open_after(first);
  const auto run = place(first);
  EXPECT_TRUE(saves(run));
  open_after(run);
  EXPECT_FALSE(saves(run));
  const auto rerun = place(run);
  EXPECT_TRUE(saves(rerun));
  open_after(second);
  EXPECT_FALSE(saves(rerun));
  EXPECT_TRUE(saves(place(second)));
}

TEST_F(WorkspaceWriters, AHostDoesNotTakeAnUnsavedWorkspaceForSpareRoom) {
  RunRecord run{.key = {.job = {.number = 1}}, .state = RunState::finished, .outputs_kept = true, .request = request};
  jobs.note({PutRun{run}});
  EXPECT_EQ(jobs.files_need(run.key), FilesNeed::people);
  run.outputs_kept = false;
  jobs.note({PutRun{run}});
  EXPECT_EQ(jobs.files_need(run.key), FilesNeed::none);
}

}  // namespace
}  // namespace hansa::test
