#include "src/base/os/step_log.hpp"

#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <random>

#include "hansa/types/utf8.hpp"

namespace hansa {
namespace {

RunStep ended_step(std::uint32_t number) {
  return {.number = number,
          .name = "训练 a",
          .nodes = "n[1-2]",
          .tasks = 2,
          .cores = 4,
          .started = WallTime{1'000},
          .end = StepEnd{.at = WallTime{2'000}, .code = 137, .signal = 9, .cpu = Duration(5), .memory_peak_kib = 7}};
}

class StepLog : public testing::Test {
 protected:
  void TearDown() override { ::unlink(log_.c_str()); }
  const std::string log_ = testing::TempDir() + "steps-" + std::to_string(::getpid());
};

TEST_F(StepLog, KeepsTheLastLineOfEachOfTheLatestSteps) {
  for (std::uint32_t number = 0; number < logged_steps_max + 3; ++number) {
    log_step(log_, {.number = number});
    log_step(log_, ended_step(number));
  }
  const auto steps = read_step_log(log_);
  ASSERT_EQ(steps.size(), logged_steps_max);
  EXPECT_EQ(steps.front(), ended_step(3));
}

TEST_F(StepLog, APipeInItsPlaceIsAnEmptyLog) {
  ASSERT_EQ(::mkfifo(log_.c_str(), 0600), 0);
  EXPECT_TRUE(read_step_log(log_).empty());
}

TEST_F(StepLog, ANameStaysWithinItsField) {
  const auto steps = steps_in_text(steps_as_text({{.name = "a\tb\nc"}}));
  EXPECT_EQ(steps, (RunSteps{{.name = "a b c"}}));
}

TEST_F(StepLog, DamagedTextGivesStepsThatCanBeWrittenAndReadAgain) {
  std::mt19937 random(1);
  for (int round = 0; round < 2'000; ++round) {
    auto text = steps_as_text({ended_step(0), ended_step(1)});
    for (int hits = 0; hits < 3; ++hits) text[random() % text.size()] = static_cast<char>(random());
    const auto steps = steps_in_text(text);
    for (const auto& step : steps) EXPECT_TRUE(is_utf8(step.name) && is_utf8(step.nodes));
    EXPECT_EQ(steps_in_text(steps_as_text(steps)), steps);
  }
}

}  // namespace
}  // namespace hansa
