// Arrays at their origin: how their tasks are split off, held and cancelled.
#include "tests/unit/protocol/handoff/origin_array_kit.hpp"

namespace hansa::test {
namespace {

struct OriginArray : testing::Test, OriginArrayKit {
  // Until no further task is split off.
  void start_tasks(const JobId& array) {
    for (std::int32_t index = 1; origin.find(task(array, index)) != nullptr; ++index) {
      const auto id = task(array, index);
      award(id);
      hear(taihu, Accepted{.run = run(id), .number = number(1)});
      hear(taihu, Progress{.run = run(id), .phase = RunPhase::running});
      pass(Duration(0));
      ASSERT_LE(split_count(array) - origin.running_count(), options.array_window);
    }
  }
};

TEST_F(OriginArray, AWaitingArrayIsOneRecordWhoseTasksAreSplitOffStored) {
  const auto array = submit_array(3);
  EXPECT_EQ(split_count(array), 3u);
  for (std::int32_t index = 1; index <= 3; ++index) {
    EXPECT_TRUE(written(out, task(array, index)).has_value());
    EXPECT_TRUE(origin.is_placeable(task(array, index)));
  }
  EXPECT_FALSE(origin.is_placeable(array)) << "the array itself runs nowhere";
}

TEST_F(OriginArray, NoMoreTasksAtOnceThanTheLimit) {
  const auto array = submit_array(5, 2);
  EXPECT_EQ(split_count(array), 2u);
  pass(Duration(0));
  EXPECT_EQ(split_count(array), 2u);
  end(task(array, 1));
  pass(Duration(0));
  EXPECT_EQ(split_count(array), 3u);
  restart();
  pass(Duration(0));
  EXPECT_EQ(split_count(array), 3u) << "the limit holds after a restart";
  cancel(task(array, 2));
  pass(Duration(0));
  EXPECT_EQ(split_count(array), 4u);
}

TEST_F(OriginArray, TasksAreSplitOffNoFurtherAheadThanTheWindow) {
  const auto array = submit_array(1'000);
  EXPECT_EQ(split_count(array), options.array_window);
  EXPECT_EQ(record(array).array->tasks.size(), 1'000 - options.array_window);
}

TEST_F(OriginArray, TasksThatRunDoNotCountAgainstTheWindow) {
  start_tasks(submit_array(1'000));
  EXPECT_EQ(origin.running_count(), 1'000U);
}

TEST_F(OriginArray, AnArrayRunsExactlyAsManyTasksAsItAllowsAlsoAboveTheWindow) {
  const auto array = submit_array(1'000, 601);
  start_tasks(array);
  EXPECT_EQ(origin.running_count(), 601U);
  hear(taihu, Finished{.run = run(task(array, 1))});
  pass(Duration(0));
  EXPECT_EQ(split_count(array), 602U);
}

TEST_F(OriginArray, HeldTasksDoNotKeepTheRestOfTheirArrayOut) {
  const auto array = submit_array(300);
  for (std::int32_t index = 1; index <= 256; ++index)
    did([&] { EXPECT_TRUE(origin.hold(now, task(array, index), out).ok()); });
  pass(Duration(0));
  EXPECT_TRUE(origin.is_placeable(task(array, 300)));
}

TEST_F(OriginArray, AHeldArrayIsNotSplit) {
  const auto array = submit_array(3, 0, true);
  pass(Duration(0));
  EXPECT_EQ(split_count(array), 0u);
  did([&] { EXPECT_TRUE(origin.release(now, array, out).ok()); });
  EXPECT_EQ(split_count(array), 3u);
}

TEST_F(OriginArray, HoldOfAnArrayHoldsItsTasksThatHaveNotStarted) {
  const auto array = submit_array(3, 2);
  award(task(array, 1));
  hear(taihu, Accepted{.run = run(task(array, 1)), .number = number(1)});
  hear(taihu, Progress{.run = run(task(array, 1)), .phase = RunPhase::running});
  did([&] { EXPECT_TRUE(origin.hold(now, array, out).ok()); });
  EXPECT_FALSE(record(task(array, 1)).held);
  EXPECT_TRUE(record(task(array, 2)).held);
  EXPECT_TRUE(record(array).held);
  hear(taihu, Finished{.run = run(task(array, 1))});
  pass(Duration(0));
  EXPECT_EQ(split_count(array), 2u) << "and no more are split off";
  did([&] { EXPECT_TRUE(origin.release(now, array, out).ok()); });
  EXPECT_TRUE(origin.is_placeable(task(array, 2)));
  EXPECT_EQ(split_count(array), 3u);
}

TEST_F(OriginArray, HoldOfAnArrayThatIsWhollySplitHoldsItsTasks) {
  const auto array = submit_array(2);
  did([&] { EXPECT_TRUE(origin.hold(now, array, out).ok()); });
  EXPECT_FALSE(origin.is_placeable(task(array, 1)));
  did([&] { EXPECT_TRUE(origin.release(now, array, out).ok()); });
  EXPECT_TRUE(origin.is_placeable(task(array, 1)));
}

TEST_F(OriginArray, CancelOfAnArrayEndsItsTasksAndSplitsNoMore) {
  const auto array = submit_array(5, 2);
  cancel(array);
  pass(Duration(0));
  EXPECT_EQ(split_count(array), 2u);
  EXPECT_EQ(final_state(task(array, 1)), FinalState::cancelled);
  EXPECT_EQ(final_state(task(array, 2)), FinalState::cancelled);
  EXPECT_EQ(final_state(array), FinalState::cancelled);
  EXPECT_EQ(origin.cancel(now, array, out).error().kind, ErrorKind::refused) << "nothing is left to cancel";
}

TEST_F(OriginArray, AnArrayStaysInHistoryAsLongAsItsTasksAndDoesNotSpinMeanwhile) {
  const auto array = submit_array(2);
  pass(minutes(60));
  EXPECT_NE(origin.find(array), nullptr);
  end(task(array, 1));
  end(task(array, 2));
  pass(minutes(30));
  EXPECT_TRUE(origin.jobs().empty());
}

}  // namespace
}  // namespace hansa::test
