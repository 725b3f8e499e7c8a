// The tasks of an array wake the jobs that wait for it: whenever that matters, and not for each task.
#include <random>

#include "tests/unit/protocol/handoff/origin_array_kit.hpp"

namespace hansa::test {
namespace {

struct OriginWake : testing::Test, OriginArrayKit {
  JobId submit_after(const Dependency& dependency, std::int32_t tasks = 0) {
    request.dependencies = {dependency};
    const auto id = submit_array(tasks);
    request.dependencies = {};
    return id;
  }
  // Runs the array's tasks one by one, and returns how often other jobs were reported as changed.
  std::size_t wakes_by(const JobId& array, std::int32_t tasks) {
    std::size_t wakes = 0;
    (void)origin.take_changed();
    for (std::int32_t index = 1; index <= tasks; ++index) {
      end(task(array, index));
      pass(Duration(0));
      for (const auto& id : origin.take_changed()) wakes += id.number != array.number ? 1 : 0;
    }
    return wakes;
  }
};

TEST_F(OriginWake, AJobThatWaitsForAWholeArrayIsNotWokenByEachTask) {
  for (const std::uint32_t parallel_max : {0, 1}) {
    const auto array = submit_array(100, parallel_max);
    const auto after_end = submit_after({.job = array});
    const auto after_start = submit_after({.kind = DependencyKind::after_any, .job = array, .from_start = true});
    EXPECT_LE(wakes_by(array, 100), 4U) << "each when the last task is split off, and when it ends";
    EXPECT_TRUE(origin.is_placeable(after_end));
    EXPECT_TRUE(origin.is_placeable(after_start));
  }
}

TEST_F(OriginWake, WithAftercorrATaskWakesOnlyTheTaskOfItsNumber) {
  const auto array = submit_array(100);
  const auto later = submit_after({.job = array, .same_task = true}, 100);
  EXPECT_EQ(wakes_by(array, 100), 100U);
  for (std::int32_t index = 1; index <= 100; ++index) EXPECT_TRUE(origin.is_placeable(task(later, index)));
}

// Arrays that depend on each other in every way, and whose tasks start, end, fail and deliver results in any order.
struct OriginWakeAtRandom : OriginWake, testing::WithParamInterface<int> {
  std::mt19937 random{static_cast<unsigned>(GetParam())};
  std::map<JobId, ReasonId> reasons;  // of the pending jobs, when they were last reported as changed

  bool one_in(unsigned count) { return random() % count == 0; }
  JobId any_job() { return std::next(origin.jobs().begin(), static_cast<int>(random() % origin.jobs().size()))->first; }

  void submit_any() {
    request.dependencies = {{.job = one_in(4) ? any_job() : array_of(any_job())}};
    auto& dependency = request.dependencies.front();
    dependency.same_task = one_in(3);
    if (!dependency.same_task && one_in(2))
      dependency.kind = one_in(4) ? DependencyKind::after_not_ok : DependencyKind::after_any;
    dependency.from_start = dependency.kind == DependencyKind::after_any && one_in(2);
    request.datasets.edit().outputs.resize(random() % 2);  // then it is done only when its results are home
    submit_array(static_cast<std::int32_t>(random() % 7), random() % 3);
  }

  void advance(const JobId& id) {
    if (origin.is_placeable(id)) {
      award(id);
      hear(taihu, Accepted{.run = run(id), .number = number(1)});
    } else if (const auto* delegated = state<Delegated>(id); delegated != nullptr && !delegated->started) {
      hear(taihu, Progress{.run = run(id), .phase = RunPhase::running});
    } else if (delegated != nullptr) {
      Outcome outcome{.state = one_in(8) ? FinalState::failed : FinalState::completed};
      outcome.outputs.bytes[0] = random() % 2;
      hear(taihu, Finished{.run = run(id), .outcome = outcome});
    } else if (state<Ended>(id) != nullptr) {
      did([&] { origin.step(now, OutputsHome{.run = run(id), .conflicts = one_in(10) ? 1U : 0U}, out); });
    } else if (one_in(30)) {
      cancel(id);
    }
  }

  void expect_changes_reported() {
    origin.check_all(now);
    for (const auto& id : origin.take_changed()) reasons.insert_or_assign(id, origin.waiting_reason(id));
    for (const auto& [id, job] : origin.jobs()) {
      if (!is_pending(job.record)) continue;
      EXPECT_EQ(reasons.at(id), origin.waiting_reason(id)) << format_job(wujiang, id);
    }
  }
};

TEST_P(OriginWakeAtRandom, EachJobWhoseDependencyChangesIsWokenAndTheTotalsEqualARecount) {
  options.array_window = 4;
  restart();
  submit_array(6);
  for (int step = 0; step < 1'500 && !HasFailure(); ++step) {
    step % 100 == 0 ? submit_any() : advance(any_job());
    if (one_in(200)) restart();
    pass(Duration(0));
    expect_changes_reported();
  }
  EXPECT_GT(origin.jobs().size(), origin.active_count());
}

INSTANTIATE_TEST_SUITE_P(Seeds, OriginWakeAtRandom, testing::Range(0, 20));

}  // namespace
}  // namespace hansa::test
