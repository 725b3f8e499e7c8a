#include <gmock/gmock.h>

#include "hansa/types/job_number.hpp"
#include "src/api/job_options/script_paths.hpp"
#include "src/clients/command/slurm/steps/srun_options.hpp"
#include "src/clients/command/slurm/steps/step_plan.hpp"

namespace hansa::client {
namespace {

TEST(ScriptPaths, OnlySrunWithMpiNeedsPmi) {
  EXPECT_TRUE(needs_pmi("module load openmpi/4\nsrun ./a.out\n"));
  EXPECT_FALSE(needs_pmi("module load openmpi/4\nmpirun ./a.out\n# srun ./a.out\n"));
  EXPECT_FALSE(needs_pmi("module load compiler/gcc\nsrun ./a.out\n"));
}

TEST(ScriptPaths, AStepOfSeveralTasksLeavesItsRanksToSlurmsDefault) {
  for (const char* line : {"srun pw.x", "time /usr/bin/srun -l ./a -n 1", "RUN=\"srun -n $N\"", "srun\\\n  ./a\r\n",
                           "srun -n1 ./prepare; srun ./a", "srun ./a --mpi=none"})
    EXPECT_TRUE(leaves_ranks_to_default(line, true)) << line;
  for (const char* line : {"mpirun ./a # not srun", "srun -N 1 -n 1 --exact ./a &", "srun --ntasks=1 ./a",
                           "srun --mpi none ./a", "export SLURM_MPI_TYPE=none\nsrun ./a", "./mysrun"})
    EXPECT_FALSE(leaves_ranks_to_default(line, true)) << line;
  EXPECT_FALSE(leaves_ranks_to_default("srun ./a", false));
  EXPECT_TRUE(leaves_ranks_to_default("srun -n4 ./a", false));
}

TEST(SrunOptions, EndWhereTheCommandBegins) {
  const std::vector<std::string> words{"-ln2", "--cpu_bind", "cores", "-K", "--exclusive", "--time", "5", "echo", "-n"};
  EXPECT_THAT(as_words(*parse_srun(words)),
              testing::ElementsAre("--label", "--ntasks=2", "--cpu-bind=cores", "--kill-on-bad-exit", "--exclusive",
                                   "--time=5", "echo", "-n"));
}

TEST(SrunOptions, SlurmExpandsWhatOnlyItKnows) {
  EXPECT_EQ(expand_step_file("%4j-%2t-%J", {{"SLURM_JOB_ID", "7"}}, "ts"), "0007-%2t-7.%s");
}

TEST(JobNumber, OfATaskBesideSlurmIsNoneOfSlurmsEvenWhenCutTo32Bits) {
  for (const std::int32_t task : {0, 1, 999'999}) {
    const JobId job{.number = numbers_beside_slurm + 1, .task = task};
    EXPECT_GT(static_cast<std::uint32_t>(slurm_number(job)), 67'108'863u);
    EXPECT_THAT(tasks_numbered(slurm_number(job)), testing::Contains(job));
  }
}

}  // namespace
}  // namespace hansa::client
