#include "protocol/handoff/jobs/dataset_versions.hpp"

#include "tests/unit/protocol/handoff/job_table_kit.hpp"

namespace hansa::test {
namespace {

struct DatasetVersionsTest : JobTableKit {
  DatasetVersions versions;
  JobRecord& reader = put(job_of(9), after(job_of(2)));

  DatasetVersionsTest() {
    auto& request = reader.request.edit();
    request.volumes = {{.name = "frames", .mount = "/data"}};
    request.datasets.edit().awaited = {"frames"};
  }
  void made(const JobId& id, std::uint32_t version, const char* user = "") {
    end(put(id, {.user = user})).request.edit().datasets.edit().made = {{.name = "frames", .version = version}};
  }
  JobRequest chosen() { return *std::get<Shared<JobRequest>>(versions.choose(jobs, reader)); }
};

TEST_F(DatasetVersionsTest, AJobWaitsUntilItsRequestHasAVersion) {
  versions.update(reader);
  EXPECT_TRUE(versions.keeps_waiting(reader.id));
  versions.wake(reader.id);
  EXPECT_THAT(versions.take_due(), ElementsAre(reader.id));
  made(job_of(2), 3);
  reader.request = chosen();
  versions.update(reader);
  versions.wake(reader.id);
  EXPECT_FALSE(versions.keeps_waiting(reader.id));
  EXPECT_FALSE(versions.has_due());
}

TEST_F(DatasetVersionsTest, TheNewestVersionOfAnArraysTasksIsMountedWhereTheJobAsked) {
  made(job_of(2, 1), 5);
  made(job_of(2, 2), 4);
  EXPECT_THAT(chosen().volumes, ElementsAre(Volume{.name = "frames", .mount = "/data", .version = 5}));
}

TEST_F(DatasetVersionsTest, TheTasksOfAnArrayShareOneSearchUntilAJobMakesAnotherVersion) {
  const auto of_task = [&](std::int32_t task) {
    return std::get<Shared<JobRequest>>(versions.choose(jobs, put(job_of(9, task), *reader.request)));
  };
  made(job_of(2, 1), 4);
  const auto first = of_task(1);
  EXPECT_TRUE(of_task(2).same_object(first));
  made(job_of(2, 2), 5);
  versions.update(jobs.at(job_of(2, 2)).record);
  EXPECT_EQ(of_task(3)->volumes.front().version, 5U);
}

TEST_F(DatasetVersionsTest, AVersionPassesThroughAJobThatMadeNone) {
  made(job_of(1), 3);
  end(put(job_of(2), after(job_of(1))));
  EXPECT_EQ(chosen().volumes.front().version, 3U);
}

TEST_F(DatasetVersionsTest, AVersionOfAnotherUserDoesNotReplaceTheSubmittedOne) {
  made(job_of(2), 3, "lin");
  reader.request.edit().volumes.front().version = 1;
  EXPECT_EQ(chosen().volumes.front().version, 1U);
}

TEST_F(DatasetVersionsTest, ADataSetWithoutAnyVersionIsReported) {
  end(put(job_of(2)));
  EXPECT_EQ(std::get<Reason>(versions.choose(jobs, reader)).code, ReasonCode::dataset_never_came);
}

}  // namespace
}  // namespace hansa::test
