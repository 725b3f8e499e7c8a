// The devices of the machine are shared among its pools, and no two jobs have the same one.
#include "src/backends/shared/mount_settings.hpp"
#include "src/node/shim/root/private_view.hpp"
#include "tests/contract/backend/process_site_test.hpp"

namespace hansa {
namespace {

class ProcessDevicesTest : public ProcessBackendTest {
 protected:
  void begin_with(std::vector<Pool> pools) {
    site->down();
    site->settings.pools = std::move(pools);
    site->up();
  }
  static Pool pool(const std::string& name, const std::string& model) {
    return {.name = name, .model = model, .nodes = 2, .per_node = {.accelerators = 1, .cores = 8}};
  }
  static StartOptions on(const std::string& pool, std::uint32_t node, const std::string& script) {
    return {
        .script = script,
        .allocation = {
            .pool = pool, .per_node = {.accelerators = 1, .cores = 1}, .nodes = {{.node = node, .accelerators = {0}}}}};
  }
};

TEST_F(ProcessDevicesTest, EachAcceleratorOfEachPoolIsAnotherDevice) {
  begin_with({pool("big", "nvidia-a100"), pool("small", "nvidia-t4")});
  std::string shown;
  std::uint64_t number = 10;
  for (const auto* name : {"big", "small"}) {
    for (const std::uint32_t node : {0u, 1u}) {
      const auto each = run_number(++number);
      perform(start_of(each, on(name, node, "echo $CUDA_VISIBLE_DEVICES/$SLURM_JOB_GPUS")));
      ASSERT_TRUE(site->await<RunEnded>(each));
      shown += site->output_of(each);
    }
  }
  EXPECT_EQ(shown, "0/0\n1/1\n2/2\n3/3\n");
}

TEST_F(ProcessDevicesTest, ADeviceIsNotGivenAwayWhileARunOfAnEarlierDaemonHasIt) {
  const test::TemporaryFolder outside{test::passable};
  site->settings.own.of<MountSettings>().guest_folders = {outside.path()};
  begin_with({pool("big", "nvidia-a100"), pool("small", "nvidia-t4")});
  const auto gate = outside.path() + "/gate";
  perform(start_of(run, on("big", 0, "echo $CUDA_VISIBLE_DEVICES; until [ -e " + gate + " ]; do sleep 0.01; done")));
  ASSERT_TRUE(site->await<RunStarted>(run));
  begin_with({pool("small", "nvidia-t4"), pool("big", "nvidia-a100")});  // whose first device is 0 now
  ASSERT_EQ(look()->state, FoundState::running);
  const auto second = run_number(8);
  perform(start_of(second, on("small", 0, "echo $CUDA_VISIBLE_DEVICES")));
  const auto third = run_number(9);
  perform(start_of(third, on("small", 1, "echo $CUDA_VISIBLE_DEVICES")));
  ASSERT_TRUE(site->await<RunEnded>(third));
  EXPECT_FALSE(site->log.find<RunStarted>(second)) << "device 0 is taken";
  std::ofstream(gate) << "open";
  ASSERT_TRUE(site->await<RunEnded>(second));
  EXPECT_EQ(site->output_of(run) + site->output_of(second) + site->output_of(third), "0\n0\n1\n");
}

TEST_F(ProcessDevicesTest, AJobWithoutAcceleratorsCannotOpenThem) {
  if (const auto why = PrivateView::why_not_here(); !why.empty()) GTEST_SKIP() << "not on this machine: " << why;
  const test::TemporaryFolder devices{test::passable};
  std::ofstream(devices.path() + "/nvidia0") << "a device";
  std::ofstream(devices.path() + "/null") << "another";
  site->settings.own.of<ProcessSettings>().device_folder = devices.path();
  site->settings.own.of<MountSettings>().guest_folders = {devices.path()};
  begin_with({pool("big", "nvidia-a100")});
  const auto script = "cat " + devices.path() + "/nvidia0 " + devices.path() + "/null";
  EXPECT_EQ(
      output_of({.script = script, .allocation = {.pool = "big", .per_node = {.cores = 1}, .nodes = {{.node = 0}}}}),
      "another");
  const auto other = run_number(8);
  perform(start_of(other, on("big", 0, script)));
  ASSERT_TRUE(site->await<RunEnded>(other));
  EXPECT_EQ(site->output_of(other), "a deviceanother");
}

}  // namespace
}  // namespace hansa
