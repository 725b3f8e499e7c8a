// The waiting units that a site tells the federation.
#include <gtest/gtest.h>

#include "tests/unit/protocol/controller/policy_site.hpp"

namespace hansa::test {
namespace {

const Pool eight_a100{.name = "gpu", .model = "nvidia-a100", .nodes = 1, .per_node = {8, 64}, .tflops_per_unit = 250};
const Pool many_h800{.name = "new", .model = "nvidia-h800", .nodes = 9, .per_node = {8, 64}, .tflops_per_unit = 1'000};

class WaitingDemand : public testing::Test {
 protected:
  static JobRequest whole_node() { return {.user = "mei", .resources = {.per_node = {8, 1}, .models = {"a100"}}}; }
  JobId submit(const Submission& job) { return site.ask<Submitted>({.user = "mei"}, SubmitJobs{{job}})->jobs.front(); }
  std::uint64_t told() {
    site.pass(std::chrono::seconds(40));
    const auto waiting = site.brain->membership().own_digest()->value.waiting.value();
    return waiting.empty() ? 0 : waiting.front().units;
  }

  PolicySite site{{}, {eight_a100}};
};

TEST_F(WaitingDemand, AllTasksOfAWideArrayCountUntilTheyStart) {
  submit({.request = whole_node(), .array = *parse_array("1-1000")});
  EXPECT_EQ(told(), 999u * 8);
  site.end(RunKey(site.started.front().run));
  EXPECT_EQ(told(), 998u * 8);
}

TEST_F(WaitingDemand, ThrottledTasksDoNotCount) {
  submit({.request = whole_node(), .array = *parse_array("1-1000%3")});
  EXPECT_EQ(told(), 2u * 8);
  submit({.request = whole_node(), .array = *parse_array("1-1000%400")});
  EXPECT_EQ(told(), 402u * 8);
}

TEST_F(WaitingDemand, HeldDeferredAndDependentJobsDoNotCountUntilTheyMayStart) {
  auto later = whole_node(), dependent = whole_node();
  later.begin_after = std::chrono::hours(9);
  dependent.dependencies = {{.job = submit({.request = whole_node()})}};
  submit({.request = later});
  submit({.request = dependent, .array = *parse_array("1-5")});
  submit({.request = whole_node(), .array = *parse_array("1-500"), .held = true});
  EXPECT_EQ(told(), 0u);
  site.end(RunKey(site.started.front().run));
  EXPECT_EQ(told(), 4u * 8);
}

TEST_F(WaitingDemand, AHostDoesNotCountTheGuestsThatWaitInItsQueue) {
  site.take_in(whole_node());
  site.take_in(whole_node());
  EXPECT_EQ(told(), 0u);
}

TEST(UnitsAsked, AJobCountsUnderItsFirstModelInTheWordsOfThePools) {
  const auto asked = [](std::vector<std::string> models, std::uint32_t nodes = 1) {
    return units_asked({.nodes = nodes, .per_node = {4, 1}, .models = std::move(models)}, {&eight_a100, &many_h800});
  };
  EXPECT_EQ(asked({"A100", "h800"}, 2), (WaitingUnits{"nvidia-a100", 8}));
  EXPECT_EQ(asked({"new"}).model, "nvidia-h800");
  EXPECT_EQ(asked({}).model, "any");
  EXPECT_EQ(asked({}, 2).model, "nvidia-h800") << "no other pool is large enough";
  EXPECT_EQ(asked({"H200", "a100"}).model, "h200");
  EXPECT_EQ(asked({"cards-of-our-company", "a100"}).model, "other");
  EXPECT_EQ(units_asked({.pflops = 1, .models = {"a100"}}, {&eight_a100}).units, 4u);
  EXPECT_EQ(units_asked({.nodes = 3, .per_node = {0, 16}}, {}), (WaitingUnits{"cpu", 48}));
}

}  // namespace
}  // namespace hansa::test
