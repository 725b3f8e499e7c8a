// What each vendor's runtime is told of a job's devices, and which devices of a machine a pool has.
#include "src/backends/shared/environment/accelerators.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/inotify.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <set>

#include "src/backends/process/machine_devices.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hansa {
namespace {

using ::testing::HasSubstr;

struct VendorCase {
  std::string name;
  std::string model;  // as an operator may write it
  EnvironmentMap with;
  EnvironmentMap without;
};

const std::vector<VendorCase>& vendor_cases() {
  static const std::vector<VendorCase> cases{
      {"Nvidia",
       "nvidia-a100",
       {{"CUDA_VISIBLE_DEVICES", "2,5"}, {"CUDA_DEVICE_ORDER", "PCI_BUS_ID"}},
       {{"CUDA_VISIBLE_DEVICES", ""}, {"NVIDIA_VISIBLE_DEVICES", "void"}}},
      {"Amd", "AMD-MI300X", {{"ROCR_VISIBLE_DEVICES", "2,5"}}, {{"ROCR_VISIBLE_DEVICES", ""}}},
      {"Hygon", "hygon-k100", {{"HIP_VISIBLE_DEVICES", "2,5"}}, {{"HIP_VISIBLE_DEVICES", ""}}},
      {"IntelGaudi", "intel-gaudi2", {{"HABANA_VISIBLE_MODULES", "2,5"}}, {}},
      {"Intel",
       "intel-max1550",
       {{"ZE_AFFINITY_MASK", "2,5"}},
       {{"ZE_AFFINITY_MASK", "-1"}, {"ONEAPI_DEVICE_SELECTOR", "!*:gpu"}}},
      {"HuaweiAscend",
       "huawei-ascend910b",
       {{"ASCEND_VISIBLE_DEVICES", "2,5"}, {"ASCEND_RT_VISIBLE_DEVICES", "2,5"}},
       {{"ASCEND_RT_VISIBLE_DEVICES", "-1"}}},
      {"Cambricon", "cambricon-mlu590", {{"MLU_VISIBLE_DEVICES", "2,5"}}, {{"MLU_VISIBLE_DEVICES", ""}}},
      {"MooreThreads", "mthreads-s4000", {{"MUSA_VISIBLE_DEVICES", "2,5"}}, {{"MUSA_VISIBLE_DEVICES", ""}}},
      {"Kunlunxin", "kunlunxin-p800", {{"XPU_VISIBLE_DEVICES", "2,5"}}, {{"XPU_VISIBLE_DEVICES", ""}}},
      {"Enflame", "enflame-s60", {{"TOPS_VISIBLE_DEVICES", "2,5"}}, {{"TOPS_VISIBLE_DEVICES", ""}}},
      {"Biren", "biren-br106", {{"SUPA_VISIBLE_DEVICES", "2,5"}}, {{"SUPA_VISIBLE_DEVICES", ""}}},
      {"Iluvatar", "iluvatar-bi150", {{"CUDA_VISIBLE_DEVICES", "2,5"}}, {{"CUDA_VISIBLE_DEVICES", ""}}},
      {"MetaX", "metax-c550", {{"CUDA_VISIBLE_DEVICES", "2,5"}}, {{"CUDA_VISIBLE_DEVICES", ""}}}};
  return cases;
}

// As a submitter may have it who chose devices on another machine.
EnvironmentMap chosen_elsewhere() {
  EnvironmentMap environment{{"GREETING", "hi"}};
  for (const auto& vendor : accelerator_vendors()) {
    for (const auto& variable : vendor.variables) {
      if (!variable.name.empty()) environment[std::string(variable.name)] = "7";
    }
  }
  return environment;
}

class Vendor : public ::testing::TestWithParam<VendorCase> {};

TEST_P(Vendor, ReadsTheDevicesOfAJobAndNothingElse) {
  auto environment = chosen_elsewhere();
  show_accelerators(GetParam().model, {2, 5}, environment);
  auto expected = GetParam().with;
  expected["GREETING"] = "hi";
  EXPECT_EQ(environment, expected);
}

TEST_P(Vendor, ReadsThatAJobHasNone) {
  auto environment = chosen_elsewhere();
  hide_accelerators(environment);
  for (const auto& [name, value] : GetParam().without) {
    ASSERT_TRUE(environment.contains(name)) << name;
    EXPECT_EQ(environment.at(name), value) << name;
  }
  for (const auto& [name, value] : environment) EXPECT_NE(value, "7") << name;
}

INSTANTIATE_TEST_SUITE_P(Accelerators, Vendor, ::testing::ValuesIn(vendor_cases()),
                         [](const auto& each) { return each.param.name; });

TEST(Accelerators, EveryVendorOfTheTableHasATest) {
  std::set<std::string_view> tested;
  for (const auto& each : vendor_cases()) tested.insert(vendor_of(each.model).name);
  EXPECT_EQ(tested.size(), accelerator_vendors().size());
}

TEST(Accelerators, AreReadBackFromTheEnvironmentOfARun) {
  using Names = std::vector<std::string>;
  EXPECT_EQ(devices_shown({"CUDA_VISIBLE_DEVICES=2,5", "X=1"}),
            (Names{"CUDA_VISIBLE_DEVICES=2", "CUDA_VISIBLE_DEVICES=5"}));
  EXPECT_EQ(devices_shown({"CUDA_VISIBLE_DEVICES=", "ZE_AFFINITY_MASK=-1"}), Names{});
}

TEST(Accelerators, AreFoundAmongTheNodesOfTheMachine) {
  const test::TemporaryFolder nodes;
  const auto& folder = nodes.path();
  for (const auto* name : {"nvidia0", "nvidia12", "nvidiactl", "davinci3", "davinci_manager", "kfd", "null", "xpuctrl"})
    std::ofstream(folder + "/" + name) << "node";
  std::filesystem::create_directory(folder + "/dri");
  EXPECT_THAT(accelerator_nodes(folder),
              ::testing::UnorderedElementsAre(folder + "/nvidia0", folder + "/nvidia12", folder + "/davinci3",
                                              folder + "/kfd", folder + "/dri"));
  std::filesystem::remove_all(folder);
  EXPECT_TRUE(accelerator_nodes(folder).empty());
}

// Every job's start pays for this, and a large machine has a thousand entries in /dev.
TEST(Accelerators, OfAllVendorsAreFoundByReadingTheFolderOnce) {
  const test::TemporaryFolder nodes;
  const int watch = ::inotify_init1(IN_NONBLOCK);
  ASSERT_GE(::inotify_add_watch(watch, nodes.path().c_str(), IN_OPEN | IN_CLOSE), 0);
  accelerator_nodes(nodes.path());
  std::string events(4096, '\0');
  EXPECT_EQ(::read(watch, events.data(), events.size()), static_cast<ssize_t>(2 * sizeof(inotify_event)));
  ::close(watch);
}

Pool pool(std::string name, std::string model, std::uint32_t nodes, std::uint32_t accelerators) {
  return {.name = std::move(name),
          .model = std::move(model),
          .nodes = nodes,
          .per_node = {.accelerators = accelerators, .cores = 8}};
}

std::vector<std::uint32_t> numbers_of(const MachineDevices& devices, const std::string& pool, std::uint32_t node,
                                      std::vector<std::uint32_t> accelerators) {
  const Allocation allocation{.pool = pool, .nodes = {{.node = node, .accelerators = std::move(accelerators)}}};
  return devices.on_machine(allocation).nodes.front().accelerators;
}

using Numbers = std::vector<std::uint32_t>;

TEST(MachineDevices, NoTwoAcceleratorsOfAVendorAreOneDevice) {
  const auto devices =
      MachineDevices::assign({pool("big", "nvidia-a100", 2, 2), pool("cpu", "", 1, 0), pool("small", "nvidia-t4", 1, 2),
                              pool("npu", "huawei-ascend910b", 1, 2)},
                             {});
  ASSERT_TRUE(devices.ok()) << devices.error().text;
  EXPECT_EQ(numbers_of(*devices, "big", 0, {0, 1}), (Numbers{0, 1}));
  EXPECT_EQ(numbers_of(*devices, "big", 1, {0, 1}), (Numbers{2, 3}));
  EXPECT_EQ(numbers_of(*devices, "small", 0, {0, 1}), (Numbers{4, 5}));
  EXPECT_EQ(numbers_of(*devices, "npu", 0, {1}), Numbers{1}) << "each vendor numbers its own devices";
}

TEST(MachineDevices, APoolMayNameItsOwnAndTheOthersHaveTheRest) {
  const std::vector<Pool> pools{pool("big", "nvidia-a100", 1, 2), pool("small", "nvidia-t4", 1, 3)};
  const auto devices = MachineDevices::assign(pools, {"small=0-1,3"});
  ASSERT_TRUE(devices.ok()) << devices.error().text;
  EXPECT_EQ(numbers_of(*devices, "small", 0, {0, 1, 2}), (Numbers{0, 1, 3}));
  EXPECT_EQ(numbers_of(*devices, "big", 0, {0, 1}), (Numbers{2, 4}));
}

TEST(MachineDevices, AMistakeIsNamed) {
  const std::vector<Pool> pools{pool("big", "nvidia-a100", 1, 2), pool("small", "nvidia-t4", 1, 2),
                                pool("cpu", "", 1, 0)};
  const auto refused = [&](std::vector<std::string> named, const std::string& why) {
    const auto status = MachineDevices::check(pools, named);
    ASSERT_FALSE(status.ok()) << why;
    EXPECT_THAT(status.error().text, HasSubstr(why));
    EXPECT_FALSE(MachineDevices::assign(pools, named).ok());
  };
  refused({"big=0-1", "small=1-2"}, "device 1 is in the pools big and small; put each device into one pool");
  refused({"big=0-2"}, "pool big has 2 accelerators, but '0-2' names 3 devices");
  refused({"big=x"}, "'big=x' names no devices; write their numbers as in big=0-3,6");
  refused({"cpu=0"}, "'cpu=0' names no pool with accelerators; this site has big, small");
  EXPECT_TRUE(MachineDevices::check(pools, {"big=2-3", "small=0-1"}).ok());
}

}  // namespace
}  // namespace hansa
