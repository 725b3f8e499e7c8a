// The origin's side: submission and awards.
#include "tests/support/handoff_kit.hpp"

namespace hansa::test {
namespace {

struct OriginPlace : testing::Test, OriginKit {};

// --- Submission -----------------------------------------------------------------------------------------------------

TEST_F(OriginPlace, ASubmissionIsStoredWithItsPayload) {
  const auto id = submit();
  EXPECT_EQ(id, job_of(1));
  EXPECT_TRUE(pending(id));
  EXPECT_EQ(all_of_type<PutJobPayload>(out.persist).at(0).job, id);
  EXPECT_TRUE(written(out, id).has_value());
  EXPECT_TRUE(says_nothing(out));
}

TEST_F(OriginPlace, JobNumbersAreNeverReusedAlsoAfterTheJobIsGone) {
  const auto id = finished();
  pass(minutes(11));
  ASSERT_EQ(origin.find(id), nullptr);
  EXPECT_EQ(all_of_type<PutFact>(out.persist).at(0).value, 1u);
  out = {};
  Origin next(wujiang, store_of(1), options);
  next.restore(now, {}, 1, out);
  EXPECT_EQ(next.submit(now, Submission{.request = request}, out)->number, 2u);
}

TEST_F(OriginPlace, TheSameKeyOfTheSameUserIsTheSameJob) {
  const auto id = submit({.request = request, .idempotency_key = "k"});
  EXPECT_EQ(submit({.request = request, .idempotency_key = "k"}), id);
  EXPECT_TRUE(out.persist.empty());
  auto theirs = request;
  theirs.user = "lin";
  EXPECT_NE(submit({.request = theirs, .idempotency_key = "k"}), id);
  restart();
  EXPECT_EQ(submit({.request = request, .idempotency_key = "k"}), id) << "also after a restart";
}

TEST_F(OriginPlace, WithoutAKeyEachSubmissionIsAJob) {
  EXPECT_NE(submit(), submit());
}

// --- Award ----------------------------------------------------------------------------------------------------------

TEST_F(OriginPlace, AnAwardIsOnDiskBeforeItLeaves) {
  const auto id = awarded();
  const auto sent = expect_send<Award>(out, taihu);
  ASSERT_EQ(sent.tasks.size(), 1u);
  EXPECT_EQ(sent.tasks[0].run, first(id));
  EXPECT_EQ(sent.tasks[0].bid, bid_of(7));
  const auto record = written(out, id);
  EXPECT_EQ(std::get<Awarding>(record->state).host, taihu);
  EXPECT_EQ(record->epoch, Epoch{1});
}

TEST_F(OriginPlace, AnAwardIsRepeatedThenGivenUpAndLeavesADuty) {
  const auto id = awarded();
  pass(seconds(9));
  EXPECT_GE(durable<Award>(out, taihu).size(), 2u);
  EXPECT_TRUE(out.persist.empty()) << "the same award again";
  pass(seconds(2));
  EXPECT_TRUE(pending(id));
  ASSERT_EQ(record(id).duties.size(), 1u);
  EXPECT_EQ(record(id).duties[0].host, taihu);
  EXPECT_FALSE(durable<Revoke>(out, taihu).empty());
}

TEST_F(OriginPlace, ABidForAJobThatIsNotPendingAnyMoreIsReleased) {
  const auto id = awarded();
  award(id, suzhou, 8);
  EXPECT_EQ(expect_prompt<Release>(out, suzhou).bids, std::vector{bid_of(8)});
  EXPECT_TRUE(out.persist.empty());
}

TEST_F(OriginPlace, ARestartSendsTheSameAwardAgain) {
  const auto id = awarded();
  restart();
  pass(seconds(1));
  const auto sent = expect_send<Award>(out, taihu);
  EXPECT_EQ(sent.tasks[0].run, first(id));
  EXPECT_EQ(sent.tasks[0].bid, bid_of(7));
}

TEST_F(OriginPlace, EachPlacingHasItsOwnEpoch) {
  const auto id = given_up();
  award(id, suzhou);
  EXPECT_EQ(run(id).epoch, Epoch{2});
}

TEST_F(OriginPlace, AnOwnJobIsDelegatedInOneCommit) {
  const auto id = submit();
  did([&] { EXPECT_EQ(origin.delegate_to_self(now, id, out), first(id)); });
  EXPECT_EQ(std::get<Delegated>(written(out, id)->state).host, wujiang);
  EXPECT_TRUE(says_nothing(out));
}

TEST_F(OriginPlace, GivingUpAnAwardIsOnePersistWithItsDuty) {
  const auto id = awarded();
  did([&] { origin.give_up(now, id, ReasonCode::award_unanswered, out); });
  const auto puts = all_of_type<PutJob>(out.persist);
  ASSERT_EQ(puts.size(), 1u);
  EXPECT_TRUE(std::holds_alternative<Pending>(puts[0].record.state));
  EXPECT_EQ(puts[0].record.duties.size(), 1u);
  EXPECT_EQ(expect_send<Revoke>(out, taihu).mode, RevokeMode::always);
  did([&] { origin.give_up(now, id, ReasonCode::award_unanswered, out); });
  EXPECT_TRUE(does_nothing(out));
}

TEST_F(OriginPlace, DelegatedIsNotGivenUpAtWill) {
  const auto id = delegated();
  did([&] { origin.give_up(now, id, ReasonCode::award_unanswered, out); });
  EXPECT_TRUE(does_nothing(out));
  EXPECT_TRUE(state<Delegated>(id));
}

}  // namespace
}  // namespace hansa::test
