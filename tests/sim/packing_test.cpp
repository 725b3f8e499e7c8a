// Small jobs share nodes across sites while whole nodes are scarce (H19a).
#include <numeric>

#include "tests/sim/small.hpp"

namespace hansa::sim {
namespace {

// Site a is idle. Of the eight nodes of b and c, the tests fill as many as they like.
struct Packing : Small {
  void SetUp() override {
    found({2, 4, 4});
    plan.duration = std::chrono::minutes(30);
  }
  JobRequest of_cores(std::uint32_t cores) const {
    auto wanted = request(cores);
    wanted.resources.time_limit = std::chrono::hours(1);
    return wanted;
  }
  void occupy(std::size_t at, std::initializer_list<std::uint32_t> sizes) {
    for (const auto cores : sizes) {
      auto wanted = of_cores(cores);
      wanted.wishes.sites = {site(at).name()};
      submit(at, wanted);
    }
    pass(std::chrono::seconds(40));
  }
  void run_whole_node_at_home() {
    const auto usual = std::exchange(plan.duration, std::chrono::seconds(1));
    occupy(0, {4});
    plan.duration = usual;
  }
  std::string host_of_new(const JobRequest& wanted) {
    const auto id = submit(0, wanted);
    pass(std::chrono::seconds(1));
    const auto& delegated = std::get<Delegated>(job(0, id).state);
    EXPECT_TRUE(delegated.started);
    return delegated.host.value;
  }
};

TEST_F(Packing, ASmallJobLeavesAFreeNodeAtHomeForTheTightestGap) {
  run_whole_node_at_home();
  occupy(1, {4, 4, 4, 1});
  occupy(2, {4, 4, 4, 3});
  EXPECT_EQ(host_of_new(of_cores(1)), "c");
  EXPECT_EQ(host_of_new(of_cores(3)), "b");
}

TEST_F(Packing, AQuoteNamesTheSiteWhoseGapTheJobWouldFill) {
  run_whole_node_at_home();
  occupy(1, {4, 4, 4, 1});
  occupy(2, {4, 4, 4, 3});
  std::vector<std::string> chosen;
  site(0).call({.user = "mei"}, QuoteJob{of_cores(1)}, [&](const ApiReply& reply) {
    for (const auto& line : std::get<Quote>(reply.value()).lines) {
      if (line.chosen) chosen.push_back(line.site.value);
    }
  });
  pass(std::chrono::seconds(1));
  EXPECT_EQ(chosen, std::vector<std::string>{"c"});
}

TEST_F(Packing, AJobThatFitsNoGapStaysAtHome) {
  run_whole_node_at_home();
  occupy(1, {4, 4, 4, 3});
  occupy(2, {4, 4, 3});
  EXPECT_EQ(host_of_new(of_cores(2)), "a");
}

TEST_F(Packing, AJobStaysAtHomeWhileHalfOfTheNodesAreFree) {
  run_whole_node_at_home();
  occupy(1, {4, 3});
  occupy(2, {4, 4});
  EXPECT_EQ(host_of_new(of_cores(1)), "a");
}

TEST_F(Packing, AJobStaysAtAHomeWhoseWholeNodesNobodyHasUsedForADay) {
  run_whole_node_at_home();
  pass(std::chrono::hours(24));
  occupy(1, {4, 4, 4, 3});
  occupy(2, {4, 4, 4, 4});
  EXPECT_EQ(host_of_new(of_cores(1)), "a");
}

TEST_F(Packing, AJobThatPrefersHomeOrHasLargeFilesStays) {
  run_whole_node_at_home();
  occupy(1, {4, 4, 4, 1});
  occupy(2, {4, 4, 4, 1});
  auto local = of_cores(3);
  local.wishes.prefer = Prefer::local;
  EXPECT_EQ(host_of_new(local), "a");
  auto heavy = of_cores(3);
  heavy.bundle_bytes = 1'000'000'000;
  const auto id = submit(0, heavy);
  EXPECT_EQ(std::get<Delegated>(job(0, id).state).host.value, "a");
}

TEST_F(Packing, TheTasksOfAnArrayFillNodesAtHome) {
  run_whole_node_at_home();
  occupy(1, {4, 4, 4, 3});
  occupy(2, {4, 4, 4, 3});
  Submission array{.request = of_cores(1)};
  array.array.tasks.resize(4);
  std::iota(array.array.tasks.begin(), array.array.tasks.end(), 1);
  site(0).call({.user = "mei"}, SubmitJobs{{array}}, [](const ApiReply&) {});
  pass(std::chrono::seconds(1));
  const auto is_started = [](const auto& run) { return run.second.state == RunState::started; };
  EXPECT_EQ(std::ranges::count_if(site(0).disk().runs(), is_started), 4);
}

}  // namespace
}  // namespace hansa::sim
