// Two daemons speak for one site: a restored one beside its original, or both on copies of one machine.
#include "protocol/controller/custody/daemon_watch.hpp"

#include <algorithm>
#include <vector>

#include "protocol/admission/documents.hpp"
#include "protocol/controller/custody/takeover_guard.hpp"
#include "src/simulator/engine/fake_signatures.hpp"
#include "tests/support/handoff_kit.hpp"
#include "tests/unit/protocol/controller/policy_site.hpp"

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
  EXPECT_TRUE(out.events.empty()) << "the original may be dead";
  EXPECT_FALSE(hears_something());
  EXPECT_FALSE(watch.take_greeting(now, wujiang));
  now.instant += seconds(11);
  const auto greeting = watch.take_greeting(now, wujiang);
  ASSERT_TRUE(greeting);
  EXPECT_EQ(greeting->daemon, daemon_of(2));
  EXPECT_TRUE(hears_something());
  EXPECT_FALSE(watch.has_another(now, wujiang));
}

TEST_F(TwoDaemons, ARestoreAfterTheOriginalsGoodbyeWarnsNobodyUnlessTheOriginalComesBack) {
  hears(hello(1));
  hears(GossipPush{.gossip = {.updates = {{wujiang, {1}, MemberState::left, wujiang}}}});
  EXPECT_FALSE(hears(hello(2, 3, 2)));
  EXPECT_TRUE(out.events.empty());
  EXPECT_TRUE(hears(hello(3)));
  ASSERT_EQ(out.events.size(), 1u);
  EXPECT_EQ(out.events.front().kind, "site_runs_twice");
}

TEST_F(TwoDaemons, TheOriginalLivesIfItIsStillHeardAfterTheWaitOfThisVeryCopy) {
  hears(hello(1));
  hears(hello(2, 3, 2));
  for (const bool has_waited : {false, true}) {
    now.instant += seconds(15);
    hears(hello(1));
    EXPECT_FALSE(hears(hello(2, 3, 2)));
    EXPECT_EQ(watch.original_lives(wujiang), has_waited);
  }
  EXPECT_FALSE(hears(hello(3, 3, 2)));
  EXPECT_FALSE(watch.original_lives(wujiang)) << "the copy was started again, and the original may just have died";
}

