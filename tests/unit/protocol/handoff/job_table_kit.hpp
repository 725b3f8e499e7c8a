// A table of jobs that a test fills by hand, for the classes that Origin is composed of.
#pragma once

#include <gmock/gmock.h>

#include "protocol/handoff/jobs/job_table.hpp"
#include "tests/support/handoff_kit.hpp"

namespace hansa::test {

using testing::ElementsAre;
using testing::IsEmpty;

struct JobTableKit : testing::Test {
  TestClock now;
  JobTable jobs;

  // Adds a pending job.
  JobRecord& put(const JobId& id, JobRequest request = {}) {
    return counted(jobs.put({.id = id, .request = std::move(request)}, now.instant).record);
  }
  // Adds an array whose tasks 1 to `count` are not split off yet.
  JobRecord& put_array(std::uint64_t number, std::int32_t count, JobRequest request = {}) {
    auto& record = put(job_of(number), std::move(request));
    for (std::int32_t task = 1; task <= count; ++task) record.array.edit().tasks.push_back(task);
    return record;
  }
  JobRecord& counted(JobRecord& record) {
    jobs.recount(*jobs.get(record.id));
    return record;
  }
  JobRecord& start(JobRecord& record) {
    record.state = Delegated{.host = taihu, .started = true};
    return counted(record);
  }
  JobRecord& end(JobRecord& record, FinalState how = FinalState::completed) {
    record.state = Ended{.host = taihu, .outcome = Outcome{.state = how}};
    return counted(record);
  }
  // A request that waits for this job by afterok.
  static JobRequest after(const JobId& id) { return {.dependencies = {{.job = id}}}; }
};

}  // namespace hansa::test
