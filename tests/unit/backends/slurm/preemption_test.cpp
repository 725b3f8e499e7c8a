#include "src/backends/slurm/preemption.hpp"

#include <gtest/gtest.h>

#include "messages/preemption.hpp"
#include "src/backends/slurm/slurm_run.hpp"
#include "src/backends/slurm/waiting_owners.hpp"
#include "src/node/run/notice.hpp"

namespace hansa {
namespace {

using namespace std::chrono_literals;

TEST(Notice, AWrongClockChangesItByNoMoreThanTheReadersDelay) {
  const auto notice = RunNotice::from_text(RunNotice{100'000, 160'000}.to_text()).value();
  EXPECT_EQ(notice.left_ms(102'000, 5'000), 58'000);
  EXPECT_EQ(notice.left_ms(70'000, 5'000), 60'000);
  EXPECT_EQ(notice.left_ms(900'000, 5'000), 55'000);
}

TEST(Notice, EveryEndAfterItIsAPreemptionButACancelAndALostLease) {
  const auto after = [](RunEnding ending) {
    RunStatus status{.ending = ending};
    end_by_notice(status, 1, ReasonCode::slurm_preempted);
    return status.ending;
  };
  for (const auto ending : {RunEnding::exited, RunEnding::time_limit, RunEnding::wrapper_killed})
    EXPECT_EQ(after(ending), RunEnding::preempted);
  for (const auto ending : {RunEnding::stopped, RunEnding::lease_out}) EXPECT_EQ(after(ending), ending);
}

TEST(SlurmPreemption, AJobThatSucceedsWithinItsGraceTimeIsPreempted) {
  const auto job = slurm::parse_jobs(
                       "5|COMPLETED|low|1|1|1970-01-01T00:00:10|1970-01-01T00:01:40;1970-01-01T00:01:30;1:30|"
                       "100M;OK;;(null)|cpu=1|N/A|N/A|c1|None|x|(null)|\n")
                       .at(0);
  EXPECT_EQ(job.end_s, 100);
  EXPECT_EQ(job.used_s, 90);
  RunStatus status;
  settle_status(status, {.state = job.state, .preempted_s = job.preempted_s});
  EXPECT_EQ(status.ending, RunEnding::preempted);
  EXPECT_EQ(status.noticed_ms, 90'000);
}

TEST(SlurmPreemption, OnlyASuspensionThatSlurmConfirmsIsFree) {
  const auto run_time_s = [](RunStatus status, std::optional<std::int64_t> used_s) {
    settle_status(status, {.state = "COMPLETED", .used_s = used_s});
    return status.elapsed_us / 1'000'000;
  };
  const RunStatus suspended{.elapsed_us = 10'000'000, .suspended_us = 70'000'000};
  EXPECT_EQ(run_time_s(suspended, 10), 10);
  EXPECT_EQ(run_time_s(suspended, 85), 80);
  EXPECT_EQ(run_time_s({.ending = RunEnding::wrapper_killed, .elapsed_us = 80'000'000}, 10), 10);
}

TEST(SlurmPreemption, LendArgumentsHoldForAllPoolsOrTheOneTheyName) {
  const std::vector<std::string> lines{"--qos=low", "a100  --partition=Spot --nice=1"};
  EXPECT_EQ(slurm::lend_options(lines, "cpu"), std::vector<std::string>{"--qos=low"});
  EXPECT_EQ(slurm::lend_options(lines, "a100").size(), 3u);
  EXPECT_TRUE(slurm::is_for_lent_jobs(lines, "Spot"));
  EXPECT_FALSE(slurm::is_for_lent_jobs(lines, "a100"));
}

TEST(SlurmPreemption, TheCheckNamesWhatBreaksTheTerms) {
  const auto warning = [](const std::string& configuration, const std::string& option) {
    const slurm::LendingCluster cluster{
        slurm::parse_preemption(configuration),
        "PartitionName=cpu GraceTime=0 PriorityTier=2\nPartitionName=low GraceTime=130 PriorityTier=1\n",
        "normal|00:00:00||spot,brief\nspot|00:02:10|00:30:00|\nbrief|00:02:09|00:30:00|\n", 10s};
    const auto all = slurm::lending_warnings(cluster, "cpu", LendTerms{}.loan, {"--partition=cpu", option}, true);
    return all.empty() ? Reason() : Reason(all.front().code);
  };
  const std::string cancels = "PreemptMode = CANCEL\n", by_qos = cancels + "PreemptType = preempt/qos\n";
  EXPECT_EQ(warning(cancels + "PreemptExemptTime = 00:30:00", "--partition=low"), Reason());
  EXPECT_EQ(warning(cancels, "--partition=low"), ReasonCode::slurm_preempts_early);
  EXPECT_EQ(warning(cancels, "--partition=lwo"), ReasonCode::slurm_lacks_lent_partition);
  EXPECT_EQ(warning(cancels, "--nice=1"), ReasonCode::slurm_keeps_lent_jobs);
  EXPECT_EQ(warning(by_qos, "--qos=spot"), Reason());
  EXPECT_EQ(warning(by_qos, "--qos=brief"), ReasonCode::slurm_grace_too_short);
  EXPECT_EQ(warning("PreemptMode = GANG,SUSPEND", "--partition=low"), ReasonCode::slurm_gang_gives_no_notice);
  EXPECT_EQ(warning("PreemptMode = OFF\nPrivateData = jobs,usage", "--nice=1"), ReasonCode::slurm_hides_waiting_jobs);
}

class WaitingOwners : public testing::Test {
 protected:
  // The nodes of the pool "gpu" that a job of the partition "lab" may get.
  std::vector<std::uint32_t> nodes_for(const std::string& wishes, const std::string& rest,
                                       bool slurm_preempts = false) {
    const SlurmState state{
        .nodes = slurm::parse_nodes("g1|gpu|mixed|8|800|gpu:a100:4|old\ng2|gpu|mixed|8|800|gpu:a100:4|old\n"
                                    "g3|gpu|mixed|8|800|gpu:a100:4|new\n"
                                    "g2|lab|mixed|8|800|gpu:a100:4|old\ng3|lab|mixed|8|800|gpu:a100:4|new\n"),
        .jobs = slurm::parse_jobs("7|PENDING|lab|1|2|N/A|N/A;N/A;0:00|100M;" + wishes + "|cpu=2,mem=200M|" + rest)};
    const SlurmSettings settings{.lend_arguments = {"--qos=low"}};
    report = {};
    add_waiting_owners(see_pools({{.name = "gpu"}}, state.nodes, settings), state, settings, slurm_preempts, report);
    return report.owners_wait.empty() ? std::vector<std::uint32_t>() : report.owners_wait.front().nodes;
  }

  const std::string plain = "gres:gpu:1|N/A||Resources|train|(null)|";
  LoadReported report;
};

TEST_F(WaitingOwners, TheColumnExclusiveDecidesWhereSlurmHasIt) {
  const std::map<std::string, std::uint32_t> cores{{"NO", 2},   {"USER", 2}, {"MCS", 2},
                                                   {"NODE", 8}, {"TOPO", 8}, {"", 8}};
  for (const auto& [exclusive, wanted] : cores) {
    ASSERT_FALSE(nodes_for("NO;;(null);N/A;1;N/A;N/A;" + exclusive, plain).empty());
    EXPECT_EQ(report.owners_wait[0].shape.per_node.cores, wanted) << exclusive;
  }
}

TEST(SlurmVersion, SqueueHasTheColumnExclusiveFrom2605On) {
  for (const auto* newer : {"slurm 26.05.3\n", "slurm-wlm 26.11.0-0rc1\n", "Welcome\nslurm 27.05.0\n"})
    EXPECT_TRUE(slurm::has_exclusive_column(newer)) << newer;
  for (const auto* older : {"slurm 25.11.4\n", "Rack 42\nslurm-wlm 22.05.8\n", "slurm", ""})
    EXPECT_FALSE(slurm::has_exclusive_column(older)) << older;
}

TEST_F(WaitingOwners, AJobAsksForItsSizeOnTheNodesThatItMayUse) {
  ASSERT_EQ(nodes_for("OK;;(null)", plain), (std::vector{1u, 2u}));
  EXPECT_EQ(report.owners_wait[0].shape.per_node, (NodeResources{.accelerators = 1, .cores = 2, .memory_mib = 200}));
  ASSERT_EQ(nodes_for("NO;g2;(null)", plain), std::vector{1u});
  EXPECT_EQ(report.owners_wait[0].shape.per_node.cores, 8u);
  EXPECT_EQ(nodes_for("OK;;(null)", "N/A|N/A||Resources|train|new|"), std::vector{2u});
}

TEST(ExcludedNodes, AJobThatWasCancelledBeforeTheyWereReadWaitsNoMore) {
  const auto waiting = [](const std::string& id) {
    return id + "|PENDING|lab|1|2|N/A|N/A;N/A;0:00|100M;OK;;(null)|cpu=2|N/A|N/A||Resources|train|(null)|\n";
  };
  SlurmState state{.jobs = slurm::parse_jobs(waiting("7") + waiting("8"))};
  read_excluded_nodes("8|g2\n", state);
  ASSERT_EQ(state.jobs.size(), 1u);
  EXPECT_EQ(state.jobs[0].id, 8u);
}

TEST_F(WaitingOwners, NobodyLeavesForAJobThatWouldNotStartOrThatSlurmServes) {
  EXPECT_TRUE(nodes_for("OK;;(null)", "N/A|N/A||Dependency|train|(null)|").empty());
  EXPECT_TRUE(nodes_for("OK;;(null)", "gres:gpu:h100:1|N/A||Resources|train|(null)|").empty());
  EXPECT_TRUE(nodes_for("OK;;course", plain).empty());
  EXPECT_TRUE(nodes_for("OK;;(null)", plain, true).empty());
}

}  // namespace
}  // namespace hansa
