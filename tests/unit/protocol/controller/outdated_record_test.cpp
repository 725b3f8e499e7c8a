// A record of a host that names another store, while a job runs there (H28a).
#include <gtest/gtest.h>

#include "tests/unit/protocol/controller/policy_site.hpp"

namespace hansa::test {
namespace {

// The record comes while the link to the host is down.
struct RecordOfAnotherStore : testing::Test {
  void SetUp() override {
    auto request = PolicySite::nodes(1);
    request.wishes.sites = {wujiang};
    job = site.ask<Submitted>({.user = "mei"}, SubmitJobs{{{request}}})->jobs.front();
    const auto call = std::ranges::find_if(site.said, [](auto& m) { return std::holds_alternative<CallForBids>(m); });
    ASSERT_NE(call, site.said.end());
    site.hear(
        Bid{.call = std::get<CallForBids>(*call).call, .bids = {BidId{{1}}}, .pool = "big", .valid_for = seconds(10)});
    site.hear(Accepted{.run = {job, Epoch{1}}, .number = {.daemon = daemon_of(7), .count = 1}});
    site.brain->link(site.now, wujiang, false, out);
    site.hear(GossipPush{.gossip = {.records = {record(store_of(5))}}});
  }
  SignedRecord record(const StoreId& store) const {
    return keys.sign(SiteRecord{.site = wujiang, .incarnation = {2}, .store = store, .identity = keys.identity()});
  }
  Wish wish() const { return std::get<Delegated>(site.brain->origin().find(job)->record.state).wish; }

  PolicySite site;
  sim::FakeSignatures keys{"wujiang"};
  JobId job;
  Effects out;
};

TEST_F(RecordOfAnotherStore, RevokesNothingWhenTheHostThenNamesTheStoreThatItHad) {
  EXPECT_EQ(wish(), Wish::none);
  site.brain->link(site.now, wujiang, true, out);
  site.hear(Hello{.daemon = daemon_of(7), .record = record(store_of(1))});
  EXPECT_EQ(wish(), Wish::none);
}

TEST_F(RecordOfAnotherStore, CountsOnlyWhenAHostWhoseHelloWasLostIsAskedAndNamesThatStore) {
  site.brain->link(site.now, wujiang, true, out);
  site.hear(Probe{});
  EXPECT_NE(std::ranges::find(site.said, Message(PushPull{})), site.said.end());
  site.hear(PushPullAnswer{.gossip = {.records = {record(store_of(1))}}});
  EXPECT_EQ(wish(), Wish::none);
  site.hear(PushPullAnswer{.gossip = {.records = {record(store_of(5))}}});
  EXPECT_EQ(wish(), Wish::revoke);
}

}  // namespace
}  // namespace hansa::test
