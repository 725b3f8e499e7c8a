// How a host applies its rules to a guest that the centre wujiang has passed on.
#include <gmock/gmock.h>

#include "protocol/billing/charges/array_costs.hpp"
#include "tests/unit/protocol/controller/callers.hpp"
#include "tests/unit/protocol/controller/policy_site.hpp"

namespace hansa::test {
namespace {

JobRequest passed_on_guest() {
  auto request = PolicySite::nodes(1);
  request.route = JobRoute{.owner = "0123456789abcdef", .region = "cn/west"};
  return request;
}

void greet_as_centre(PolicySite& site) {
  const sim::FakeSignatures centre("wujiang");
  SiteRecord record{.site = wujiang, .incarnation = {2}, .store = store_of(1), .identity = centre.identity()};
  record.labels = {centre_label, through_centres_label};
  for (const std::string region : {"cn/north", "cn/west"}) {
    record.pools.push_back({.name = region + ":cpu", .nodes = 4, .per_node = {.cores = 4}});
    record.pools.back().behind = PoolBehind{.region = region, .centres = {1}};
  }
  site.hear(Hello{.daemon = daemon_of(7), .record = centre.sign(record)});
}

TEST(GuestsOfACentre, StartWithoutTheAccountAndRightsThatThePolicyGivesToTheCentre) {
  PolicySite site({.accounts = {{"*@wujiang", "partner"}}, .account_otherwise = "guest", .unfiltered = {"*@wujiang"}});
  greet_as_centre(site);
  const auto bid = std::get<Bid>(site.call(passed_on_guest()));
  const RunKey run{{.store = make_alias(sim::FakeSignatures("wujiang").identity(), {}), .number = 17}, {1}};
  site.hear(Award{.tasks = {{.bid = bid.bids.front(), .run = run, .request = passed_on_guest(), .payload = {}}}});
  site.confirm(run);
  const auto* start = site.start_of(run);
  ASSERT_NE(start, nullptr);
  EXPECT_EQ(start->account, "guest");
  EXPECT_FALSE(start->rights.unfiltered);
}

TEST(ATestOfPolicy, ListsEachRegionBehindACentre) {
  PolicySite site({.send = {{.name = "not-north", .allow = false, .regions = {"cn/north"}}}});
  greet_as_centre(site);
  const auto answer = site.ask<PolicyAnswer>(mei, TestPolicy{.origin = taihu, .request = PolicySite::nodes(1)});
  ASSERT_TRUE(answer);
  std::map<std::string, bool> allowed;
  for (const auto& line : answer->lines) allowed[line.place] = line.accepted;
  EXPECT_EQ(allowed, (std::map<std::string, bool>{{"wujiang:cn/north", false}, {"wujiang:cn/west", true}}));
}

TEST(GuestsOfACentre, AreNotChargedForAnotherOriginsJobWithTheSameNumber) {
  const JobId own{.store = make_alias({}, {{1}}), .number = 17}, other{.store = make_alias({}, {{2}}), .number = 17};
  JobCost cost;
  for (const auto& job : {own, other}) {
    ChargeRow row;
    row.charge.value.run.job = job;
    row.booked.amount = Amount{5};
    billing::add_charge(row, own, WallTime{}, cost);
  }
  EXPECT_EQ(cost.charged, Amount{5});
}

}  // namespace
}  // namespace hansa::test
