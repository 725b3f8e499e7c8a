// The origin's side: the files of a run come home before anything goes on from them.
#include "hansa/types/missing_results.hpp"
#include "tests/support/handoff_kit.hpp"

namespace hansa::test {
namespace {

struct OriginResults : testing::Test, OriginKit {
  OriginResults() {
    request.requeue = true;
    request.home = JobHome{.account = "mei", .folder = "/home/mei/work", .in_place = true};
  }

  static Outcome with_files(FinalState how) {
    Outcome outcome{.state = how};
    outcome.outputs.bytes[0] = 1;
    return outcome;
  }
  static MissingResults one_missing(ReasonId why) { return {.count = 1, .named = {{"model", why}}}; }
  void arrive(const OutputsHome& event) {
    did([&] { origin.step(now, event, out); });
  }
  void start(const JobId& id) {
    if (origin.folder_is_unread(id)) {
      did([&] { origin.read_folder(id, out); });
      const auto owner = all_of_type<ReadFolder>(out.staging).at(0).run.job;
      did([&] { origin.step(now, FolderRead{.job = owner}, out); });
    }
    award(id);
    hear(taihu, Accepted{.run = run(id), .number = number(1)});
  }
  JobId ran(const JobId& id, FinalState how) {
    start(id);
    hear(taihu, Finished{.run = run(id), .outcome = with_files(how)});
    return id;
  }
  JobId behind(const Dependency& dependency, const ArraySpec& array = {}) {
    auto waiting = request;
    waiting.dependencies = {dependency};
    return submit({.request = waiting, .array = array});
  }
  void release(const JobId& id) {
    did([&] { EXPECT_TRUE(origin.release(now, id, out).ok()); });
  }
  static JobId task(const JobId& array, std::int32_t index) { return {array.store, array.number, index}; }
};

TEST_F(OriginResults, AJobEndsWithoutItsResultsWhenTheirHostIsForgotten) {
  const auto id = ran(submit({.request = request}), FinalState::completed);
  EXPECT_TRUE(origin.has_something_at(taihu));
  did([&] { EXPECT_EQ(origin.forget(now, taihu, Comeback::possible, out).jobs_given_up, 1U); });
  const auto& ended = std::get<Ended>(origin.find(id)->record.state);
  EXPECT_TRUE(ended.outputs_home);
  EXPECT_EQ(to_text(ended.outcome->missing), "'*' can't be fetched from taihu: an operator gave up taihu");
  EXPECT_EQ(all_of_type<DropJobFiles>(out.staging).size(), 1U);
  EXPECT_TRUE(out.send_durable.empty());
  EXPECT_FALSE(origin.has_something_at(taihu));
}

TEST_F(OriginResults, NoJobWaitsForFilesThatACentreReportsAsLost) {
  const auto lost = all_results_lost("cn/west", {ReasonCode::lost_behind_centre, {{"region", "cn/west"}}});
  const auto completed = ran(submit({.request = request}), FinalState::completed);
  hear(taihu, Finished{.run = run(completed), .outcome = {.state = FinalState::completed}});
  EXPECT_FALSE(std::get<Ended>(origin.find(completed)->record.state).outputs_home);
  hear(taihu, Finished{.run = run(completed), .outcome = {.state = FinalState::completed, .missing = lost}});
  EXPECT_TRUE(std::get<Ended>(origin.find(completed)->record.state).outputs_home);

  const auto requeued = ran(submit({.request = request}), FinalState::node_fail);
  EXPECT_FALSE(origin.is_placeable(requeued));
  hear(taihu, Finished{.run = run(requeued), .outcome = {.state = FinalState::node_fail, .missing = lost}});
  EXPECT_TRUE(origin.is_placeable(requeued));
}

TEST_F(OriginResults, ThePauseAfterAFailedCopyOfTheFolderDoubles) {
  const auto id = submit({.request = request});
  const auto reads = [&] { return all_of_type<ReadFolder>(did([&] { origin.read_folder(id, out); }).staging).size(); };
  for (const int pause_s : {2, 4, 8}) {
    EXPECT_EQ(reads(), 1U);
    did([&] { origin.step(now, FolderRead{.job = id, .problem = ReasonCode::folder_too_full}, out); });
    pass(seconds(pause_s - 1));
    EXPECT_EQ(reads(), 0U);
    pass(seconds(1));
  }
  EXPECT_TRUE(origin.find(id)->record.request->wishes.sites.empty());
  start(id);
  EXPECT_TRUE(origin.folder_problem(id).empty());
}

TEST_F(OriginResults, APreemptedJobWaitsForItsFilesAcrossARestartAndThenReadsItsFolderAnew) {
  const auto id = ran(submit(), FinalState::preempted);
  EXPECT_TRUE(durable<OutputsAck>(out, taihu).empty());
  restart();
  EXPECT_TRUE(all_of_type<PullOutputs>(out.staging).at(0).request->home->has_folder());
  hear(taihu, Finished{.run = run(id), .outcome = with_files(FinalState::preempted)});
  EXPECT_TRUE(durable<OutputsAck>(out, taihu).empty());
  pass(minutes(60));
  EXPECT_FALSE(origin.is_placeable(id));
  arrive({.run = run(id)});
  expect_send<OutputsAck>(out, taihu);
  EXPECT_TRUE(origin.is_placeable(id) && origin.folder_is_unread(id));
  EXPECT_EQ(record(id).request->home->restarts, 1u);
}

struct OriginWorkspaces : OriginResults {
  OriginWorkspaces() {
    request.home = JobHome{};
    request.volumes = {{.name = "workspace:lab"}};
  }
  // Answers as staging would. True if that was asked for.
  bool opens(const JobId& id, std::uint32_t version) {
    did([&] { origin.tick(now, out); });
    EXPECT_FALSE(origin.is_placeable(id));
    did([&] { origin.step(now, WorkspaceOpened{id, {.name = "workspace:lab", .version = version}}, out); });
    return origin.is_placeable(id) && record(id).request->volumes.at(0).version == version;
  }
};

TEST_F(OriginWorkspaces, TheNextJobWaitsForTheLastSaveAlsoAcrossARestart) {
  const auto first = submit(), second = submit();
  ASSERT_TRUE(opens(first, 1));
  EXPECT_FALSE(opens(second, 1));
  ran(first, FinalState::timeout);
  restart();
  EXPECT_TRUE(all_of_type<PullOutputs>(out.staging).at(0).saves_workspace);
  EXPECT_FALSE(opens(second, 1));
  EXPECT_EQ(origin.waiting_reason(second), ReasonCode::workspace_in_use);
  arrive({.run = run(first)});
  EXPECT_TRUE(opens(second, 2));
}

TEST_F(OriginWorkspaces, AUserMayGiveUpTheSaveOfAJobThatHasEndedButNotOfOneThatRuns) {
  const auto first = submit(), second = submit();
  ASSERT_TRUE(opens(first, 1));
  start(first);
  release(second);
  hear(taihu, Finished{.run = run(first), .outcome = with_files(FinalState::completed)});
  EXPECT_FALSE(opens(second, 1));
  release(second);
  restart();
  EXPECT_TRUE(opens(second, 1));
}

TEST_F(OriginWorkspaces, APreemptedJobGoesOnFromItsOwnSaveAndAHeldOneBlocksNobody) {
  submit({.request = request, .held = true});
  const auto id = submit();
  ASSERT_TRUE(opens(id, 1));
  ran(id, FinalState::preempted);
  EXPECT_FALSE(opens(id, 1));
  arrive({.run = run(id)});
  EXPECT_TRUE(opens(id, 2));
}

TEST_F(OriginResults, ARequeuedJobRunsOnceMoreHoweverItsRunEnds) {
  for (const auto how : {FinalState::cancelled, FinalState::completed, FinalState::failed, FinalState::timeout}) {
    const auto id = submit();
    start(id);
    did([&] { EXPECT_TRUE(origin.requeue(now, id, out).ok()); });
    hear(taihu, Finished{.run = run(id), .outcome = with_files(how)});
    EXPECT_EQ(origin.waiting_reason(id), ReasonCode::staging_out);
    arrive({.run = run(id)});
    EXPECT_EQ(final_state(ran(id, FinalState::completed)), FinalState::completed);
  }
}

TEST_F(OriginResults, ATaskThatRunsAgainGetsACopyOfItsOwn) {
  const auto array = submit({.array = {.tasks = {1, 2}}});
  arrive({.run = run(ran(task(array, 1), FinalState::preempted))});
  EXPECT_TRUE(origin.folder_is_unread(task(array, 1)));
  EXPECT_FALSE(origin.folder_is_unread(task(array, 2)));
}

TEST_F(OriginResults, ACopyThatWasBegunBeforeARunAtHomeIsNotUsedAfterIt) {
  const auto id = submit();
  did([&] { origin.read_folder(id, out); });
  did([&] { origin.delegate_to_self(now, id, out); });
  hear(wujiang, Finished{.run = run(id), .outcome = with_files(FinalState::preempted)});
  did([&] { origin.step(now, FolderRead{.job = id}, out); });
  EXPECT_TRUE(origin.is_placeable(id) && origin.folder_is_unread(id));
}

TEST_F(OriginResults, AJobThatIsCancelledMeanwhileStillGetsTheFiles) {
  const auto id = ran(submit(), FinalState::preempted);
  cancel(id);
  EXPECT_FALSE(is_done(record(id)));
  arrive({.run = run(id)});
  expect_send<OutputsAck>(out, taihu);
  EXPECT_TRUE(is_done(record(id)));
}

TEST_F(OriginResults, TheOutcomeTellsOfConflictsAndLossesOfEarlierRuns) {
  const auto id = ran(submit(), FinalState::preempted);
  arrive({.run = run(id), .conflicts = 2});
  ran(id, FinalState::preempted);
  did([&] { EXPECT_TRUE(origin.rerun(now, id, out).ok()); });
  EXPECT_TRUE(all_of_type<DropJobFiles>(out.staging).at(0).outputs_only);
  arrive({.run = run(ran(id, FinalState::completed)), .conflicts = 1});
  EXPECT_EQ(state<Ended>(id)->outcome->conflicts, 3u);
  EXPECT_EQ(state<Ended>(id)->outcome->missing.count, 1u);
}

TEST_F(OriginResults, AJobUnderALeaseWaitsForASilentHostOnlySoLong) {
  request.on_partition = OnPartition::rerun;
  const auto id = ran(submit(), FinalState::preempted);
  did([&] { origin.host_suspect(now, taihu, out); });
  pass(options.checkpoint_patience + seconds(1));
  EXPECT_TRUE(origin.is_placeable(id));
}

TEST_F(OriginResults, AJobThatRepeatsOneOutOfTimeWaitsForItsFiles) {
  const auto id = ran(submit(), FinalState::timeout);
  const auto again = submit(origin.submission_again(id, {}, ""));
  EXPECT_FALSE(origin.is_placeable(again));
  arrive({.run = run(id)});
  EXPECT_TRUE(origin.is_placeable(again));
}

TEST_F(OriginResults, AfterOkWaitsForNamedResultsUnlessTheyWereNeverMade) {
  request.home = {};
  for (const auto why : {ReasonCode::file_not_made, ReasonCode::file_changed}) {
    const auto id = ran(submit(), FinalState::completed);
    const auto next = behind({.job = id});
    EXPECT_EQ(origin.waiting_reason(next), ReasonCode::dependency);
    origin.take_changed();
    arrive({.run = run(id), .missing = one_missing(why)});
    EXPECT_EQ(origin.take_changed(), (std::vector{id, next}));
    EXPECT_EQ(origin.is_placeable(next), why == ReasonCode::file_not_made);
  }
}

TEST_F(OriginResults, OnlyAReleaseAfterTheConflictLetsAnArrayGoAndItLasts) {
  const auto id = ran(submit(), FinalState::completed);
  const auto next = behind({.job = id}, {.tasks = {1, 2}});
  release(next);
  arrive({.run = run(id), .conflicts = 1});
  EXPECT_TRUE(origin.is_placeable(behind({.kind = DependencyKind::after_any, .job = id})));
  EXPECT_EQ(origin.waiting_reason(next), ReasonCode::dependency_results);
  release(next);
  restart();
  EXPECT_TRUE(origin.is_placeable(task(next, 2)));
}

TEST_F(OriginResults, OneTaskInConflictHoldsUpThoseThatNeedIt) {
  const auto array = submit({.array = {.tasks = {1, 2}}});
  const auto all = behind({.job = array});
  const auto each = behind({.job = array, .same_task = true}, {.tasks = {1, 2}});
  arrive({.run = run(ran(task(array, 1), FinalState::completed))});
  arrive({.run = run(ran(task(array, 2), FinalState::completed)), .conflicts = 1});
  EXPECT_EQ(origin.lacking_results_for(all), task(array, 2));
  EXPECT_EQ(origin.lacking_results_for(task(each, 2)), task(array, 2));
  EXPECT_TRUE(origin.is_placeable(task(each, 1)));
}

TEST_F(OriginResults, ALinkThatAnOlderHostLeftInTheTemporaryHomeHoldsUpNoJob) {
  for (const std::string path : {"~/.config/pulse/runtime", "latest"}) {
    const auto first = submit({.request = request});
    const auto next = behind({.job = first});
    start(first);
    Outcome outcome{.state = FinalState::completed};
    outcome.missing.add({path, ReasonCode::link_leaves_folder});
    hear(taihu, Finished{.run = run(first), .outcome = outcome});
    EXPECT_EQ(origin.is_placeable(next), path.starts_with("~/")) << path;
  }
}

}  // namespace
}  // namespace hansa::test
