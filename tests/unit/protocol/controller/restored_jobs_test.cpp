// Jobs that were pending when the journal of "taihu" was copied, under its former store; "wujiang" and "suzhou" answer.
#include "protocol/controller/custody/restored_jobs.hpp"

#include <gmock/gmock.h>

#include <optional>

#include "tests/unit/protocol/controller/bench.hpp"

namespace hansa::test {
namespace {

using testing::HasSubstr;

const StoreId former = store_of(8);

struct RestoredJobsTest : testing::Test, Bench {
  std::optional<RestoredJobs> restored;
  JobId job = submit(nodes(1));

  void SetUp() override { begin(std::chrono::hours(1)); }
  // The journal was copied so long ago.
  void begin(Duration age, bool lacks_inputs = false) {
    const auto wall = Now(now).wall.unix_ms - std::chrono::duration_cast<std::chrono::milliseconds>(age).count();
    std::map<std::string, std::string> documents;
    for (const auto& document : {document_of(FormerStore{.store = former, .copied = {wall}}),
                                 document_of(RestoredJob{.id = job, .over = {1}, .lacks_inputs = lacks_inputs})}) {
      documents[document.name] = document.bytes;
    }
    restored.emplace(taihu, store_of(2), trust.peers, origin, std::chrono::hours(24));
    restored->restore(documents);
  }
  Effects& tick() {
    now.instant += minutes(1);
    return did([&] { restored->tick(now, out); });
  }
  static RunKey run_of_old(const JobId& id, std::uint64_t epoch) {
    return {.job = {.store = former, .number = id.number, .task = id.task}, .epoch = Epoch{epoch}};
  }
  static CustodyReport answer() {
    return {.origin = taihu,
            .agreed = true,
            .with_copies = true,
            .last_run = {.job = {.store = former}},
            .last_copy = {.store = former},
            .kept_for = std::chrono::hours(24 * 7)};
  }
  void hear(const SiteName& from, const CustodyReport& report) {
    did([&] { restored->step(now, from, report, out); });
  }
  void backend_knows(const std::vector<RunKey>& runs) {
    did([&] { restored->strays_stopped(runs, out); });
  }
  // All have answered; `told` is what wujiang says.
  void all_answer(const CustodyReport& told = answer()) {
    backend_knows({});
    tick();
    hear(wujiang, told);
    hear(suzhou, answer());
    tick();
  }
  CustodyReport tells_of(std::uint64_t epoch, bool over, FinalState state = FinalState::completed) {
    auto told = answer();
    const Outcome outcome{.state = state};
    told.runs.push_back({.run = run_of_old(job, epoch), .started = true, .over = over, .outcome = outcome});
    return told;
  }
  const Outcome* end() const {
    const auto* ended = std::get_if<Ended>(&origin.find(job)->record.state);
    return ended ? &*ended->outcome : nullptr;
  }
};

TEST_F(RestoredJobsTest, AJobThatNobodyKnowsIsPlacedOnceAllHaveAnswered) {
  EXPECT_FALSE(origin.is_placeable(job));
  EXPECT_EQ(origin.waiting_reason(job), ReasonCode::restored);
  tick();
  const auto asked = expect_send<AskCustody>(out, wujiang);
  EXPECT_TRUE(asked.whole);
  EXPECT_EQ(asked.after_run.job.store, former);
  hear(wujiang, answer());
  hear(suzhou, answer());
  tick();
  EXPECT_FALSE(origin.is_placeable(job)) << "the backend has not answered";
  backend_knows({});
  tick();
  EXPECT_TRUE(origin.is_placeable(job));
  did([&] { restored->job_changed(job, out); });
  EXPECT_EQ(all_of_type<PutDocument>(out.persist).size(), 1u) << "it is decided on disk";
  tick();
  EXPECT_FALSE(restored->is_checking());
}

TEST_F(RestoredJobsTest, AMemberThatIsSilentIsWaitedForUnlessAnOperatorDeclaresItDead) {
  backend_knows({});
  tick();
  hear(wujiang, answer());
  tick();
  EXPECT_FALSE(origin.is_placeable(job));
  EXPECT_EQ(count_sent<AskCustody>(suzhou), 1) << "it is asked again";
  did([&] { restored->excuse(suzhou, out); });
  tick();
  EXPECT_TRUE(origin.is_placeable(job));
}

TEST_F(RestoredJobsTest, AJobThatRanSinceEndsAsItsRunDid) {
  all_answer(tells_of(2, true, FinalState::failed));
  ASSERT_NE(end(), nullptr);
  EXPECT_EQ(end()->state, FinalState::failed);
  EXPECT_THAT(end()->reason.text(), HasSubstr("it ran at wujiang after this site's journal was copied"));
}

TEST_F(RestoredJobsTest, AJobWhoseRunIsAliveWaitsForItsEnd) {
  all_answer(tells_of(2, false));
  EXPECT_EQ(end(), nullptr);
  EXPECT_FALSE(origin.is_placeable(job));
  tick();
  EXPECT_EQ(count_sent<AskCustody>(wujiang), 1);
  hear(wujiang, tells_of(2, true));
  tick();
  ASSERT_NE(end(), nullptr);
  EXPECT_EQ(end()->state, FinalState::completed);
}

TEST_F(RestoredJobsTest, ARunThatWasOverInTheCopySaysNothing) {
  all_answer(tells_of(1, true));
  EXPECT_TRUE(origin.is_placeable(job));
}

TEST_F(RestoredJobsTest, ARunOfThisSiteIsFoundInItsBackend) {
  const auto run = run_of_old(job, 2);
  backend_knows({run, run_of_old({.number = 99}, 1)});
  EXPECT_EQ(all_of_type<LookForRun>(out.backend), std::vector{LookForRun{run}});
  tick();
  hear(wujiang, answer());
  hear(suzhou, answer());
  tick();
  EXPECT_FALSE(origin.is_placeable(job)) << "the backend has not said what became of it";
  restored->step(RunFound{.run = run, .state = FoundState::ended, .outcome = {.state = FinalState::timeout}});
  tick();
  ASSERT_NE(end(), nullptr);
  EXPECT_EQ(end()->state, FinalState::timeout);
}

TEST_F(RestoredJobsTest, ARunThatNeverStartedHereSaysNothing) {
  const auto run = run_of_old(job, 2);
  backend_knows({run});
  restored->step(RunFound{.run = run, .state = FoundState::claimed});
  tick();
  hear(wujiang, answer());
  hear(suzhou, answer());
  tick();
  EXPECT_TRUE(origin.is_placeable(job));
}

TEST_F(RestoredJobsTest, ACopyOfItsRecordTellsOfACancel) {
  auto told = answer();
  told.copies.push_back({.id = run_of_old(job, 1).job,
                         .epoch = Epoch{1},
                         .state = Ended{.host = {}, .outcome = Outcome{.state = FinalState::cancelled}}});
  all_answer(told);
  ASSERT_NE(end(), nullptr);
  EXPECT_EQ(end()->state, FinalState::cancelled);
}

TEST_F(RestoredJobsTest, WhatNobodyCanRememberIsLeftToItsUser) {
  begin(std::chrono::hours(24 * 8));
  all_answer();
  EXPECT_EQ(origin.waiting_reason(job), ReasonCode::may_have_run);
  ASSERT_TRUE(origin.rerun(now, job, out).ok());
  EXPECT_TRUE(origin.is_placeable(job));
}

TEST_F(RestoredJobsTest, AReleaseThatCannotAnswerIsWaitedFor) {
  all_answer({.origin = taihu});
  EXPECT_FALSE(origin.is_placeable(job));
}

TEST_F(RestoredJobsTest, AJobWhoseInputsAreLostFailsAndSaysWhy) {
  begin(std::chrono::hours(1), true);
  all_answer();
  ASSERT_NE(end(), nullptr);
  EXPECT_EQ(end()->state, FinalState::failed);
  EXPECT_THAT(end()->reason.text(), HasSubstr("input files"));
}

TEST_F(RestoredJobsTest, OfAnArrayTheTasksThatRanEndAndTheOthersArePlaced) {
  Submission array{.request = nodes(1), .held = true};
  array.array.tasks = {1, 2, 3};
  job = *origin.submit(now, array, out);
  begin(std::chrono::hours(1));
  ASSERT_TRUE(origin.release(now, job, out).ok());
  EXPECT_EQ(origin.find(job)->record.array->tasks.size(), 3u) << "none is split off meanwhile";
  auto told = answer();
  JobId task = job;
  task.task = 2;
  told.runs.push_back({.run = run_of_old(task, 2), .started = true, .over = true});
  all_answer(told);
  EXPECT_TRUE(std::holds_alternative<Ended>(origin.find(task)->record.state));
  did([&] { origin.tick(now, out); });
  for (const std::int32_t other : {1, 3}) {
    task.task = other;
    EXPECT_TRUE(origin.is_placeable(task)) << other;
  }
}

TEST_F(RestoredJobsTest, WhenPeersShowAnOlderJournalItsPendingJobsAreCheckedToo) {
  Origin later(taihu, store_of(2), {});
  later.restore(now, {origin.find(job)->record}, 0, out);
  RestoredJobs suspicious(taihu, store_of(2), trust.peers, later, std::chrono::hours(24));
  const auto fresh = later.submit(now, {.request = nodes(1)}, out);
  did([&] { suspicious.suspect(out); });
  EXPECT_FALSE(later.is_placeable(job));
  EXPECT_TRUE(later.is_placeable(*fresh)) << "it was submitted since";
  EXPECT_TRUE(suspicious.copied_from().is_zero()) << "the site keeps its store";
  EXPECT_EQ(all_of_type<PutDocument>(out.persist).size(), 2u);
}

}  // namespace
}  // namespace hansa::test
