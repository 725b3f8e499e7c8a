// Dependencies among the jobs of one origin.
#include "tests/unit/protocol/handoff/origin_array_kit.hpp"

namespace hansa::test {
namespace {

struct OriginDepend : testing::Test, OriginArrayKit {
  JobId submit_after(DependencyKind kind, const JobId& job) {
    auto dependent = request;
    dependent.dependencies = {{.kind = kind, .job = job}};
    return submit({.request = dependent});
  }
  JobId submit_singleton(const std::string& name = "frames") {
    auto single = request;
    single.name = name;
    single.dependencies = {{.kind = DependencyKind::singleton, .job = {}}};
    return submit({.request = single});
  }
  bool is_reported_changed(const JobId& id) {
    const auto changed = origin.take_changed();
    return std::find(changed.begin(), changed.end(), id) != changed.end();
  }
};

// --- dependencies ---------------------------------------------------------------------------------------------------

TEST_F(OriginDepend, AJobWaitsUntilTheOtherHasEndedAsItMust) {
  const struct {
    DependencyKind kind;
    FinalState end;
    bool met;
  } cases[] = {{DependencyKind::after_ok, FinalState::completed, true},
               {DependencyKind::after_ok, FinalState::failed, false},
               {DependencyKind::after_any, FinalState::completed, true},
               {DependencyKind::after_any, FinalState::timeout, true},
               {DependencyKind::after_not_ok, FinalState::completed, false},
               {DependencyKind::after_not_ok, FinalState::failed, true}};
  for (const auto& each : cases) {
    const auto first = submit();
    const auto second = submit_after(each.kind, first);
    EXPECT_FALSE(origin.is_placeable(second));
    EXPECT_EQ(origin.waiting_reason(second), ReasonCode::dependency);
    (void)origin.take_changed();
    end(first, each.end);
    EXPECT_TRUE(is_reported_changed(second));
    EXPECT_EQ(origin.is_placeable(second), each.met);
    EXPECT_EQ(origin.waiting_reason(second), each.met ? ReasonCode::none : ReasonCode::dependency_never_satisfied);
  }
}

TEST_F(OriginDepend, ADependencyThatCanNeverBeMetBlocksAllWhoHaveNoOtherWay) {
  const auto first = submit();
  const auto other = submit();
  const auto second = submit_after(DependencyKind::after_ok, first);
  const auto third = submit_after(DependencyKind::after_any, submit_after(DependencyKind::after_ok, second));
  const auto after_two = [&](const JobId& one, const JobId& two, bool either) {
    auto dependent = request;
    dependent.dependencies = {{.job = one, .alternative = either}, {.job = two, .alternative = either}};
    return submit({.request = dependent});
  };
  EXPECT_EQ(origin.blocker_of(third), std::nullopt);
  end(first, FinalState::failed);
  EXPECT_EQ(origin.blocker_of(second), second);
  EXPECT_EQ(origin.blocker_of(third), second);
  EXPECT_EQ(origin.blocker_of(after_two(other, third, false)), second);
  EXPECT_EQ(origin.blocker_of(after_two(third, other, true)), std::nullopt);
  EXPECT_EQ(origin.blocker_of(after_two(third, first, true)), second);
}

TEST_F(OriginDepend, ATaskWhoseCounterpartFailedBlocksItsArray) {
  const auto first = submit_array(2);
  auto dependent = request;
  dependent.dependencies = {{.job = first, .same_task = true}};
  const auto second = submit({.request = dependent, .array = {.tasks = {1, 2}}});
  end(task(first, 2), FinalState::failed);
  EXPECT_EQ(origin.blocker_of(task(second, 1)), std::nullopt);
  EXPECT_EQ(origin.blocker_of(second), task(second, 2));
  EXPECT_EQ(origin.blocker_of(submit_after(DependencyKind::after_any, second)), task(second, 2));
}

TEST_F(OriginDepend, AJobMayWaitForAnothersStartAlone) {
  auto dependent = request;
  const auto first = delegated();
  dependent.dependencies = {{.kind = DependencyKind::after_any, .job = first, .from_start = true}};
  const auto second = submit({.request = dependent});
  dependent.dependencies.front().delay = minutes(10);
  const auto later = submit({.request = dependent});
  EXPECT_FALSE(origin.is_placeable(second));
  (void)origin.take_changed();
  hear(taihu, Progress{.run = run(first), .phase = RunPhase::running});
  EXPECT_TRUE(is_reported_changed(second));
  EXPECT_TRUE(origin.is_placeable(second));
  EXPECT_EQ(origin.waiting_reason(later), ReasonCode::begin_time);
  pass(minutes(9));
  EXPECT_FALSE(origin.is_placeable(later));
  pass(minutes(2));
  EXPECT_TRUE(origin.is_placeable(later));
}

TEST_F(OriginDepend, ADelayCountsFromTheStartOfAJobThatRunsAlready) {
  const auto first = delegated();
  hear(taihu, Progress{.run = run(first), .phase = RunPhase::running});
  pass(minutes(6));
  auto dependent = request;
  dependent.dependencies = {
      {.kind = DependencyKind::after_any, .job = first, .from_start = true, .delay = minutes(10)}};
  const auto later = submit({.request = dependent});
  pass(minutes(3));
  EXPECT_FALSE(origin.is_placeable(later));
  pass(minutes(2));
  EXPECT_TRUE(origin.is_placeable(later));
}

TEST_F(OriginDepend, ARestartNeitherEndsADelayNorBeginsItAgain) {
  const auto first = delegated();
  request.dependencies = {{.kind = DependencyKind::after_any, .job = first, .from_start = true, .delay = minutes(10)}};
  const auto later = submit();
  hear(taihu, Progress{.run = run(first), .phase = RunPhase::running});
  pass(minutes(6));
  restart();
  pass(minutes(3));
  EXPECT_FALSE(origin.is_placeable(later));
  pass(minutes(2));
  EXPECT_TRUE(origin.is_placeable(later));
}

TEST_F(OriginDepend, OfAlternativesOneIsEnough) {
  const auto first = submit();
  const auto second = submit();
  auto dependent = request;
  dependent.dependencies = {{.kind = DependencyKind::after_ok, .job = first, .alternative = true},
                            {.kind = DependencyKind::after_ok, .job = second, .alternative = true}};
  const auto third = submit({.request = dependent});
  end(first, FinalState::failed);
  EXPECT_EQ(origin.waiting_reason(third), ReasonCode::dependency);
  end(second);
  EXPECT_TRUE(origin.is_placeable(third));
}

TEST_F(OriginDepend, EachTaskOfAnArrayMayWaitForTheSameTaskOfAnother) {
  const auto first = submit_array(2);
  auto dependent = request;
  dependent.dependencies = {{.kind = DependencyKind::after_ok, .job = first, .same_task = true}};
  const auto second = submit({.request = dependent, .array = {.tasks = {1, 2}}});
  EXPECT_FALSE(origin.is_placeable(task(second, 2)));
  (void)origin.take_changed();
  end(task(first, 2));
  EXPECT_TRUE(is_reported_changed(task(second, 2)));
  EXPECT_TRUE(origin.is_placeable(task(second, 2)));
  EXPECT_FALSE(origin.is_placeable(task(second, 1)));
  end(task(first, 1), FinalState::failed);
  EXPECT_EQ(origin.waiting_reason(task(second, 1)), ReasonCode::dependency_never_satisfied);
}

TEST_F(OriginDepend, AJobWaitsForItsBeginTimeAlsoThroughARestart) {
  auto later = request;
  later.begin_after = minutes(30);
  const auto job = submit({.request = later});
  const auto array = submit({.request = later, .array = {.tasks = {1, 2}}});
  EXPECT_EQ(origin.waiting_reason(job), ReasonCode::begin_time);
  pass(minutes(20));
  restart();
  pass(minutes(9));
  EXPECT_FALSE(origin.is_placeable(job));
  EXPECT_EQ(split_count(array), 0u);
  pass(minutes(2));
  EXPECT_TRUE(origin.is_placeable(job));
  EXPECT_EQ(split_count(array), 2u);
}

TEST_F(OriginDepend, AnUnknownJobCantBeDependedOn) {
  auto dependent = request;
  dependent.dependencies = {{.kind = DependencyKind::after_ok, .job = job_of(99)}};
  out = {};
  EXPECT_FALSE(origin.submit(now, Submission{.request = dependent}, out).ok());
  EXPECT_TRUE(does_nothing(out));
}

TEST_F(OriginDepend, TheJobThatSomebodyWaitsForStaysInHistory) {
  const auto first = submit();
  const auto second = submit_after(DependencyKind::after_ok, first);
  end(first, FinalState::failed);
  pass(minutes(60));
  EXPECT_NE(origin.find(first), nullptr);
  EXPECT_EQ(origin.waiting_reason(second), ReasonCode::dependency_never_satisfied)
      << "and does not come true by forgetting";
  cancel(second);
  pass(minutes(60));
  EXPECT_TRUE(origin.jobs().empty());
}

TEST_F(OriginDepend, DependenciesHoldAfterARestart) {
  const auto first = submit();
  const auto second = submit_after(DependencyKind::after_ok, first);
  restart();
  EXPECT_FALSE(origin.is_placeable(second));
  end(first);
  EXPECT_TRUE(origin.is_placeable(second));
}

// --- singleton ------------------------------------------------------------------------------------------------------

TEST_F(OriginDepend, ASingletonWaitsForAllEarlierJobsOfItsNameAndUser) {
  const auto plain = submit();
  const auto first = submit_singleton();
  const auto second = submit_singleton();
  const auto other = submit_singleton("other");
  EXPECT_FALSE(origin.is_placeable(first));
  EXPECT_TRUE(origin.is_placeable(other));
  (void)origin.take_changed();
  end(plain);
  EXPECT_TRUE(is_reported_changed(first));
  EXPECT_TRUE(origin.is_placeable(first));
  EXPECT_FALSE(origin.is_placeable(second));
  cancel(first);
  EXPECT_TRUE(is_reported_changed(second));
  EXPECT_TRUE(origin.is_placeable(second));
}

TEST_F(OriginDepend, SingletonsHoldAfterARestart) {
  const auto plain = submit();
  const auto single = submit_singleton();
  restart();
  EXPECT_FALSE(origin.is_placeable(single));
  end(plain);
  EXPECT_TRUE(origin.is_placeable(single));
}

TEST_F(OriginDepend, ASingletonWaitsForTheTasksOfAnEarlierArray) {
  const auto array = submit_array(2);
  const auto single = submit_singleton();
  EXPECT_FALSE(origin.is_placeable(single));
  end(task(array, 1));
  EXPECT_FALSE(origin.is_placeable(single));
  end(task(array, 2));
  EXPECT_TRUE(origin.is_placeable(single));
}

TEST_F(OriginDepend, AnArrayCanBeASingleton) {
  const auto plain = submit();
  auto single = request;
  single.dependencies = {{.kind = DependencyKind::singleton, .job = {}}};
  const auto array = submit({.request = single, .array = {.tasks = {1, 2}}});
  EXPECT_EQ(split_count(array), 0u);
  end(plain);
  pass(Duration(0));
  EXPECT_EQ(split_count(array), 2u);
  EXPECT_TRUE(origin.is_placeable(task(array, 1)));
  EXPECT_TRUE(origin.is_placeable(task(array, 2))) << "tasks of one array do not wait for each other";
}

TEST_F(OriginDepend, AHundredThousandSingletonsAreNoBurden) {
  for (int i = 0; i < 100'000; ++i) submit_singleton();
  for (std::uint64_t i = 1; i <= 2'000; ++i) {
    ASSERT_TRUE(origin.is_placeable(job_of(i)));
    ASSERT_FALSE(origin.is_placeable(job_of(i + 1)));
    (void)origin.take_changed();
    cancel(job_of(i));
    ASSERT_LE(origin.take_changed().size(), 2u) << "only whose turn it is";
  }
}

// --- dependencies of arrays and on arrays ----------------------------------------------------------------------------

TEST_F(OriginDepend, ALaptopsTaskThatFollowsByAftercorrGetsTheFilesOfItsOwnForerunnerOnly) {
  request.home.edit().is_remote = true;
  const auto first = submit_array(3);
  for (const auto index : {1, 2, 3}) end(task(first, index));
  request.dependencies = {{.kind = DependencyKind::after_ok, .job = first, .same_task = true}};
  const auto second = submit_array(3);
  did([&] { origin.read_folder(task(second, 2), out); });
  const auto& earlier = std::get<ReadFolder>(out.staging.at(0)).earlier;
  ASSERT_EQ(earlier.size(), 1U);
  EXPECT_EQ(earlier[0].first, task(first, 2));
}

TEST_F(OriginDepend, AfterAnArrayMeansAfterAllItsTasks) {
  const auto array = submit_array(3, 2);
  const auto after = submit_after(DependencyKind::after_ok, array);
  end(task(array, 1));
  end(task(array, 2));
  pass(Duration(0));
  EXPECT_EQ(origin.waiting_reason(after), ReasonCode::dependency);
  (void)origin.take_changed();
  end(task(array, 3));
  EXPECT_TRUE(is_reported_changed(after));
  EXPECT_TRUE(origin.is_placeable(after));
}

TEST_F(OriginDepend, AJobMayWaitForATaskThatStillWaitsInItsArray) {
  const auto array = submit_array(3, 1);
  const auto after = submit_after(DependencyKind::after_ok, task(array, 2));
  end(task(array, 1), FinalState::failed);
  EXPECT_EQ(origin.waiting_reason(after), ReasonCode::dependency);
  restart();
  pass(Duration(0));
  EXPECT_EQ(origin.waiting_reason(after), ReasonCode::dependency);
  (void)origin.take_changed();
  end(task(array, 2));
  EXPECT_TRUE(is_reported_changed(after));
  EXPECT_TRUE(origin.is_placeable(after));
}

TEST_F(OriginDepend, ATaskThatIsCancelledWithItsArrayNeverCountsAsCompleted) {
  const auto array = submit_array(3, 0, true);
  const auto after_ok = submit_after(DependencyKind::after_ok, task(array, 2));
  const auto after_not_ok = submit_after(DependencyKind::after_not_ok, task(array, 2));
  EXPECT_FALSE(origin.is_placeable(after_not_ok));
  (void)origin.take_changed();
  cancel(array);
  EXPECT_TRUE(is_reported_changed(after_not_ok));
  EXPECT_TRUE(origin.is_placeable(after_not_ok));
  end(after_not_ok);
  pass(minutes(60));
  EXPECT_EQ(origin.waiting_reason(after_ok), ReasonCode::dependency_never_satisfied);
  cancel(after_ok);
  pass(minutes(60));
  EXPECT_TRUE(origin.jobs().empty());
}

TEST_F(OriginDepend, AJobThatIsRunAgainStillWaitsForATaskInItsArray) {
  const auto array = submit_array(3, 0, true);
  const auto after = submit_after(DependencyKind::after_ok, task(array, 2));
  cancel(after);
  const auto again = submit(origin.submission_again(after, {}, ""));
  EXPECT_EQ(origin.waiting_reason(again), ReasonCode::dependency);
}

TEST_F(OriginDepend, AfterAnArrayOneOfWhoseTasksFailedIsNotOk) {
  const auto array = submit_array(2);
  const auto after = submit_after(DependencyKind::after_ok, array);
  end(task(array, 1), FinalState::failed);
  end(task(array, 2));
  EXPECT_EQ(origin.waiting_reason(after), ReasonCode::dependency_never_satisfied);
}

TEST_F(OriginDepend, AnArrayThatWaitsIsSplitWhenItsDependencyIsMet) {
  const auto first = submit();
  auto dependent = request;
  dependent.dependencies = {{.kind = DependencyKind::after_ok, .job = first}};
  const auto array = submit({.request = dependent, .array = {.tasks = {1, 2}}});
  pass(Duration(0));
  EXPECT_EQ(split_count(array), 0u);
  end(first);
  pass(Duration(0));
  EXPECT_EQ(split_count(array), 2u);
}

}  // namespace
}  // namespace hansa::test
