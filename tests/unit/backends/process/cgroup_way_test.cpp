#include "src/backends/process/cgroup_way.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <limits>

#include "hansa/types/ids.hpp"
#include "src/node/shim/memory_kills.hpp"
#include "src/node/shim/run_cgroups.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hansa {
namespace {

TEST(CgroupWay, RootUnderSystemdHasItMakeScopes) {
  const auto way = choose_cgroup_way({.under_systemd = true, .group = "/system.slice/hansad.service"});
  EXPECT_EQ(way.manager, "/run/systemd/private");
  EXPECT_EQ(way.group, "") << "systemd could not start the service again";
}

TEST(CgroupWay, AServiceOfAUserAsksThatUsersManager) {
  DaemonPlace place{.under_systemd = true,
                    .user = 1000,
                    .group = "/user.slice/user-1000.slice/user@1000.service/app.slice/hansad.service",
                    .runtime_folder = "/run/elsewhere"};
  EXPECT_EQ(choose_cgroup_way(place).manager, "/run/elsewhere/systemd/private");
  place.runtime_folder.clear();
  EXPECT_EQ(choose_cgroup_way(place).manager, "/run/user/1000/systemd/private");
}

// The user's manager may end with the last login, and would take the jobs along.
TEST(CgroupWay, ADaemonFromAUsersShellHasNoneAndIsToldWhatHelps) {
  for (const auto* group : {"/user.slice/user-1000.slice/session-3.scope", "/system.slice/hansad.service",
                            "/user.slice/user-10000.slice/user@10000.service/app.slice"}) {
    const auto way = choose_cgroup_way({.under_systemd = true, .user = 1000, .group = group});
    EXPECT_EQ(way.manager + way.group, "") << group;
    EXPECT_NE(way.why_not.find("systemctl --user"), std::string::npos) << group;
  }
}

TEST(CgroupWay, WithoutSystemdADaemonDividesItsOwnGroupAlsoWhenItHasMovedDown) {
  EXPECT_EQ(choose_cgroup_way({.group = "/openrc.hansad"}).group, "/openrc.hansad");
  EXPECT_EQ(choose_cgroup_way({.group = std::string("/openrc.hansad/") + daemon_group}).group, "/openrc.hansad");
}

TEST(CgroupWay, TheTopOfAContainerIsDividedAlsoAfterARestartInsideTheProcess) {
  EXPECT_EQ(choose_cgroup_way({.group = "/"}).group, "/");
  EXPECT_EQ(choose_cgroup_way({.group = std::string("/") + daemon_group}).group, "/");
}

TEST(CpuWeight, IsTheKernelsForTheSameNiceValue) {
  EXPECT_EQ(cpu_weight_of(0), 100u);
  EXPECT_EQ(cpu_weight_of(10), 11u);
  EXPECT_EQ(cpu_weight_of(19), 1u);
}

TEST(CgroupWay, TheRootGroupIsNeverDivided) {
  const auto way = choose_cgroup_way({.group = "/", .in_root_group = true});
  EXPECT_EQ(way.manager + way.group, "");
  EXPECT_NE(way.why_not.find("root cgroup"), std::string::npos);
}

TEST(ScopeName, IsAValidUnitNameForAnyRun) {
  constexpr auto most = std::numeric_limits<std::uint64_t>::max();
  const auto name = scope_name(file_name(RunKey{.job = {.number = most, .task = 99'999}, .epoch = {1}}));
  EXPECT_LE(name.size(), 255u);
  EXPECT_EQ(name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_."), name.npos) << name;
}

TEST(Scope, IsDividedBetweenTheWrapperAndItsJob) {
  const test::TemporaryFolder folder;
  const auto& scope = folder.path();
  std::filesystem::create_directory(scope + "/wrapper");
  for (const auto* file : {"/wrapper/cgroup.procs", "/cgroup.subtree_control"}) std::ofstream(scope + file) << "";
  EXPECT_EQ(to_text(divide_scope(scope, {{.folder = scope + "/job", .settings = {{"memory.max", "5"}}}})), "");
  const auto text_of = [&](const std::string& file) {
    std::string text;
    std::getline(std::ifstream(scope + file), text);
    return text;
  };
  EXPECT_EQ(text_of("/wrapper/cgroup.procs"), "0") << "the process that writes it";
  EXPECT_EQ(text_of("/cgroup.subtree_control"), "+memory");
}

TEST(Scope, OfARunWithoutLimitsStaysWhole) {
  EXPECT_EQ(to_text(divide_scope("/nowhere", {})), "");
  EXPECT_EQ(to_text(divide_scope("/nowhere", {{.folder = "/sys/fs/cgroup/pids/hansa.slice/7"}})), "")
      << "a group of cgroup v1";
}

class MemoryKill : public ::testing::Test {
 protected:
  void write(const std::string& file, const std::string& text) const { std::ofstream(folder / file) << text; }
  ReasonId cause(const std::string& oom_file) const {
    return why_killed_for_memory("", {{.folder = folder.path(), .oom_file = oom_file}}).code;
  }

  const test::TemporaryFolder folder;
};

TEST_F(MemoryKill, IsTheJobsFaultOnlyWhenItsOwnLimitRefusedMemory) {
  write("memory.events", "low 0\nhigh 0\nmax 40\noom 1\noom_kill 0\noom_group_kill 0\n");
  EXPECT_EQ(cause("memory.events"), ReasonCode::none);
  write("memory.events", "low 0\nhigh 0\nmax 40\noom 1\noom_kill 1\noom_group_kill 0\n");
  EXPECT_EQ(cause("memory.events"), ReasonCode::out_of_memory);
  write("memory.events", "low 0\nhigh 0\nmax 40\noom 0\noom_kill 1\noom_group_kill 0\n");
  EXPECT_EQ(cause("memory.events"), ReasonCode::memory_shortage);
}

TEST_F(MemoryKill, IsJudgedByThePeakWithCgroupV1) {
  write("memory.oom_control", "oom_kill_disable 0\nunder_oom 0\noom_kill 1\n");
  write("memory.limit_in_bytes", "943718400\n");
  write("memory.max_usage_in_bytes", "104857600\n");
  EXPECT_EQ(cause("memory.oom_control"), ReasonCode::memory_shortage);
  write("memory.memsw.max_usage_in_bytes", "943714304\n");
  EXPECT_EQ(cause("memory.oom_control"), ReasonCode::out_of_memory);
}

TEST_F(MemoryKill, IsAKillAtTheLimitWhereTheKernelCountsNone) {
  const std::vector<CgroupPlan> plans{{.folder = folder.path(), .oom_file = "memory.oom_control"}};
  write("memory.oom_control", "oom_kill_disable 0\nunder_oom 0\n");
  write("memory.limit_in_bytes", "943718400\n");
  write("memory.max_usage_in_bytes", "104857600\n");
  EXPECT_EQ(why_killed_for_memory("", plans, true).code, ReasonCode::none);
  write("memory.max_usage_in_bytes", "943718400\n");
  EXPECT_EQ(why_killed_for_memory("", plans, false).code, ReasonCode::none);
  EXPECT_EQ(why_killed_for_memory("", plans, true).code, ReasonCode::out_of_memory);
}

TEST_F(MemoryKill, OfAShellsCommandAccountsForOneKillWhileItsExecWasOpen) {
  constexpr pid_t exec = -1;  // no process, so it does not outrank the job's programs
  MemoryKills kills(folder.path(), {});
  const auto shell_ends = [&](const std::string& count, bool was_killed) {
    kills.exec_opened(exec, kills.count());
    write("memory.events", "oom_kill " + count + "\n");
    kills.exec_survived(exec, was_killed);
    return kills.of_job(false).code;
  };
  EXPECT_EQ(shell_ends("1", true), ReasonCode::none);
  EXPECT_EQ(kills.of_job(true).code, ReasonCode::memory_shortage) << "the script itself was killed";
  EXPECT_EQ(shell_ends("3", true), ReasonCode::memory_shortage);
  EXPECT_EQ(shell_ends("3", true), ReasonCode::memory_shortage) << "those kills came before this shell";
}

TEST_F(MemoryKill, OfAJobWithoutALimitIsAShortage) {
  write("memory.events", "oom 0\noom_kill 1\n");
  EXPECT_EQ(why_killed_for_memory(folder.path(), {}).code, ReasonCode::memory_shortage);
}

}  // namespace
}  // namespace hansa
