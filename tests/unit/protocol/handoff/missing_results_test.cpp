// Results that did not come home whole: they stay at their host, and their job says what becomes of them.
#include "hansa/types/missing_results.hpp"
#include "tests/support/handoff_kit.hpp"

namespace hansa::test {
namespace {

struct MissingAtHost : testing::Test, HostKit {
  const RunKey run = run_of(1, 1);
};
struct MissingAtOrigin : testing::Test, OriginKit {};

TEST_F(MissingAtHost, TheOriginLearnsThatMissingResultsAreGoneForGood) {
  Outcome outcome;
  outcome.missing.add({.path = "model", .why = said("larger than may travel")});
  finish(run, outcome);
  hear(wujiang, FinishedAck{.run = run});
  Outcome again;
  again.missing.add({.path = "", .why = ReasonCode::file_no_room});
  end(run, again);
  const auto told = expect_send<Finished>(out, wujiang).outcome.missing;
  EXPECT_EQ(told.count, 1u);
  EXPECT_EQ(told.named.at(0), (MissingResult{.path = "model", .why = ReasonCode::file_no_room}));
  EXPECT_FALSE(written(out, run)->answered) << "it is said until it is acknowledged";
  EXPECT_EQ(written(out, run)->outcome->reason.text(), "'model' its host had no room to keep it");
  end(run, again);
  EXPECT_TRUE(does_nothing(out));
}

TEST_F(MissingAtHost, AResultThatTheJobNeverMadeIsNotCalledDeleted) {
  Outcome outcome;
  outcome.missing.add({.path = "out", .why = ReasonCode::file_not_made});
  finish(run, outcome);
  hear(wujiang, FinishedAck{.run = run});
  Outcome again;
  again.missing.add({.path = "", .why = ReasonCode::file_no_room});
  end(run, again);
  EXPECT_TRUE(does_nothing(out));
}

TEST_F(MissingAtOrigin, AResultThatTheJobNeverMadeStaysSoWhenAnOlderHostCallsItDeleted) {
  const auto id = delegated();
  Outcome outcome;
  outcome.missing.add({.path = "out", .why = ReasonCode::file_not_made});
  hear(taihu, Finished{.run = run(id), .outcome = outcome});
  outcome.missing.named[0].why = ReasonCode::file_no_room;
  hear(taihu, Finished{.run = run(id), .outcome = outcome});
  EXPECT_TRUE(out.persist.empty());
}

TEST_F(MissingAtOrigin, OutputsThatDidNotArriveWholeStayAtTheirHost) {
  const auto id = delegated();
  Outcome outcome;
  outcome.outputs.bytes[0] = 1;
  hear(taihu, Finished{.run = run(id), .outcome = outcome});
  did([&] {
    origin.step(now, OutputsHome{run(id), {.count = 1, .named = {{"model", said("a chunk was lost")}}}}, out);
  });
  EXPECT_TRUE(std::get<Ended>(written(out, id)->state).outputs_home);
  EXPECT_TRUE(says_nothing(out));
}

TEST_F(MissingAtOrigin, AnEndThatIsSaidAgainDoesNotLetGoOfOutputsThatDidNotArriveWhole) {
  const auto id = delegated();
  Outcome outcome;
  outcome.outputs.bytes[0] = 1;
  hear(taihu, Finished{.run = run(id), .outcome = outcome});
  did([&] {
    origin.step(now, OutputsHome{run(id), {.count = 1, .named = {{"model", said("a chunk was lost")}}}}, out);
  });
  hear(taihu, Finished{.run = run(id), .outcome = outcome});
  expect_send<FinishedAck>(out, taihu);
  EXPECT_TRUE(durable<OutputsAck>(out, taihu).empty());
}

TEST_F(MissingAtOrigin, AnEndedJobKeepsItsOwnReasonWhenItsMissingResultsAreDeleted) {
  const auto id = delegated();
  Outcome outcome{.state = FinalState::failed, .reason = said("killed by signal 9")};
  add_missing(outcome, {.count = 1, .named = {{"model", said("is too large")}}});
  hear(taihu, Finished{.run = run(id), .outcome = outcome});
  outcome.missing.named[0].why = ReasonCode::file_no_room;
  hear(taihu, Finished{.run = run(id), .outcome = outcome});
  const auto saved = written(out, id);
  ASSERT_TRUE(saved);
  EXPECT_EQ(saved->reason.text(),
            "killed by signal 9; its missing results were deleted: taihu had no room to keep them");
  EXPECT_EQ(std::get<Ended>(saved->state).outcome->reason.text(),
            "killed by signal 9; 'model' its host had no room to keep it");
}

TEST_F(MissingAtOrigin, AnEndedJobSaysWhyItsMissingResultsAreGone) {
  const auto id = delegated();
  Outcome outcome{.state = FinalState::failed};
  outcome.missing.add({.path = "model", .why = said("larger than may travel")});
  hear(taihu, Finished{.run = run(id), .outcome = outcome});
  outcome.missing.named[0].why = ReasonCode::file_no_room;
  hear(suzhou, Finished{.run = run(id), .outcome = outcome});
  EXPECT_TRUE(out.persist.empty()) << "only its host knows";
  hear(taihu, Finished{.run = run(id), .outcome = outcome});
  EXPECT_EQ(std::get<Ended>(written(out, id)->state).outcome->missing.named.at(0).why.why(), ReasonCode::file_no_room);
  EXPECT_EQ(written(out, id)->reason.text(), "its missing results were deleted: taihu had no room to keep them");
  EXPECT_EQ(final_state(id), FinalState::failed);
  expect_send<FinishedAck>(out, taihu);
  hear(taihu, Finished{.run = run(id), .outcome = outcome});
  EXPECT_TRUE(out.persist.empty());
}

}  // namespace
}  // namespace hansa::test
