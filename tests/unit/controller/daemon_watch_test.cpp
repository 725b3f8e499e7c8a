// Two daemons speak for one site: a restored one beside its original, or both on copies of one machine.
#include "protocol/controller/custody/daemon_watch.hpp"

#include "src/simulation/fake_signatures.hpp"
#include "tests/support/handoff_kit.hpp"

namespace hansa::test {
namespace {

struct TwoDaemons : testing::Test {
  TestClock now;
  Effects out;
  StoreBook stores{taihu, store_of(1), [this](const SiteName&) { return &identity; }};
  IdentityKey identity = sim::FakeSignatures::identity_of("wujiang");
  DaemonWatch watch{stores};

  static Hello hello(std::uint8_t daemon, std::uint8_t store = 2, std::uint8_t copied_from = 0) {
    const SiteRecord record{.site = wujiang, .store = store_of(store)};
    return {.daemon = daemon_of(daemon),
            .record = sim::FakeSignatures("wujiang").sign(record),
            .copied_from = copied_from == 0 ? StoreId{} : store_of(copied_from)};
  }
  bool hears(const Message& message) {
    out = {};
    return watch.hears(now, wujiang, message, out);
  }
  bool hears_something() { return hears(Probe{}); }
};

TEST_F(TwoDaemons, ARestartIsHeardAtOnce) {
  EXPECT_TRUE(hears(hello(1)));
  EXPECT_TRUE(hears(hello(2)));
  EXPECT_TRUE(hears_something());
  EXPECT_TRUE(hears(hello(3, 9))) << "its disk was lost";
  EXPECT_TRUE(out.events.empty());
  EXPECT_FALSE(watch.has_another(now, wujiang));
}

TEST_F(TwoDaemons, ARestoredOneIsHeardOnceTheOriginalHasBeenSilent) {
  hears(hello(1));
  now.instant += seconds(20);
  EXPECT_TRUE(hears_something());
  now.instant += seconds(20);
  EXPECT_FALSE(hears(hello(2, 3, 2)));
  ASSERT_EQ(out.events.size(), 1u);
  EXPECT_EQ(out.events.front().kind, "site_runs_twice");
  EXPECT_FALSE(hears_something());
  EXPECT_FALSE(watch.take_greeting(now, wujiang));
  now.instant += seconds(11);
  const auto greeting = watch.take_greeting(now, wujiang);
  ASSERT_TRUE(greeting);
  EXPECT_EQ(greeting->daemon, daemon_of(2));
  EXPECT_TRUE(hears_something());
}

TEST_F(TwoDaemons, ARestoreAfterTheOriginalsGoodbyeWarnsNobodyUnlessTheOriginalComesBack) {
  hears(hello(1));
  hears(GossipPush{.gossip = {.updates = {{wujiang, {1}, MemberState::left, wujiang}}}});
  EXPECT_FALSE(hears(hello(2, 3, 2)));
  EXPECT_TRUE(out.events.empty());
  EXPECT_TRUE(hears(hello(3)));
  EXPECT_FALSE(hears(hello(2, 3, 2)));
  EXPECT_EQ(out.events.size(), 1u);
}

TEST_F(TwoDaemons, TheOriginalIsHeardWheneverItIsConnected) {
  hears(hello(1));
  EXPECT_FALSE(hears(hello(2, 3, 2)));
  EXPECT_TRUE(hears(hello(1)));
  EXPECT_TRUE(hears_something());
  EXPECT_TRUE(watch.has_another(now, wujiang));
  now.instant += minutes(3);
  EXPECT_FALSE(watch.has_another(now, wujiang)) << "the copy is gone";
}

TEST_F(TwoDaemons, ARestoredSiteThatWasHeardBeforeNeverWaitsAgain) {
  EXPECT_FALSE(hears(hello(1, 3, 2))) << "nobody knows here when the original spoke last";
  now.instant += seconds(31);
  ASSERT_TRUE(watch.take_greeting(now, wujiang));
  ASSERT_TRUE(stores.said(wujiang, store_of(3), out));
  EXPECT_TRUE(hears(hello(2, 3, 2)));
}

TEST_F(TwoDaemons, OfTwoOnCopiesOfOneMachineTheFirstCounts) {
  hears(hello(1));
  EXPECT_TRUE(hears(hello(2))) << "it may be a restart";
  EXPECT_TRUE(hears(hello(1))) << "it was none";
  EXPECT_EQ(out.events.size(), 1u);
  EXPECT_FALSE(hears(hello(2)));
  EXPECT_FALSE(hears_something());
  now.instant += seconds(31);
  EXPECT_TRUE(hears(hello(2))) << "the first has gone";
}

TEST_F(TwoDaemons, AGreetingThatWaitedDoesNotOutliveItsConnection) {
  hears(hello(1));
  EXPECT_FALSE(hears(hello(2, 3, 2)));
  watch.link_down(wujiang);
  now.instant += seconds(31);
  EXPECT_FALSE(watch.take_greeting(now, wujiang));
  EXPECT_TRUE(hears(hello(3, 4, 2)));
}

}  // namespace
}  // namespace hansa::test
