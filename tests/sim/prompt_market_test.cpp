// Events wake the market: a freed core gets the next task without waiting for a timer or for gossip.
#include <numeric>

#include "tests/sim/small.hpp"

namespace hansa::sim {
namespace {

using std::chrono::hours;
using std::chrono::milliseconds;
using std::chrono::minutes;
using std::chrono::seconds;

struct PromptMarket : Small {
  JobRequest only_at(std::size_t at, std::uint32_t cores) {
    auto wanted = request(cores);
    wanted.wishes.sites = {site(at).name()};
    return wanted;
  }
  JobRequest for_an_hour() const {
    auto wanted = request();
    wanted.resources.time_limit = hours(1);
    return wanted;
  }
  JobId submit_array(std::size_t at, JobRequest wanted, std::size_t count) {
    Submission array{.request = std::move(wanted)};
    array.array.tasks.resize(count);
    std::iota(array.array.tasks.begin(), array.array.tasks.end(), 1);
    JobId id;
    site(at).call({.user = "mei"}, SubmitJobs{{array}},
                  [&](const ApiReply& reply) { id = std::get<Submitted>(reply.value()).jobs.front(); });
    pass(milliseconds(100));
    return id;
  }
  double seconds_until_completed(std::size_t at, const JobId& id) {
    const auto begun = federation.timeline().now();
    const auto is_over = [&] { return completed(at, id) && site(at).controller().origin().active_tasks(id) == 0; };
    while (!is_over() && federation.timeline().now() < begun + minutes(10)) pass(milliseconds(50));
    return hansa::seconds(federation.timeline().now() - begun);
  }
  std::size_t running_at(std::size_t at) {
    const auto is_started = [](const auto& run) { return run.second.state == RunState::started; };
    return static_cast<std::size_t>(std::ranges::count_if(site(at).disk().runs(), is_started));
  }
  std::uint64_t calls_of(std::size_t at) {
    std::uint64_t calls = 0;
    site(at).call({.user = "root", .is_operator = true}, GetFigures{}, [&](const ApiReply& reply) {
      calls = std::get<SiteFigures>(reply.value()).messages_sent.at("CallForBids");
    });
    pass(milliseconds(100));
    return calls;
  }
};

// The simulated links take up to 31 ms each way, and a task needs five messages to follow the one before it.
TEST_F(PromptMarket, ShortTasksAtAnotherSiteFollowEachOtherWithinAFewRoundTrips) {
  found({4, 4});
  plan.duration = milliseconds(500);
  const auto at_home = seconds_until_completed(0, submit_array(0, only_at(0, 1), 128));
  const auto away = seconds_until_completed(0, submit_array(0, only_at(1, 1), 128));
  EXPECT_NEAR(at_home, 8 * 0.5, 0.5);
  EXPECT_LT(away, at_home + 8 * 0.2);
}

TEST_F(PromptMarket, AnArrayThatWaitsAtHomeKeepsTheCoresOfAPeerBusyToo) {
  found({4, 4});
  plan.duration = milliseconds(500);
  const auto on_one_site = seconds_until_completed(0, submit_array(0, only_at(0, 1), 512));
  const auto on_both = seconds_until_completed(0, submit_array(0, request(1), 512));
  EXPECT_LT(on_both, 0.7 * on_one_site);
}

TEST_F(PromptMarket, ATaskThatHomeCannotStartAfterAllGoesToAnIdleSiteAtOnce) {
  found({1, 1});
  plan.duration = minutes(30);
  submit_array(0, for_an_hour(), 2);
  pass(seconds(1));
  EXPECT_EQ(running_at(0), 1u);
  EXPECT_EQ(running_at(1), 1u);
}

struct TwoCallsAtOnce : PromptMarket, testing::WithParamInterface<int> {};

// Both calls ask both idle sites, so one of them may find all units held for the other.
TEST_P(TwoCallsAtOnce, EachGetOneOfTwoIdleSites) {
  found({1, 1, 1, 1});
  plan.duration = minutes(30);
  for (const std::size_t home : {0u, 1u}) submit(home, for_an_hour());
  pass(seconds(40 + GetParam()));
  for (const std::size_t home : {0u, 1u}) ask_for(home, for_an_hour());
  pass(seconds(3));
  EXPECT_EQ(running_at(2), 1u);
  EXPECT_EQ(running_at(3), 1u);
}

INSTANTIATE_TEST_SUITE_P(Moments, TwoCallsAtOnce, testing::Range(0, 12));

TEST_F(PromptMarket, AHostWhoseOwnQueueTakesTheFreedCoresIsNotCalledForEachOfThem) {
  found({1, 1});
  plan.duration = seconds(2);
  submit_array(0, request(1), 400);
  pass(seconds(1));
  submit_array(1, only_at(1, 1), 400);
  pass(seconds(5));
  const auto before = calls_of(0);
  pass(minutes(1));
  EXPECT_LE(calls_of(0) - before, 2u);
}

}  // namespace
}  // namespace hansa::sim
