// Backend contract: what a job finds is the same wherever real programs run, which the fake backend has none of.
#include "tests/contract/backend/contract.hpp"

namespace hansa {
namespace {

class RealBackendContract : public BackendContract {
 protected:
  std::string output_of(const StartRun& start) {
    perform(start);
    EXPECT_TRUE(site->await<RunEnded>(start.run)) << "it did not end";
    return site->output_of(start.run);
  }
};

std::vector<NamedSite> real_sites() {
  auto sites = sites_under_test();
  std::erase_if(sites, [](const NamedSite& each) { return std::string_view(each.name) == "fake"; });
  return sites;
}
INSTANTIATE_TEST_SUITE_P(Every, RealBackendContract, ::testing::ValuesIn(real_sites()), name_of_site);

TEST_P(RealBackendContract, ATaskKnowsItsIndexAndItsArray) {
  StartOptions options{.script = "env | grep ^SLURM_ARRAY_ | sort"};
  for (const auto& [name, value] :
       {std::pair{"COUNT", "3"}, std::pair{"MIN", "1"}, std::pair{"MAX", "9"}, std::pair{"STEP", "4"}})
    options.environment["SLURM_ARRAY_TASK_" + std::string(name)] = value;
  auto task = run;
  task.job.task = 5;
  EXPECT_EQ(output_of(start_of(task, options)),
            "SLURM_ARRAY_JOB_ID=7\nSLURM_ARRAY_TASK_COUNT=3\nSLURM_ARRAY_TASK_ID=5\nSLURM_ARRAY_TASK_MAX=9\n"
            "SLURM_ARRAY_TASK_MIN=1\nSLURM_ARRAY_TASK_STEP=4\n");
}

// Each variable is there once: of two with one name, programs differ in which they read.
TEST_P(RealBackendContract, AJobKnowsTheNameAndTheFolderOfItsSubmission) {
  EXPECT_EQ(
      output_of(start_of(run, {.script = "env | grep -e ^SLURM_JOB_NAME= -e ^SLURM_SUBMIT_ | sort"})),
      "SLURM_JOB_NAME=test\nSLURM_SUBMIT_DIR=" + site->folder_as_job_sees_it(run) + "\nSLURM_SUBMIT_HOST=wujiang\n");
}

TEST_P(RealBackendContract, AScriptCallsTheShellFunctionsThatItsUserExported) {
  auto start = start_of(run);
  JobPayload payload;
  payload.script = "#!/bin/bash\nmodule load gcc\n";
  payload.environment["BASH_FUNC_module%%"] = "() {  echo \"module: $*\"\n echo 'in two lines'\n}";
  start.payload = EncodedPayload(encode(payload));
  EXPECT_EQ(output_of(start), "module: load gcc\nin two lines\n");
}

}  // namespace
}  // namespace hansa
