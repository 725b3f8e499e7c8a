// The origin's side: a run that looks for a file which exists only at home does not count.
#include <gmock/gmock.h>

#include "tests/support/handoff_kit.hpp"

namespace hansa::test {
namespace {

using testing::HasSubstr;

struct OriginMisses : testing::Test, OriginKit {
  OriginMisses() {
    request.home = JobHome{
        .account = "mei", .folder = "/home/mei/work", .in_place = true, .misses = MissRules{.are_checked = true}};
  }

  MissRules& rules() { return request.home.edit().misses.edit(); }
  JobId running(const JobId& id) {
    award(id);
    hear(taihu, Accepted{.run = run(id), .number = number(1)});
    report(id);
    return id;
  }
  void report(const JobId& id, const CheckpointState& state = {}) {
    hear(taihu, Progress{.run = run(id), .phase = RunPhase::running, .checkpoint = state, .has_miss_list = true});
  }
  void end(const JobId& id, FinalState how = FinalState::completed) {
    Outcome outcome{.state = how, .miss_list_bytes = 100};
    outcome.outputs.bytes[0] = 1;
    hear(taihu, Finished{.run = first(id), .outcome = outcome});
  }
  std::vector<CheckMisses> checks() const { return all_of_type<CheckMisses>(out.staging); }
  // Answers the one check that was just commanded.
  void find(MissesChecked event, bool fits_at_home = true) {
    ASSERT_EQ(checks().size(), 1U);
    event.run = checks().front().run;
    event.until = checks().front().until;
    did([&] { origin.step(now, event, fits_at_home, out); });
  }
  JobId stopped(const JobId& id, bool fits_at_home = true) {
    running(id);
    pass(seconds(2));
    find({.files = {"/data/mouse.nal"}}, fits_at_home);
    return id;
  }
  std::string reason(const JobId& id) const { return to_text(record(id).reason.why()); }
  static JobId task(const JobId& array, std::int32_t index) { return {array.store, array.number, index}; }
};

TEST_F(OriginMisses, TheListIsReadAtGrowingIntervalsFromWhereTheLastReadingEnded) {
  running(submit());
  std::uint64_t reached = 0;
  for (const int pause_s : {2, 4, 8}) {
    EXPECT_TRUE(all_of_type<CheckMisses>(pass(seconds(pause_s - 1)).staging).empty());
    pass(seconds(1));
    EXPECT_EQ(checks().at(0).from, reached);
    find({.reached = reached += 10});
  }
}

TEST_F(OriginMisses, AHostOfAnOlderReleaseIsNeverAskedForTheList) {
  const auto id = started();
  EXPECT_TRUE(pass(minutes(5)).staging.empty());
  hear(taihu, Finished{.run = run(id)});
  EXPECT_EQ(final_state(id), FinalState::completed);
}

TEST_F(OriginMisses, AnEndIsTakenOnlyAfterTheWholeListIsCheckedAlsoAcrossARestartAndACutLink) {
  const auto id = running(submit());
  end(id);
  EXPECT_TRUE(says_nothing(out));
  restart();
  end(id);
  EXPECT_EQ(checks().at(0).until, 100U);
  find({.is_complete = false});
  EXPECT_FALSE(final_state(id));
  end(id);
  find({});
  expect_send<FinishedAck>(out, taihu);
  EXPECT_EQ(final_state(id), FinalState::completed);
  EXPECT_FALSE(all_of_type<PullOutputs>(out.staging).at(0).discards);
}

TEST_F(OriginMisses, AMissInTheLastMomentFailsTheJobAndNamesTheFile) {
  const auto id = running(submit());
  end(id);
  find({.files = {"/data/mouse.nal"}});
  EXPECT_EQ(final_state(id), FinalState::failed);
  EXPECT_THAT(reason(id), testing::AllOf(HasSubstr("'/data/mouse.nal'"), HasSubstr("prepare --missed wujiang-1")));
  restart();
  EXPECT_TRUE(all_of_type<PullOutputs>(out.staging).at(0).discards);
}

TEST_F(OriginMisses, AStopHoldsAcrossARestartThoughTheRunEndsWell) {
  const auto id = stopped(submit());
  EXPECT_FALSE(expect_send<Revoke>(out, taihu).after_restore);
  restart();
  EXPECT_FALSE(origin.requeue(now, id, out).ok());
  end(id);
  EXPECT_EQ(final_state(id), FinalState::failed);
}

TEST_F(OriginMisses, WithRequeueOrConsentTheJobRunsAgainOnlyAtHomeAndWithNothingOfTheStoppedRun) {
  for (const bool by_requeue : {true, false}) {
    request.requeue = by_requeue;
    rules().allows_second_run = !by_requeue;
    const auto id = stopped(submit());
    EXPECT_FALSE(origin.is_placeable(id));
    end(id, FinalState::cancelled);
    expect_send<OutputsAck>(out, taihu);
    EXPECT_TRUE(out.staging.empty() && origin.is_placeable(id));
    EXPECT_EQ(record(id).request->wishes.sites, std::vector{wujiang});
    did([&] { origin.delegate_to_self(now, id, out); });
    hear(wujiang, Finished{.run = run(id)});
    EXPECT_EQ(final_state(id), FinalState::completed);
    EXPECT_THAT(reason(id), HasSubstr("'/data/mouse.nal'"));
  }
}

TEST_F(OriginMisses, AJobThatDoesNotFitAtHomeOrIsCancelledGetsNoSecondRun) {
  request.requeue = true;
  const auto large = stopped(submit(), /*fits_at_home=*/false);
  end(large, FinalState::cancelled);
  EXPECT_EQ(final_state(large), FinalState::failed);
  const auto unwanted = stopped(submit());
  cancel(unwanted);
  end(unwanted, FinalState::cancelled);
  EXPECT_EQ(final_state(unwanted), FinalState::cancelled);
  EXPECT_TRUE(all_of_type<PullOutputs>(out.staging).at(0).discards);
}

TEST_F(OriginMisses, AMissedSettingOnlyWarns) {
  const auto id = running(submit());
  end(id);
  find({.settings = {"/home/mei/.gitconfig"}});
  EXPECT_EQ(final_state(id), FinalState::completed);
  EXPECT_THAT(to_text(all_of_type<PullOutputs>(out.staging).at(0).remark_on_misses), HasSubstr(".gitconfig"));
}

TEST_F(OriginMisses, AListThatIsIncompleteForGoodFailsASuccessButChangesNoOtherEnd) {
  const auto id = running(submit());
  end(id);
  find({.is_complete = false, .is_lost = true});
  EXPECT_EQ(record(id).reason.coded->code, ReasonCode::misses_not_checked);
  const auto killed = running(submit());
  end(killed, FinalState::node_fail);
  find({.is_complete = false, .is_lost = true});
  EXPECT_EQ(final_state(killed), FinalState::node_fail);
}

TEST_F(OriginMisses, ACheckpointIsCopiedOnlyAfterACheckThatBeganWhenItWasWhole) {
  request.checkpoint = "ckpt";
  const auto id = running(submit());
  pass(seconds(2));
  const auto earlier = checks().at(0);
  report(id, {.list = {{}}, .list_bytes = 10, .bytes = 1'000});
  EXPECT_TRUE(out.staging.empty());
  did([&] { origin.step(now, MissesChecked{.run = earlier.run}, true, out); });
  EXPECT_TRUE(out.staging.empty());
  pass(milliseconds(1));
  find({});
  EXPECT_EQ(all_of_type<BringCheckpoint>(out.staging).size(), 1U);
}

TEST_F(OriginMisses, OneMissKeepsTheOtherTasksAtHomeAndTakesThemBackFromOtherQueues) {
  const auto array = submit({.array = {.tasks = {1, 2, 3, 4}, .parallel_max = 3}});
  award(task(array, 2));
  hear(taihu, Accepted{.run = run(task(array, 2)), .number = number(1)});
  award(task(array, 3));
  stopped(task(array, 1));
  EXPECT_EQ(state<Delegated>(task(array, 2))->wish, Wish::move);
  EXPECT_TRUE(origin.is_placeable(task(array, 3)));
  for (const auto& id : {task(array, 2), task(array, 3), array})
    EXPECT_EQ(written(out, id)->request->wishes.sites, std::vector{wujiang});
}

TEST_F(OriginMisses, TheOtherTasksAreHeldIfTheyDoNotFitAtHome) {
  const auto array = submit({.array = {.tasks = {1, 2, 3}, .parallel_max = 2}});
  stopped(task(array, 1), /*fits_at_home=*/false);
  EXPECT_TRUE(record(task(array, 2)).held && record(array).held);
}

}  // namespace
}  // namespace hansa::test
