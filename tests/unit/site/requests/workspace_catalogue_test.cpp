// Which run may add a version to a workspace.
#include "src/site/requests/workspace_catalogue.hpp"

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

struct RestoredWorkspaces : WorkspaceWriters {
  void save_version(std::uint8_t content) {
    Volume volume{.files = 1};
    volume.hash.bytes[0] = content;
    EXPECT_TRUE(with_catalogue([&](auto& all) { return all.add({{.number = 1}, {1}}, volume); }).ok());
  }
  void restore(const std::vector<JobRecord>& journal = {}) {
    (void)with_catalogue([&](auto& all) {
      EXPECT_TRUE(all.note_restore(journal).ok());
      return Volume{};
    });
  }
  std::string_view remark() {
    Reason found;
    (void)with_catalogue([&](auto& all) {
      found = all.remark_on(*request, request->volumes.front());
      for (const auto& each : all.list({.is_operator = true}, false)) EXPECT_EQ(each.is_restored, !found.empty());
      return Volume{};
    });
    return to_word(found.code);
  }
};

TEST_F(RestoredWorkspaces, SaySoUntilTheirFilesChange) {
  const RunKey first{.job = {.number = 1}};
  open_after(first);
  place(first);
  save_version(1);
  EXPECT_EQ(remark(), "none");
  restore();
  save_version(1);
  EXPECT_EQ(remark(), "workspace_went_back");
  save_version(2);
  EXPECT_EQ(remark(), "none");
}

TEST_F(RestoredWorkspaces, ThatTheBackupLacksAreKnownByTheJobsThatHadThem) {
  auto had_it = request;
  restore({{.request = had_it}});
  EXPECT_EQ(remark(), "none") << "that job never got the workspace";
  had_it.edit().volumes.front().version = 2;
  restore({{.request = had_it}});
  EXPECT_EQ(remark(), "workspace_not_in_backup");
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