TEST_F(TwoDaemons, APeerThatHasRestartedDoesNotSayThatTheOriginalLives) {
  for (int greeting = 0; greeting < 3; ++greeting) {
    hears(hello(2, 3, 2));
    EXPECT_FALSE(watch.original_lives(wujiang));
    now.instant += seconds(29);
  }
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

TEST_F(TwoDaemons, ARestoredSiteThatRestartsWhileItWaitsIsNotTakenForItsOriginal) {
  EXPECT_FALSE(hears(hello(1, 3, 2)));
  ASSERT_TRUE(stores.recorded(wujiang, store_of(3), out)) << "a third site has accepted it";
  EXPECT_TRUE(hears(hello(2, 3, 2))) << "it has replaced its retired key";
  EXPECT_TRUE(out.events.empty());
  EXPECT_FALSE(watch.has_another(now, wujiang));
}

TEST_F(TwoDaemons, ASiteThatNeverHeardTheOriginalListensAsSoonAsGossipShowsThatOthersDo) {
  EXPECT_FALSE(hears(hello(1, 3, 2)));
  EXPECT_FALSE(watch.take_greeting(now, wujiang));
  ASSERT_TRUE(stores.recorded(wujiang, store_of(3), out));
  EXPECT_TRUE(watch.take_greeting(now, wujiang));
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

struct RefusedDaemon : testing::Test {
  PolicySite site;

  bool is_warned_by_refusal() {
    Effects out;
    site.brain->step(site.now, wujiang, CustodyReport{.origin = taihu, .other_daemon = true}, out);
    EXPECT_EQ(out.cut_off, std::vector{wujiang}) << "it makes way for an original";
    return std::ranges::count(out.events, "site_runs_twice", &FederationEvent::kind) > 0;
  }
};

TEST_F(RefusedDaemon, IsWarnedOfItsOriginalOnlyIfOneDaemonOfThePeerKeepsRefusingIt) {
  EXPECT_FALSE(is_warned_by_refusal());
  site.now.instant += DaemonWatch::silence;
  const auto restored_peer = TwoDaemons::hello(8, 3, 1);
  site.hear(restored_peer);
  EXPECT_FALSE(is_warned_by_refusal()) << "the peer was restored too, and its own wait has only begun";
  site.now.instant += DaemonWatch::silence;
  site.hear(restored_peer);
  EXPECT_TRUE(is_warned_by_refusal());
}

TEST_F(RefusedDaemon, KeepsItsConnectionIfTheRefusalWasMeantForAnotherDaemonOfItsSite) {
  const auto hangs_up_when_refusal_names = [this](std::uint8_t daemon) {
    const CustodyReport refusal{.origin = taihu, .other_daemon = true, .addressee = daemon_of(daemon)};
    Effects out;
    site.brain->step(site.now, wujiang, refusal, out);
    return !out.cut_off.empty();
  };
  EXPECT_FALSE(hangs_up_when_refusal_names(2));
  EXPECT_TRUE(hangs_up_when_refusal_names(1));
}

TEST(AnswerToOneOfTwoDaemons, NamesTheDaemonThatItAcceptsOrRefuses) {
  PolicySite site;
  const auto answer_after = [&site](const Hello& hello) {
    site.hear(hello);
    Effects out;
    site.brain->step(site.now, wujiang, AskCustody{.origin = wujiang}, out);
    return expect_send<CustodyReport>(out, wujiang);
  };
  const auto to_original = answer_after(TwoDaemons::hello(7, 1));
  EXPECT_TRUE(to_original.agreed);
  EXPECT_EQ(to_original.addressee, daemon_of(7));
  const auto to_copy = answer_after(TwoDaemons::hello(8, 3, 1));
  EXPECT_FALSE(to_copy.agreed);
  EXPECT_EQ(to_copy.addressee, daemon_of(8));
}

struct RestoredCopy : testing::Test {
  TestClock now;
  Effects out;
  TakeoverGuard guard{store_of(3)};

  void listens(const char* peer) { guard.hear(now, SiteName{peer}, {.agreed = true}, out); }
  void refuses(const char* peer, bool original_lives = false) {
    guard.hear(now, SiteName{peer}, {.other_daemon = true, .original_lives = original_lives}, out);
  }
  void hears_original_after_wait(const char* peer) {
    refuses(peer);
    now.instant += DaemonWatch::silence;
    refuses(peer, true);
  }
  std::map<std::string, std::string> journal() const {
    std::map<std::string, std::string> written;
    for (const auto& record : out.persist) {
      const auto& document = std::get<PutDocument>(record);
      written[document.name] = document.bytes;
    }
    return written;
  }
  void restart_with(const StoreId& store) {
    guard = TakeoverGuard(store);
    guard.restore(journal());
  }
  bool is_held() const { return journal().contains(documents::held); }
};

TEST_F(RestoredCopy, IsHeldOnlyIfItsPeerHearsTheOriginalAfterTheWait) {
  refuses("a", true);
  now.instant += minutes(60);
  refuses("a");
  EXPECT_FALSE(is_held()) << "an older peer, or one that keeps restarting, only refuses";
  refuses("a", true);
  EXPECT_TRUE(is_held());
}

TEST_F(RestoredCopy, NeedsTwoWitnessesAmongSeveralPeers) {
  refuses("a");
  hears_original_after_wait("b");
  EXPECT_FALSE(is_held());
  listens("cut-off-from-the-original");
  refuses("a", true);
  EXPECT_TRUE(is_held());
}

TEST_F(RestoredCopy, IsHeldByOneWitnessOnceTheOtherPeersHaveHadTimeToListen) {
  refuses("older");
  hears_original_after_wait("b");
  now.instant += 2 * DaemonWatch::silence;
  refuses("b", true);
  EXPECT_TRUE(is_held());
}

TEST_F(RestoredCopy, ThatAPeerHasListenedToIsNotStoppedByOneLiarEvenAfterARestart) {
  listens("a");
  restart_with(store_of(3));
  hears_original_after_wait("a");
  hears_original_after_wait("b");
  guard.fenced_out(now, out);
  EXPECT_FALSE(is_held());
}

TEST_F(RestoredCopy, TakesNoJobsFromTheFirstRefusalUntilThePeerListensAlsoAfterARestart) {
  EXPECT_TRUE(guard.objection().empty());
  refuses("a");
  restart_with(store_of(3));
  EXPECT_EQ(to_word(guard.objection().code), "original_may_run");
  listens("a");
  restart_with(store_of(3));
  EXPECT_TRUE(guard.objection().empty());
}

TEST_F(RestoredCopy, TakesJobsAlthoughAPeerWentDownAfterItsRefusal) {
  for (const auto* peer : {"a", "b", "c"}) refuses(peer);
  listens("a");
  EXPECT_EQ(guard.objection().text("peer"), "b");
  guard.excuse(SiteName{"b"}, out);
  EXPECT_TRUE(guard.objection().empty());
}

TEST_F(RestoredCopy, TakesNoJobsWhileOnePeerStillHearsTheOriginal) {
  listens("cut-off-from-the-original");
  hears_original_after_wait("b");
  EXPECT_FALSE(is_held());
  EXPECT_EQ(to_word(guard.objection().code), "original_runs");
  listens("b");
  EXPECT_TRUE(guard.objection().empty());
}

TEST_F(RestoredCopy, DoesNotInheritTheListenersOfItsOriginal) {
  listens("a");
  restart_with(store_of(4));
  guard.fenced_out(now, out);
  EXPECT_TRUE(is_held());
}

}  // namespace
}  // namespace hansa::test
