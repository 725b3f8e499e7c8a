// What a job finds under Slurm. The wrapper's variables stand in for the releases that the test cluster is not.
#include "src/node/run/batch_environment.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace hansa {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::IsSupersetOf;
using ::testing::Not;
using ::testing::StartsWith;
using Assignments = std::vector<std::string>;

const Assignments launchers_of_24_11{"OMPI_MCA_plm_slurm_args=--external-launcher",
                                     "PRTE_MCA_plm_slurm_args=--external-launcher",
                                     "HYDRA_BOOTSTRAP=slurm",
                                     "HYDRA_LAUNCHER_EXTRA_ARGS=--external-launcher",
                                     "I_MPI_HYDRA_BOOTSTRAP=slurm",
                                     "I_MPI_HYDRA_BOOTSTRAP_EXEC_EXTRA_ARGS=--external-launcher"};

Assignments under_slurm(Assignments own, const Assignments& of_wrapper, Assignments accelerator_variables = {}) {
  RunSpec spec;
  spec.environment = std::move(own);
  spec.inherited = {"SLURM", "CUDA_VISIBLE_DEVICES="};
  spec.accelerator_variables = std::move(accelerator_variables);
  return batch_environment(spec, of_wrapper);
}

TEST(BatchEnvironment, MpiLaunchersFindWhatSbatchSetForThem) {
  EXPECT_THAT(under_slurm({}, launchers_of_24_11), IsSupersetOf(launchers_of_24_11));
}

TEST(BatchEnvironment, TheUsersOwnWayToLaunchStays) {
  EXPECT_THAT(
      under_slurm({"OMPI_MCA_plm_slurm_args=--mine", "I_MPI_HYDRA_BOOTSTRAP=ssh", "HYDRA_BOOTSTRAP=slurm"},
                  launchers_of_24_11),
      ElementsAre("HYDRA_BOOTSTRAP=slurm", "HYDRA_LAUNCHER_EXTRA_ARGS=--external-launcher", "I_MPI_HYDRA_BOOTSTRAP=ssh",
                  "OMPI_MCA_plm_slurm_args=--mine", "PRTE_MCA_plm_slurm_args=--external-launcher"));
}

TEST(BatchEnvironment, WhatNodePluginsAndPrologsSetReplacesTheSubmitters) {
  const Assignments set{"ENVIRONMENT=BATCH", "HOSTNAME=node7", "SCRATCH=/local/12", "TMPDIR=/local/12/tmp"};
  EXPECT_EQ(under_slurm({"HOSTNAME=login", "TMPDIR=/run/tmp"}, set), set);
}

TEST(BatchEnvironment, WhatHansaSetsStays) {
  const Assignments own{"HANSA_SITE=taihu", "PYTHONPATH=/mine", "SLURM_JOB_NAME=train", "TMPDIR=/run/tmp"};
  EXPECT_EQ(under_slurm(own, {"HANSA_SITE=x", "PYTHONPATH=:/site", "SLURM_JOB_NAME=hansa-1", "TMPDIR=/tmp"}), own);
  EXPECT_THAT(under_slurm({"SLURM_JOB_ID=7"}, {"SLURM_JOB_ID=12"}),
              ElementsAre("HANSA_SLURM_JOB_ID=12", "SLURM_JOB_ID=7"));
}

TEST(BatchEnvironment, NothingOfTheAccountThatCalledSbatchReachesTheJob) {
  EXPECT_THAT(under_slurm({"HOME=/run/home"},
                          {"HOME=/root", "TZ=UTC", "LC_ALL=C", "LD_LIBRARY_PATH=/opt/slurm", "SLURM_OPEN_MODE=a",
                           "HANSA_LOGIN_VARIABLES=API_KEY SLURM_CONF ", "API_KEY=x", "KEY=1", "SLURM_CONF=/conf"}),
              ElementsAre("HOME=/run/home", "KEY=1", "SLURM_CONF=/conf"));
}

TEST(BatchEnvironment, GpusPerTaskIsSetOnlyWhereSlurmSetsIt) {
  EXPECT_THAT(under_slurm({"SLURM_GPUS_PER_TASK=1"}, {"SLURM_TRES_PER_TASK=gres/gpu:a100=1"}),
              ElementsAre("SLURM_TRES_PER_TASK=gres/gpu:a100=1"));
  EXPECT_THAT(under_slurm({"SLURM_GPUS_PER_TASK=1"}, {"SLURM_GPUS_PER_TASK=a100:1"}),
              ElementsAre("SLURM_GPUS_PER_TASK=1"));
}

TEST(BatchEnvironment, AVendorThatSlurmDoesNotKnowGetsItsNumbers) {
  EXPECT_THAT(under_slurm({}, {"SLURM_JOB_GPUS=2,3", "CUDA_VISIBLE_DEVICES=0,1"}, {"MLU_VISIBLE_DEVICES"}),
              Contains("MLU_VISIBLE_DEVICES=0,1"));
  EXPECT_THAT(under_slurm({}, {"SLURM_JOB_GPUS=2,3"}, {"CUDA_VISIBLE_DEVICES"}), Not(Contains(StartsWith("CUDA"))));
}

}  // namespace
}  // namespace hansa
