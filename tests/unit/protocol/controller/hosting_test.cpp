// What a site offers to others, what waits and runs here, and when guests go home.
#include "protocol/controller/hosting/bid_responder.hpp"
#include "protocol/controller/hosting/guest_return.hpp"
#include "protocol/controller/hosting/run_queue.hpp"
#include "tests/unit/protocol/controller/bench.hpp"

namespace hansa::test {
namespace {

struct HostingTest : testing::Test, Bench {
  BidResponder bids{
      options, {.holds_leases = true, .lease_nodes_max = 1}, store_of(2), planner, host.bidder(), policy, ids, books};
  RunQueue queue{taihu, store_of(2), seconds(2), planner, host, origin, policy};

  Message answer(const JobRequest& request, const SiteCondition& site = {}) {
    did([&] { bids.step(now, wujiang, {.call = CallId{1}, .request = request}, site, out); });
    return out.send.front().message;
  }
  std::optional<DeclineReason> declined(const Message& message) {
    const auto* decline = std::get_if<Decline>(&message);
    return decline ? std::optional(decline->reason) : std::nullopt;
  }
  void follow_host() { queue.follow(now, host.take_changed()); }
};

TEST_F(HostingTest, ABidHoldsUnitsUntilItDies) {
  const auto first = std::get<Bid>(answer(nodes(4)));
  EXPECT_EQ(first.earliest_start, Duration{0});
  EXPECT_GT(std::get<Bid>(answer(nodes(4))).earliest_start, Duration{0}) << "all units are held";
  host.bidder().expire(end_of_time);
  follow_host();
  EXPECT_EQ(std::get<Bid>(answer(nodes(4))).earliest_start, Duration{0});
}

TEST_F(HostingTest, ACallIsDeclinedWithItsReason) {
  EXPECT_EQ(declined(answer(nodes(1), {.draining = true})), DeclineReason::draining);
  EXPECT_EQ(declined(answer(nodes(5))), DeclineReason::never_fits);
  auto leased = nodes(2);
  leased.on_partition = OnPartition::rerun;
  EXPECT_EQ(declined(answer(leased)), DeclineReason::no_lease);
}

TEST_F(HostingTest, ARunStartsInItsTurnAndItsUnitsAreFreeAfterwards) {
  const auto first = queue_at_home(submit(nodes(4)));
  const auto second = queue_at_home(submit(nodes(4)));
  follow_host();
  did([&] { queue.start_runs(now, out); });
  ASSERT_EQ(all_of_type<StartRun>(out.backend).size(), 1u);
  EXPECT_EQ(all_of_type<StartRun>(out.backend).front().run, first);
  EXPECT_EQ(queue.started(), 1u);
  host.step(now, RunStarted{.run = first}, out);
  host.step(now, RunEnded{.run = first}, out);
  follow_host();
  did([&] { queue.start_runs(now, out); });
  ASSERT_EQ(all_of_type<StartRun>(out.backend).size(), 1u);
  EXPECT_EQ(all_of_type<StartRun>(out.backend).front().run, second);
}

TEST_F(HostingTest, AfterARestartARunEndsWhenItWouldHaveWithoutIt) {
  const auto run = take_guest(nodes(4));
  host.step(now, wujiang, Confirm{.run = run, .number = expect_send<Accepted>(out, wujiang).number}, out);
  follow_host();
  did([&] { queue.start_runs(now, out); });
  host.step(now, RunStarted{.run = run, .at = Now(now).wall}, out);
  std::vector<RunRecord> records{host.find(run)->record};
  now.instant += minutes(7);
  host = Host(taihu, daemon_of(2), boot_of(1), {});
  planner.remove(run);
  RunQueue restarted{taihu, store_of(2), seconds(2), planner, host, origin, policy};
  did([&] { host.restore(now, std::move(records), out); });
  restarted.follow(now, host.take_changed());
  EXPECT_EQ(std::get<Bid>(answer(nodes(4))).earliest_start, Duration(minutes(3)));
}

TEST_F(HostingTest, WaitingGuestsGoHomeWhenTheSiteIsDrainedAndOwnJobsStay) {
  const auto guest = take_guest(nodes(1));
  const auto own = queue_at_home(submit(nodes(1)));
  did([&] { return_waiting_guests(now, taihu, host, out); });
  EXPECT_EQ(expect_send<Return>(out, wujiang).run, guest);
  EXPECT_TRUE(Host::waits(*host.find(own)));
}

TEST_F(HostingTest, GuestsThatNoNodeCouldRunGoHome) {
  take_guest(nodes(1), 1);
  const auto too_large = take_guest(nodes(5), 2);
  did([&] { return_stuck_guests(now, taihu, "", host, planner, out); });
  EXPECT_EQ(expect_send<Return>(out, wujiang).run, too_large);
}

}  // namespace
}  // namespace hansa::test
