#include "src/site/staging/operations.hpp"

#include "tests/unit/site/staging/one_part.hpp"

namespace hansa::staging {
namespace {

struct AnOperation : OnePart {
  int released = 0;
  Operations<Operation> operations{workers, Duration{0}, [this](const RunKey&) { ++released; }};
};

TEST_F(AnOperation, IsBegunOnceForARunUntilItEnds) {
  const auto op = operations.begin(run);
  EXPECT_EQ(operations.begin(run), nullptr);
  operations.end(op);
  EXPECT_NE(operations.begin(run), nullptr);
  EXPECT_EQ(released, 0);
}

TEST_F(AnOperation, ThatIsDroppedWhileAWorkerHasItKeepsItsFilesUntilThatIsDoneAndGoesNoFurther) {
  const auto done = operations.hand_over(operations.begin(run), [](int) { ADD_FAILURE() << "it went on"; });
  operations.drop(run);
  EXPECT_EQ(released, 0);
  done(1);
  ASSERT_TRUE(run_until([&] { return operations.empty(); }));
  EXPECT_EQ(released, 1);
}

TEST_F(AnOperation, ThatWasDroppedIsNotTriedAgainThoughItsRunHasANewOne) {
  operations.retry(operations.begin(run), [] { ADD_FAILURE() << "it was tried again"; });
  operations.drop(run);
  bool is_tried = false;
  operations.retry(operations.begin(run), [&] { is_tried = true; });
  workers.run_due(boot_now());
  EXPECT_TRUE(is_tried);
}

TEST_F(AnOperation, IsFoundByItsJob) {
  const RunKey second{run.job, {2}};
  for (const auto& each : {run, second, RunKey{{.store = run.job.store, .number = 43}, {1}}}) operations.begin(each);
  EXPECT_EQ(operations.runs_of(run.job), (std::vector{run, second}));
}

}  // namespace
}  // namespace hansa::staging
