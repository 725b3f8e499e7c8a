#include <gtest/gtest.h>

#include <fstream>

#include "src/backends/process/logind.hpp"
#include "src/node/run/process_origin.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hansa {
namespace {

class SystemFiles : public ::testing::Test {
 protected:
  void write(const std::string& name, const std::string& text) {
    std::filesystem::create_directories((root / name).parent_path());
    std::ofstream(root / name) << text;
  }

  test::TemporaryFolder folder;
  const std::filesystem::path root = folder.path();
};

using Logind = SystemFiles;

TEST_F(Logind, RemovesTheMemoryOfPeopleByDefaultWhereSystemdRuns) {
  EXPECT_FALSE(logind_removes_ipc(root, 0));
  write("run/systemd/system/unit", "");
  write("etc/systemd/logind.conf", "[Login]\n#RemoveIPC=no\n");
  EXPECT_TRUE(logind_removes_ipc(root, 0));
  EXPECT_TRUE(logind_removes_ipc(root, 1000));
  EXPECT_FALSE(logind_removes_ipc(root, 999));
}

TEST_F(Logind, TheLastDropInDecidesAndEtcOverridesUsr) {
  write("run/systemd/system/unit", "");
  write("etc/systemd/logind.conf", "[Login]\n RemoveIPC = No\n");
  EXPECT_FALSE(logind_removes_ipc(root, 0));
  write("usr/lib/systemd/logind.conf.d/20.conf", "[Login]\nRemoveIPC=yes\n");
  write("etc/systemd/logind.conf.d/10.conf", "[Login]\nRemoveIPC=off\n");
  EXPECT_TRUE(logind_removes_ipc(root, 0));
  write("etc/systemd/logind.conf.d/20.conf", "");
  EXPECT_FALSE(logind_removes_ipc(root, 0));
}

TEST(ProcessOrigin, OnlySlurmsOwnCgroupsNameAJob) {
  EXPECT_EQ(slurm_job_in_cgroups("0::/system.slice/slurmstepd.scope/job_42/step_0/user/task_0\n"), 42u);
  EXPECT_EQ(slurm_job_in_cgroups("5:cpu:/\n4:freezer:/slurm/uid_1000/job_7/step_batch\n"), 7u);
  EXPECT_EQ(slurm_job_in_cgroups("0::/user.slice/user-1000.slice/user@1000.service/slurm/job_42\n"), 0u);
  EXPECT_EQ(slurm_job_in_cgroups("0::/ci/job_42"), 0u);
}

TEST(ProcessOrigin, ANumberThatSlurmGivesAgainBelongsToTheLaterRun) {
  const test::TemporaryFolder folder;
  const std::string& runs = folder.path();
  std::filesystem::create_directory(runs + "/later");
  mark_slurm_guest(runs, 7, "earlier");
  mark_slurm_guest(runs, 7, "later");
  unmark_slurm_guest(runs, 7, "earlier");
  remove_stale_guest_marks(runs);
  EXPECT_TRUE(is_slurm_guest(runs, 7));
  std::filesystem::remove(runs + "/later");
  remove_stale_guest_marks(runs);
  EXPECT_TRUE(std::filesystem::is_empty(runs));
}

using CgroupWithoutJobNumber = SystemFiles;

TEST_F(CgroupWithoutJobNumber, BelongsToTheJobOfRootsStepDaemonInIt) {
  const std::string step = "/system.slice/n1_slurmstepd.scope/s5K1KKYAYG5D00/step_batch";
  const auto job_in = [&](const char* below) { return slurm_job_in_cgroups("0::" + step + below, root); };
  EXPECT_EQ(job_in("/user/task_0\n"), unknown_slurm_job);
  write("sys/fs/cgroup" + step + "/slurm/cgroup.procs", "500\n501\n");
  write("proc/501/cmdline", "slurmstepd: [42.batch]");
  write("proc/501/status", "Name:\tslurmstepd\nUid:\t1000\t1000\n");
  EXPECT_EQ(job_in("/user/task_0\n"), unknown_slurm_job);
  write("proc/501/status", "Name:\tslurmstepd\nUid:\t0\t0\n");
  EXPECT_EQ(job_in("/user/task_0\n"), 42u);
  EXPECT_EQ(job_in("/user/task_0/job_7\n"), 42u);
}

TEST_F(CgroupWithoutJobNumber, CountsAsAGuestsWhileAnyGuestRuns) {
  const auto job = slurm_job_in_cgroups("0::/system.slice/slurmstepd.scope/another/layout\n", root);
  write("run/spec", "");
  EXPECT_FALSE(is_slurm_guest(root, job));
  mark_slurm_guest(root, 7, "run");
  EXPECT_TRUE(is_slurm_guest(root, job));
  EXPECT_FALSE(is_slurm_guest(root, slurm_job_in_cgroups("0::/system.slice/slurmd.service\n", root)));
}

}  // namespace
}  // namespace hansa
