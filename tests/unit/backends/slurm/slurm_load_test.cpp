#include "src/backends/slurm/slurm_load.hpp"

#include <gtest/gtest.h>

#include <algorithm>

#include "src/backends/slurm/polling.hpp"

namespace hansa {
namespace {

std::vector<slurm::Node> four_nodes(const std::string& state_of_c1 = "idle") {
  return slurm::parse_nodes(
      "c1|batch|" + state_of_c1 +
      "|32|64000|(null)|apptainer\nc2|batch|idle|32|64000|(null)|apptainer\n"
      "g1|gpu|idle|64|128000|gpu:a100:8|apptainer,fast\ng2|gpu|idle|64|128000|gpu:a100:8|apptainer\n");
}

slurm::Job job(std::uint64_t id, const std::string& state, const std::string& partition, const std::string& nodes) {
  slurm::Job made{.id = id, .state = state, .partition = partition, .nodes = slurm::hosts_in(nodes)};
  made.node_count = static_cast<std::uint32_t>(made.nodes.size());
  made.cpus = 4 * made.node_count;
  made.reason = "None";
  made.name = "theirs";
  return made;
}

TEST(SlurmPools, WithoutDeclaredPoolsEveryPartitionIsOne) {
  const auto seen = see_pools({}, four_nodes(), {.partitions = {"cpu=batch"}});
  ASSERT_EQ(seen.pools.size(), 2u);
  EXPECT_EQ(seen.pools[0].name, "cpu");
  EXPECT_EQ(seen.partitions[0].partition, "batch");
  EXPECT_EQ(seen.pools[0].nodes, 2u);
  EXPECT_EQ(seen.pools[1].model, "a100");
  EXPECT_EQ(seen.pools[1].per_node, (NodeResources{.accelerators = 8, .cores = 64, .memory_mib = 128'000}));
  EXPECT_EQ(seen.partitions[1].gres, "gpu:a100");
}

TEST(SlurmPools, AFeatureOfSomeNodesLeadsToTheirPool) {
  const auto seen = see_pools({}, four_nodes(), {});
  EXPECT_EQ(seen.labels, (std::vector<std::string>{"apptainer", "fast"}));
  const ResourceRequest request{.per_node = {.cores = 1}, .labels = {"fast"}, .pools = {"batch", "gpu"}};
  EXPECT_FALSE(shape_in(seen.pools[0], request)) << "no node of batch has it";
  EXPECT_TRUE(shape_in(seen.pools[1], request));
}

TEST(SlurmPools, APartitionWithTwoKindsOfNodesIsOneToItsUsers) {
  const auto seen = see_pools({},
                              slurm::parse_nodes("n1|all|idle|32|64000|(null)|(null)|1-02:30:00\n"
                                                 "n2|all|idle|64|64000|(null)|(null)|1-02:30:00\n"),
                              {});
  const ResourceRequest request{.pools = {"all"}, .home_pools_only = true};
  EXPECT_EQ(home_pools(seen.pools, request), (std::vector<std::string>{"all", "all-2"}));
  EXPECT_EQ(seen.pools[1].time_limit_usual, std::chrono::minutes(26 * 60 + 30));
}

TEST(SlurmPools, DeclaredOnesKeepTheirNamePriceAndModelAndAreCountedBySlurm) {
  const Pool declared{
      .name = "a100", .model = "nvidia-a100", .nodes = 99, .per_node = {.accelerators = 4}, .price_per_unit_hour = 2.5};
  const auto seen = see_pools({declared}, four_nodes(), {.partitions = {"a100=gpu"}});
  ASSERT_EQ(seen.pools.size(), 1u);
  EXPECT_EQ(seen.pools[0].nodes, 2u);
  EXPECT_EQ(seen.pools[0].per_node.accelerators, 8u);
  EXPECT_EQ(seen.pools[0].model, "nvidia-a100");
  EXPECT_EQ(seen.pools[0].price_per_unit_hour, 2.5);
}

TEST(SlurmPools, APoolThatSlurmDoesNotKnowStaysAsItWasDeclared) {
  const Pool declared{.name = "new", .nodes = 3, .per_node = {.cores = 8}};
  const auto seen = see_pools({declared}, {}, {});
  EXPECT_EQ(seen.pools, std::vector<Pool>{declared});
  EXPECT_TRUE(seen.partitions[0].nodes.empty());
}

TEST(SlurmPolling, ALargerClusterIsReadMoreRarelyUnlessItsOwnersMayWantLentNodesBack) {
  using slurm::Interest, slurm::pause_between_readings, std::chrono::seconds;
  EXPECT_EQ(pause_between_readings({}, 500, Interest::bids), seconds(60));
  EXPECT_EQ(pause_between_readings({}, 500, Interest::waiting_runs), seconds(1));
  EXPECT_EQ(pause_between_readings({}, 100'000, Interest::bids), seconds(200));
  EXPECT_EQ(pause_between_readings({}, 100'000, Interest::lent_runs), SlurmSettings().poll_max);
}

TEST(SlurmPolling, OneLineOfSinfoStandsForAllItsNodes) {
  const auto nodes =
      slurm::parse_nodes("c[00001-10000]|batch|allocated|32|64000|(null)|(null)|n/a|up|320000/0/0/320000|100|(null)\n");
  ASSERT_EQ(nodes.size(), 10'000U);
  EXPECT_EQ(nodes[41].name, "c00042");
  EXPECT_EQ(nodes[41].cpus_used, 32U);
}

TEST(SlurmPolling, AnOwnJobThatEndsBetweenTwoReadingsFreesItsCoresAndTheClustersJobsStay) {
  const RunKey run{.job = {.number = 1}, .epoch = {1}};
  SlurmState state{.nodes = four_nodes(), .jobs = {job(5, "RUNNING", "batch", "c1"), job(6, "RUNNING", "batch", "c1")}};
  state.nodes[0].cpus_used = 8;
  state.jobs[1].name = slurm_job_name(run);
  state.refresh_jobs({run}, {});
  WallOffset clock;
  const auto report = load_of(see_pools({}, state.nodes, {}), state, {}, {}, clock);
  ASSERT_EQ(report.uses.size(), 1U);
  EXPECT_EQ(report.uses[0].allocation.per_node.cores, 4U);
}

class SlurmLoad : public ::testing::Test {
 protected:
  LoadReported load(const std::vector<slurm::Job>& jobs, const std::set<RunKey>& ours = {},
                    const std::string& state_of_c1 = "idle") {
    const SlurmSettings settings{.partitions = {"cpu=batch", "a100=gpu"}};
    const auto pools = see_pools({}, four_nodes(), settings);
    WallOffset clock;
    clock.update(1'000'000'000, 2'000'000);
    return load_of(pools, {.nodes = four_nodes(state_of_c1), .jobs = jobs}, settings, ours, clock);
  }
};

TEST_F(SlurmLoad, AForeignJobTakesItsShareOfEachOfItsNodes) {
  auto theirs = job(5, "RUNNING", "gpu", "g[1-2]");
  theirs.accelerators = 6;
  theirs.memory_mib = 1'000;
  theirs.end_s = 2'100;
  const auto report = load({theirs});
  ASSERT_EQ(report.uses.size(), 1u);
  const auto& use = report.uses[0];
  EXPECT_TRUE(use.foreign);
  EXPECT_EQ(use.allocation.pool, "a100");
  EXPECT_EQ(use.allocation.per_node, (NodeResources{.accelerators = 3, .cores = 4, .memory_mib = 500}));
  EXPECT_EQ(use.allocation.nodes, (std::vector<NodeShare>{{0, {0, 1, 2}}, {1, {0, 1, 2}}}));
  EXPECT_EQ(use.end, Instant{std::chrono::seconds(1'100)});
}

TEST_F(SlurmLoad, JobsOfANodeAreDealtDifferentAccelerators) {
  auto one = job(5, "RUNNING", "gpu", "g1"), other = job(6, "RUNNING", "gpu", "g1");
  one.accelerators = other.accelerators = 2;
  const auto report = load({one, other});
  EXPECT_EQ(report.uses[0].allocation.nodes[0].accelerators, (std::vector<std::uint32_t>{0, 1}));
  EXPECT_EQ(report.uses[1].allocation.nodes[0].accelerators, (std::vector<std::uint32_t>{2, 3}));
  EXPECT_NE(report.uses[0].run, report.uses[1].run);
}

TEST_F(SlurmLoad, OursAreReportedUnderTheirOwnKeys) {
  const RunKey running{.job = {.number = 1}, .epoch = {1}}, waiting{.job = {.number = 2}, .epoch = {1}};
  auto first = job(5, "RUNNING", "batch", "c2"), second = job(6, "PENDING", "batch", "");
  first.name = slurm_job_name(running);
  second.name = slurm_job_name(waiting);
  const auto report = load({first, second}, {running, waiting});
  ASSERT_EQ(report.uses.size(), 1u);
  EXPECT_EQ(report.uses[0].run, running);
  EXPECT_FALSE(report.uses[0].foreign);
  EXPECT_EQ(report.uses[0].allocation.nodes[0].node, 1u);
  ASSERT_EQ(report.waits.size(), 1u);
  EXPECT_EQ(report.waits[0].run, waiting);
  EXPECT_FALSE(report.pools[0].others_wait);
}

TEST_F(SlurmLoad, ADrainedNodeIsTakenForGood) {
  const auto report = load({}, {}, "drained");
  EXPECT_EQ(report.pools[0].nodes_usable, 1u);
  ASSERT_EQ(report.uses.size(), 1u);
  EXPECT_EQ(report.uses[0].end, end_of_time);
  EXPECT_EQ(report.uses[0].allocation.per_node.cores, 32u);
}

TEST_F(SlurmLoad, OthersWaitOnlyWhereTheyWantNodes) {
  auto held = job(5, "PENDING", "batch", ""), eager = job(6, "PENDING", "gpu,other", "");
  held.reason = "JobHeldUser";
  eager.reason = "Resources";
  const auto report = load({held, eager});
  EXPECT_FALSE(report.pools[0].others_wait);
  EXPECT_TRUE(report.pools[1].others_wait);
}

TEST_F(SlurmLoad, EndedJobsTakeNothing) {
  EXPECT_TRUE(load({job(5, "COMPLETED", "batch", "c1"), job(6, "TIMEOUT", "batch", "c1")}).uses.empty());
}

LoadReported load_in(const SlurmState& state, const SlurmSettings& settings = {}) {
  WallOffset clock;
  return load_of(see_pools({}, state.nodes, settings), state, settings, {}, clock);
}

std::vector<slurm::Reservation> reserved(const std::string& rest) {
  return slurm::parse_reservations("ReservationName=r StartTime=1970-01-01T01:00:00 EndTime=1970-01-01T02:00:00 " +
                                   rest);
}

TEST_F(SlurmLoad, WithAReservationOfOurOwnOnlyItsNodesAreUsable) {
  const auto report = load_in({.nodes = four_nodes("reserved"), .reservations = reserved("Nodes=c1 State=ACTIVE")},
                              {.reservation = "r"});
  EXPECT_EQ(report.pools[0].nodes_usable, 1u);
  EXPECT_EQ(report.uses.at(0).allocation.nodes.at(0).node, 1u) << "c2 is closed";
  EXPECT_EQ(report.pools[1].closed, "Reservation");
}

TEST_F(SlurmLoad, WhatOthersReservedIsTakenUntilItsEnd) {
  for (const std::uint32_t cores : {32, 4}) {
    const auto report = load_in(
        {.nodes = four_nodes(), .reservations = reserved("Nodes=c1 State=ACTIVE TRES=cpu=" + std::to_string(cores))});
    ASSERT_EQ(report.uses.size(), 1u);
    EXPECT_EQ(report.uses[0].allocation.per_node.cores, cores);
    EXPECT_EQ(report.uses[0].end, Instant{std::chrono::hours(2)});
  }
}

TEST_F(SlurmLoad, ALaterReservationTakesNothingYet) {
  const auto report =
      load_in({.nodes = four_nodes(), .reservations = reserved("Nodes=c[1-2] Flags=MAINT State=INACTIVE")});
  EXPECT_TRUE(report.uses.empty());
  EXPECT_EQ(report.reserved_later.at(0).from, Instant{std::chrono::hours(1)});
}

TEST_F(SlurmLoad, APartitionThatIsNotUpIsClosedAndItsNodesServeOthers) {
  for (const std::string state : {"down", "drain", "inact"}) {
    const auto report =
        load_in({.nodes = slurm::parse_nodes("c1|a|idle|8|64|(null)|(null)|n/a|" + state +
                                             "|0/8/0/8|0|gpu:0\n"
                                             "c1|b*|idle|8|64|(null)|(null)|n/a|up|0/8/0/8|0|gpu:0\n")});
    EXPECT_EQ(report.pools.at(0).pool, "b") << "the default partition comes first";
    EXPECT_EQ(report.pools[0].nodes_usable, 1u);
    EXPECT_TRUE(report.pools.at(1).closed.starts_with("Partition")) << state;
  }
}

TEST_F(SlurmLoad, WhatSqueueDoesNotShowIsTakenAllTheSame) {
  const auto report = load_in(
      {.nodes = slurm::parse_nodes("g1|gpu|mixed|64|900|gpu:a100:8|(null)|n/a|up|10/54/0/64|300|gpu:a100:3(IDX:0,2-3)"),
       .jobs = {job(5, "RUNNING", "gpu", "g1")}});
  EXPECT_EQ(report.uses.at(1).allocation.per_node, (NodeResources{.accelerators = 3, .cores = 6, .memory_mib = 300}));
  EXPECT_TRUE(report.pools[0].others_wait);
}

TEST_F(SlurmLoad, AJobThatEndedAfterSinfoCountedItIsNoHiddenOne) {
  SlurmState state{
      .nodes = slurm::parse_nodes("g1|gpu|mixed|64|900|gpu:a100:8|(null)|n/a|up|4/60/0/64|300|gpu:a100:3(IDX:0-2)"),
      .jobs = slurm::parse_jobs("5|COMPLETED|gpu|1|4|1970-01-01T00:00:10|1970-01-01T00:01:40|300M|"
                                "cpu=4,mem=300M,gres/gpu=3|N/A|N/A|g1|None|theirs|"),
      .nodes_asked_s = 100};
  EXPECT_TRUE(load_in(state).uses.empty());
  EXPECT_FALSE(load_in(state).pools[0].others_wait);
  state.nodes_asked_s = 110;
  EXPECT_EQ(load_in(state).uses.size(), 1u) << "one that ended before does not account for what is taken";
}

TEST(SlurmPools, WhatSlurmKeepsForItselfIsNotOffered) {
  for (const std::string kept : {"CPUEfctv=28", "CoreSpecCount=2", "CPUSpecList=0-2,7"}) {
    auto nodes = four_nodes();
    slurm::subtract_specialized("NodeName=c1 ThreadsPerCore=2 " + kept + " MemSpecLimit=4000\n", nodes);
    EXPECT_EQ(nodes[0].cpus, 28u) << kept;
    EXPECT_EQ(nodes[0].memory_mib, 60'000u);
    EXPECT_EQ(nodes[1].cpus, 32u);
  }
}

}  // namespace
}  // namespace hansa
