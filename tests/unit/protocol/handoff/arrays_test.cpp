#include "protocol/handoff/jobs/arrays.hpp"

#include "tests/unit/protocol/handoff/job_table_kit.hpp"

namespace hansa::test {
namespace {

struct ArraysTest : JobTableKit {
  Arrays arrays;
  JobRecord& array = put_array(1, 100);
  std::set<JobId> blocked;

  // As Origin does when it splits off the next tasks.
  void split(int count) {
    auto& waiting = array.array.edit().tasks;
    for (int i = 0; i < count; ++i) {
      const auto id = job_of(1, waiting.front());
      waiting.erase(waiting.begin());
      arrays.count_in_window(jobs, put(id));
    }
  }
  JobRecord& task(std::int32_t number) { return jobs.get(job_of(1, number))->record; }
  std::size_t room() {
    return arrays.tasks_to_split(jobs, array, 8, [this](const JobId& id) { return blocked.contains(id); });
  }
};

TEST_F(ArraysTest, OnlyAnArrayThatListsTasksBecomesDueAndOnlyOnce) {
  arrays.wake(put(job_of(2)));
  EXPECT_FALSE(arrays.has_due());
  arrays.wake(array);
  EXPECT_THAT(arrays.take_due(), ElementsAre(array.id));
  EXPECT_FALSE(arrays.has_due());
}

TEST_F(ArraysTest, ACancelledArrayIsNoLongerDue) {
  arrays.wake(array);
  arrays.cancel(array.id);
  EXPECT_FALSE(arrays.has_due());
}

TEST_F(ArraysTest, AFullWindowIsRefilledWhenAQuarterOfItHasStartedOrIsHeld) {
  EXPECT_EQ(room(), 8U);
  split(8);
  arrays.count_in_window(jobs, start(task(1)));
  EXPECT_TRUE(arrays.has_due());
  EXPECT_EQ(room(), 0U);
  task(2).held = true;
  arrays.count_in_window(jobs, task(2));
  EXPECT_EQ(room(), 2U);
}

TEST_F(ArraysTest, NoMoreTasksAreActiveThanTheArrayAllows) {
  array.array.edit().parallel_max = 3;
  EXPECT_EQ(room(), 3U);
  split(3);
  task(1).request.edit().datasets.edit().outputs.emplace_back();
  auto& ended = std::get<Ended>(end(task(1)).state);
  ended.outputs_home = false;
  arrays.count_in_window(jobs, counted(task(1)));
  EXPECT_EQ(room(), 0U) << "its results are not home yet";
  ended.outputs_home = true;
  counted(task(1));
  EXPECT_EQ(room(), 1U);
}

TEST_F(ArraysTest, TasksThatCanNeverStartMakeRoomForOthers) {
  array.request.edit().dependencies = {{.job = job_of(9), .same_task = true}};
  split(8);
  blocked = {job_of(1, 1), job_of(1, 2), job_of(1, 3)};
  EXPECT_EQ(room(), 3U);
}

}  // namespace
}  // namespace hansa::test
