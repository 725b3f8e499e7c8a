#include "src/node/run/run_signs.hpp"

#include <gtest/gtest.h>

#include "src/node/run/run_files.hpp"
#include "tests/contract/backend/backend_site.hpp"

namespace hansa {
namespace {

class RunSigns : public ::testing::Test {
 protected:
  test::TemporaryFolder folder;
  Fd control = open_folder(folder.path());
};

TEST_F(RunSigns, AMachineReadsALeaseOfItsOwnBootAsItWasWritten) {
  ASSERT_TRUE(write_lease(control.get(), {.until_us = 123'456, .boot = "ours", .skew_us = 5}));
  EXPECT_EQ(read_lease(control.get(), "ours"), 123'456);
}

TEST_F(RunSigns, AnotherMachineReadsALeaseByTheWallClockAndEndsItEarlierByTheSkew) {
  const auto until = boottime_us() + 60'000'000;
  ASSERT_TRUE(write_lease(control.get(), {.until_us = until, .boot = "ours", .skew_us = 10'000'000}));
  const auto read = read_lease(control.get(), "another");
  ASSERT_TRUE(read);
  EXPECT_NEAR(static_cast<double>(*read), static_cast<double>(until - 10'000'000), 50'000);
}

TEST_F(RunSigns, WithoutALeaseNothingIsRead) {
  EXPECT_FALSE(read_lease(control.get(), "ours"));
}

TEST_F(RunSigns, AStopCarriesItsReason) {
  EXPECT_FALSE(read_stop(control.get()));
  ASSERT_TRUE(write_stop(control.get(), StopRequest::lease_out));
  EXPECT_EQ(read_stop(control.get()), StopRequest::lease_out);
}

TEST_F(RunSigns, EachSignalIsReadOnceAndInItsTurn) {
  const RunSignal first{.number = 10, .target = SignalTarget::script, .step = {}};
  const RunSignal second{.number = 9, .target = SignalTarget::steps, .step = 0};
  std::int64_t bytes_read = 0;
  EXPECT_TRUE(read_signals(control.get(), bytes_read).empty());
  ASSERT_TRUE(add_signal(control.get(), first));
  EXPECT_EQ(read_signals(control.get(), bytes_read), std::vector{first});
  ASSERT_TRUE(add_signal(control.get(), second) && add_signal(control.get(), first));
  EXPECT_EQ(read_signals(control.get(), bytes_read), (std::vector{second, first}));
}

TEST_F(RunSigns, APulseIsReadAsItWasShown) {
  const Pulse pulse{.count = 7, .started_ms = 1000, .batch_job = 42, .where = "cpu[n1]"};
  ASSERT_TRUE(write_pulse(control.get(), pulse));
  EXPECT_EQ(read_pulse(control.get()), pulse);
}

}  // namespace
}  // namespace hansa
