// What origin.hpp and host.hpp guarantee, broken on purpose: the event ends with the sentence of its invariant.
#include "tests/support/broken_invariant.hpp"
#include "tests/support/handoff_kit.hpp"

namespace hansa {

// Reaches into the machines, because no event can break these rules.
struct InsideView {
  static JobRecord& record(Origin& origin, const JobId& id) { return origin.jobs_.find(id)->second.record; }
  static void end(Origin& origin, Now now, const JobId& id, const SiteName& host, Effects& out) {
    origin.to_ended(now, origin.jobs_.find(id)->second, Outcome{}, host, out);
  }
  static void forget_timer(Origin& origin, const JobId& id) { origin.timers_.clear(id); }
  static void set_timer(Origin& origin, const JobId& id, Instant at) { origin.timers_.set(id, at); }

  static RunRecord& record(Host& host, const RunKey& run) { return host.runs_.find(run)->second.record; }
  static void command_start(Host& host, const RunKey& run, Effects& out) {
    host.command_start(host.runs_.find(run)->second, out);
  }
  static void say_end(Host& host, const RunKey& run, Effects& out) { host.say_end(host.runs_.find(run)->second, out); }
  static void accept(Host& host, Now now, const AwardTask& task, Effects& out) {
    host.accept(now, test::wujiang, task, out);
  }
  static void date_grants(Host& host, Instant left) {
    for (auto& [number, grant] : host.grants_) grant.left = left;
  }
  static void invent_grant(Host& host, std::uint64_t number) { host.grants_[number] = {test::wujiang, Instant{}}; }
  static void save(Host& host, const RunKey& run, Effects& out) { host.save(host.runs_.find(run)->second, out); }
};

namespace test {
namespace {

TEST(Invariant, ThatFailsSaysWhatAndWhereAndOfWhichJob) {
  EXPECT_NO_THROW(invariant(true, "one is one", job_of(3)));
  try {
    invariant(false, "one is two", job_of(3));
    FAIL() << "it did not throw";
  } catch (const InvariantFailed& failure) {
    EXPECT_STREQ(failure.what(), "one is two");
    EXPECT_EQ(failure.job, job_of(3));
    EXPECT_EQ(failure.where.find("invariants_test.cpp:"), 0u) << failure.where;
  }
}

// --- The origin's ---------------------------------------------------------------------------------------------------

struct OriginInvariants : testing::Test, OriginKit {};

TEST_F(OriginInvariants, ConfirmWaitsForTheDelegation) {
  const auto id = delegated();
  InsideView::record(origin, id).epoch = Epoch{2};
  EXPECT_EQ(broken_by([&] { hear(taihu, Accepted{.run = run(id), .number = number(2)}); }),
            "a run is confirmed only when its delegation is on disk (1)");
  EXPECT_TRUE(says_nothing(out));
}

TEST_F(OriginInvariants, AnAwardNamesAnEpochThatIsOnDisk) {
  const auto id = awarded();
  InsideView::record(origin, id).epoch = Epoch{2};
  EXPECT_EQ(broken_by([&] { pass(seconds(2)); }), "an award names an epoch that is on disk (2)");
  EXPECT_TRUE(says_nothing(out));
}

TEST_F(OriginInvariants, AnEpochNeverDecreases) {
  const auto id = delegated();
  InsideView::record(origin, id).epoch = Epoch{0};
  EXPECT_EQ(broken_by([&] { did([&] { (void)origin.hold(now, id, out); }); }), "a job's epoch never decreases (2)");
  EXPECT_TRUE(out.persist.empty());
}

TEST_F(OriginInvariants, AJobThatHasEndedNeverChanges) {
  const auto id = finished();
  EXPECT_EQ(broken_by([&] { did([&] { InsideView::end(origin, now, id, {}, out); }); }),
            "a job that has ended never changes (3)");
  InsideView::record(origin, id).state = Pending{};
  EXPECT_EQ(broken_by([&] { did([&] { (void)origin.hold(now, id, out); }); }),
            "a job that has ended never changes (3)");
  EXPECT_TRUE(out.persist.empty());
}

TEST_F(OriginInvariants, AnOutcomeCountsOnlyFromTheHostOfItsEpoch) {
  const auto id = delegated();
  EXPECT_EQ(broken_by([&] { did([&] { InsideView::end(origin, now, id, suzhou, out); }); }),
            "an outcome counts only from the host of its epoch (4)");
  EXPECT_TRUE(out.persist.empty());
}

TEST_F(OriginInvariants, ARequestIsRepeatedUntilItIsAnswered) {
  const auto id = awarded();
  EXPECT_EQ(broken_by([&] { origin.check_changed(now); }), "");
  EXPECT_EQ(broken_by([&] { origin.check_all(now); }), "");
  InsideView::set_timer(origin, id, now.instant + minutes(10));
  EXPECT_EQ(broken_by([&] { origin.check_changed(now); }), "a request is repeated until it is answered (5)");
  InsideView::forget_timer(origin, id);
  EXPECT_EQ(broken_by([&] { origin.check_changed(now); }), "a request is repeated until it is answered (5)");
  EXPECT_EQ(broken_by([&] { origin.check_all(now); }), "a request is repeated until it is answered (5)");
}

TEST_F(OriginInvariants, TheTotalsEqualARecount) {
  std::get<Delegated>(InsideView::record(origin, delegated()).state).started = true;
  EXPECT_EQ(broken_by([&] { origin.check_changed(now); }), "the totals equal a recount (6)");
  EXPECT_EQ(broken_by([&] { origin.check_all(now); }), "the totals equal a recount (6)");
}

TEST_F(OriginInvariants, OnlyJobsThatChangedAreCheckedAfterAnEvent) {
  const auto id = awarded();
  (void)origin.take_changed();
  InsideView::forget_timer(origin, id);
  EXPECT_EQ(broken_by([&] { origin.check_changed(now); }), "");
}

// --- The host's -----------------------------------------------------------------------------------------------------

struct HostInvariants : testing::Test, HostKit {
  const RunKey run = run_of(1, 1);
};

TEST_F(HostInvariants, NothingStartsThatIsNotConfirmedAndOnDisk) {
  accept(run);
  EXPECT_EQ(broken_by([&] { did([&] { InsideView::command_start(host, run, out); }); }),
            "nothing starts that is not confirmed and on disk (1)");
  EXPECT_TRUE(out.backend.empty());
}

TEST_F(HostInvariants, TheEndOfARunIsSaidOnlyWhenItIsOnDisk) {
  start(run);
  InsideView::record(host, run).state = RunState::finished;
  EXPECT_EQ(broken_by([&] { did([&] { InsideView::say_end(host, run, out); }); }),
            "the end of a run is said only when it has stopped and its record is on disk (2)");
  EXPECT_TRUE(says_nothing(out));
}

TEST_F(HostInvariants, ABidDiesAtItsFirstUse) {
  const AwardTask task{.bid = bid(), .run = run, .request = request, .payload = {}};
  award(run, task.bid);
  EXPECT_EQ(broken_by([&] { did([&] { InsideView::accept(host, now, task, out); }); }),
            "a bid dies at its first use (3)");
  EXPECT_TRUE(out.persist.empty());
}

TEST_F(HostInvariants, AtMostOneEpochOfAJobIsAliveHere) {
  did([&] { host.take_own(now, run_of(1, 1), request, out); });
  EXPECT_EQ(broken_by([&] { host.check_all(); }), "");
  EXPECT_EQ(broken_by([&] { did([&] { host.take_own(now, run_of(1, 2), request, out); }); }),
            "at most one epoch of a job is alive here (4)");
  EXPECT_TRUE(out.persist.empty());
}

TEST_F(HostInvariants, AnAnswerCountsOnlyUnderANumberThatThisDaemonHasSent) {
  auto number = accept(run);
  InsideView::date_grants(host, now.instant + seconds(1));
  const auto confirmed = [&] { hear(wujiang, Confirm{.run = run, .number = number}); };
  EXPECT_EQ(broken_by(confirmed), "an answer counts only under a number that this daemon has sent (5)");
  number.count = 1'000;
  InsideView::invent_grant(host, number.count);
  EXPECT_EQ(broken_by(confirmed), "an answer counts only under a number that this daemon has sent (5)");
  EXPECT_TRUE(out.persist.empty());
}

struct LeaseInvariants : HostInvariants {
  LeaseInvariants() {
    request.on_partition = OnPartition::rerun;
    request.lease = minutes(8);
  }
};

TEST_F(LeaseInvariants, ALeaseLastsNoLongerThanItsLength) {
  const auto number = accept(run);
  InsideView::record(host, run).lease_until = now.instant + minutes(9);
  InsideView::record(host, run).lease_boot = boot_of(1);
  EXPECT_EQ(broken_by([&] { hear(wujiang, Confirm{.run = run, .number = number}); }),
            "a lease lasts no longer than its length from a request that was answered (5)");
  EXPECT_TRUE(out.persist.empty());
}

TEST_F(LeaseInvariants, ARunUnderALeaseIsConfirmedOnlyByAnAnswerThatGrantsIt) {
  accept(run);
  InsideView::record(host, run).state = RunState::confirmed;
  EXPECT_EQ(broken_by([&] { did([&] { InsideView::save(host, run, out); }); }),
            "a run under a lease is confirmed only by an answer that grants it (5)");
  EXPECT_TRUE(out.persist.empty());
}

}  // namespace
}  // namespace test
}  // namespace hansa
