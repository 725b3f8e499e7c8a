// What `hansa init` finds, on machines that are folders with stand-ins for the vendors' tools.
#include "src/backends/process/machine_pools.hpp"

#include <gmock/gmock.h>

#include <fstream>
#include <random>

#include "src/backends/process/machine_devices.hpp"
#include "src/base/os/subprocess.hpp"
#include "src/node/accelerators/card_reader.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hansa {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

class MachinePools : public ::testing::Test {
 protected:
  void write(const std::string& path, const std::string& text = "") const {
    std::filesystem::create_directories((root / path).parent_path());
    std::ofstream(root / path) << text;
  }
  void install(const std::string& tool, const std::string& printed) const {
    write(tool + ".out", printed);
    write(tool, "#!/bin/sh\nexec cat \"$0.out\"\n");
    std::filesystem::permissions(root / tool, std::filesystem::perms::owner_all);
  }
  // Returns the folder of the driver's files.
  std::string add_amd(int number, const std::string& properties, const std::string& product = "") const {
    const auto minor = std::to_string(128 + number), folder = "sys/class/drm/renderD" + minor + "/device/";
    write("dev/dri/renderD" + minor);
    write("sys/class/kfd/kfd/topology/nodes/" + std::to_string(number) + "/properties",
          "vendor_id 4098\ndrm_render_minor " + minor + "\nlocation_id " + minor + "\n" + properties);
    write(folder + "product_name", product);
    return folder;
  }
  std::vector<Pool> pools() {
    return divide_machine(*parse_pool("name=cpu,nodes=1,cpus=66,memory_gb=402"), own, place);
  }
  std::vector<std::string> found() {
    std::vector<std::string> lines;
    for (const auto& pool : pools()) {
      if (pool.has_accelerators()) lines.push_back(std::to_string(pool.units()) + " " + pool.model);
    }
    return lines;
  }

  const test::TemporaryFolder root;
  const CardPlace place{root.path(), root.path()};
  ProcessSettings own;
};

TEST_F(MachinePools, AreNamedAndCountedByTheVendorsTools) {
  install("nvidia-smi",
          "GPU 0: NVIDIA A100-SXM4-80GB (UUID: GPU-1)\n  MIG 1g.10gb Device 0: (UUID: MIG-1)\n"
          "GPU 1: NVIDIA GeForce RTX 4090 (UUID: GPU-2)\nGPU 2: NVIDIA X9 Ultra (UUID: GPU-3)\n");
  install("rocm-smi", "GPU[0]\t\t: Card Series: \t\tAMD Instinct MI300X VF\nGPU[0]\t\t: Card Model: \t\t0x74a1\n");
  install("hy-smi", R"({"card0": {"Card Series": "K100_AI"}, "card1": {"Card Series": "K100_AI"}})");
  install("hl-smi", "HL-225\nHL-225\n");
  install("xpu-smi", "| 0  | Device Name: Intel(R) Data Center GPU Max 1550    |\n");
  install("npu-smi",
          "\tNPU ID  Chip ID  Chip Logic ID  Chip Name\n\t0  0  0  Ascend 910B3\n\t0  1  -  Mcu\n"
          "\t1  0  1  Ascend 910B3\n\t2  0  2  2  Ascend910\n");
  install("cnmon", "Card 0\n    Product Name    : MLU370-X8\n");
  install("mthreads-gmi", "GPU 0 : MTT S4000 (UUID : 1)\n");
  install("ixsmi", "GPU 0: Iluvatar BI-V100 (UUID: GPU-1)\n");
  install("mx-smi", "GPU#0    MXC500    0000:06:00.0    Available (UUID: GPU-1)\n");
  EXPECT_THAT(found(),
              ElementsAre("1 nvidia-a100", "1 nvidia-rtx4090", "1 nvidia-x9-ultra", "1 amd-mi300x", "2 hygon-k100ai",
                          "2 intel-gaudi-hl225", "1 intel-max1550", "2 huawei-ascend910b", "1 huawei-ascend910",
                          "1 cambricon-mlu370", "1 mthreads-s4000", "1 iluvatar-biv100", "1 metax-mxc500"));
  EXPECT_THAT(doubts_about_pools(pools(), own, place), ElementsAre());
}

TEST_F(MachinePools, AreCountedByTheDriversFilesWhereNoToolAnswers) {
  install("nvidia-smi", "Failed to initialize NVML: Driver/library version mismatch\n");
  for (const std::string node : {"nvidia0", "nvidiactl", "nvidia-uvm", "davinci4", "davinci5", "davinci_manager"})
    write("dev/" + node);
  write("proc/driver/nvidia/gpus/0000:01:00.0/information", "Model: \t\t Tesla T4\nIRQ: 1\n");
  write("sys/class/kfd/kfd/topology/nodes/0/properties", "simd_count 0\nvendor_id 0\n");
  write("sys/class/kfd/kfd/topology/nodes/1/properties", "simd_count 480\nvendor_id 7572\n");
  EXPECT_THAT(found(), ElementsAre("1 nvidia-t4", "1 hygon", "2 huawei-ascend"));
}

TEST_F(MachinePools, ShareTheMachineAndNameDevicesOfAlternatingModels) {
  EXPECT_EQ(pools().at(0).per_node.cores, 66u);
  install("nvidia-smi", "GPU 0: Tesla T4\nGPU 1: NVIDIA L40S\nGPU 2: Tesla T4\n");
  EXPECT_THAT(pools(),
              ElementsAre(*parse_pool("name=cpu,nodes=1,cpus=18,memory_gb=102"),
                          *parse_pool("name=t4,model=nvidia-t4,nodes=1,accelerators=2,cpus=32,memory_gb=200"),
                          *parse_pool("name=l40s,model=nvidia-l40s,nodes=1,accelerators=1,cpus=16,memory_gb=100")));
  EXPECT_THAT(own.devices, ElementsAre("l40s=1", "t4=0,2"));
}

TEST_F(MachinePools, LeaveOutTheGraphicsOfAnAmdProcessorAndKeepTheCardsNumber) {
  for (const auto* properties : {"gfx_target_version 100306", "gfx_target_version 110501", "cpu_cores_count 8"}) {
    add_amd(0, properties);
    EXPECT_THAT(found(), ElementsAre()) << properties;
  }
  write(add_amd(0, "gfx_target_version 130001") + "gpu_metrics", "\x08\x01\x03");
  add_amd(1, "gfx_target_version 110000");
  install("rocm-smi", "GPU[0] : Card Series: Radeon RX 7900 XTX\nGPU[1] : Card Series: AMD Radeon Graphics\n");
  EXPECT_THAT(found(), ElementsAre("1 amd-rx7900xtx"));
  EXPECT_THAT(own.devices, ElementsAre("rx7900xtx=1"));
}

TEST_F(MachinePools, KeepAnMi300aAndACardThatItsToolCannotName) {
  add_amd(0, "gfx_target_version 90402\ncpu_cores_count 24");
  add_amd(1, "gfx_target_version 120001");
  install("rocm-smi", "GPU[0] : Card Series: AMD Instinct MI300A\nGPU[1] : Card Series: AMD Radeon Graphics\n");
  EXPECT_THAT(found(), ElementsAre("1 amd-mi300a", "1 amd-radeon-graphics"));
}

TEST_F(MachinePools, LeaveOutBuiltInGraphicsByTheirNamesWhereTheDriverDoesNotTell) {
  install("rocm-smi", "GPU[0] : Card Series: AMD Radeon 780M\nGPU[1] : Card Series: Raphael\n");
  install("xpu-smi",
          "| 0 | Device Name: Intel(R) UHD Graphics 770 |\n| 1 | Device Name: Intel(R) Arc(TM) Graphics |\n"
          "| 2 | Device Name: Intel(R) Arc(TM) A770 Graphics |\n");
  EXPECT_THAT(found(), ElementsAre("1 intel-arc-tm-a770-graphics"));
}

TEST_F(MachinePools, GiveAnIntelCardItsNumberBehindGraphicsThatTheToolDoesNotList) {
  for (const auto& [node, bus] : {std::pair("renderD128", "0000:00:02.0"), std::pair("renderD129", "0000:03:00.0")}) {
    write(std::string("dev/dri/") + node);
    write(std::string("sys/class/drm/") + node + "/device/vendor", "0x8086");
    write(std::string("sys/class/drm/") + node + "/device/uevent", std::string("PCI_SLOT_NAME=") + bus);
  }
  install("xpu-smi", "| 0 | Device Name: Intel(R) Data Center GPU Flex 170 |\n");
  EXPECT_THAT(found(), ElementsAre("1 intel-flex170"));
  EXPECT_THAT(own.devices, ElementsAre("flex170=1"));
}

TEST_F(MachinePools, CountACardThatPrintsAnErrorForItsNameAmongItsNeighbours) {
  install("nvidia-smi", "GPU 0: [Unknown Error] (UUID: GPU-1)\nGPU 1: Tesla T4 (UUID: GPU-2)\n");
  EXPECT_THAT(found(), ElementsAre("2 nvidia-t4"));
}

TEST_F(MachinePools, HaveAFaultyAmdCardIfItIsAwakeAndTellsNeitherLoadNorErrors) {
  const auto folder = add_amd(0, "gfx_target_version 90402");
  write(folder + "gpu_busy_percent");
  write(folder + "ras/umc_err_count", "Query currently inaccessible\n");
  for (const auto& [power, fault] : {std::pair("active", CardFault::lost), std::pair("suspended", CardFault::none),
                                     std::pair("error", CardFault::lost)}) {
    write(folder + "power/runtime_status", power);
    auto cards = find_cards(vendor_of("amd"), place);
    CardReader(vendor_of("amd"), place).read(cards);
    EXPECT_EQ(cards.at(0).fault, fault) << power;
  }
}

TEST_F(MachinePools, AreValidWhateverAToolPrints) {
  std::mt19937 random(1);
  const std::vector<std::string> pieces{"\nGPU 0: ", "\nGPU 1: ", "T4", " ",    "cpu", "\"",
                                        "=",         ",",         "\r", "\xff", "\x1b"};
  for (int round = 0; round < 20; ++round) {
    std::string printed;
    for (int i = 0; i < 30; ++i) printed += pieces[random() % pieces.size()];
    install("nvidia-smi", printed);
    own = {};
    const auto made = pools();
    EXPECT_TRUE(MachineDevices::assign(made, own.devices).ok()) << printed;
    for (const auto& pool : made) EXPECT_THAT(pool.name, ::testing::MatchesRegex("[a-z0-9-]+"));
  }
}

TEST_F(MachinePools, ThatPromiseTooMuchAreToldUnlessTheSitePretends) {
  write("dev/davinci0");
  std::vector declared{*parse_pool("name=npu,model=910b,nodes=1,accelerators=1,cpus=1")};
  EXPECT_THAT(doubts_about_pools(declared, own, place), ElementsAre());
  own.devices = {"npu=3"};
  EXPECT_THAT(doubts_about_pools(declared, own, place), ElementsAre(HasSubstr("need 4")));
  own = {};
  declared[0].nodes = 2;
  EXPECT_THAT(doubts_about_pools(declared, own, place), ElementsAre(HasSubstr("2 nodes"), HasSubstr("shows 1")));
  own.pretend = true;
  EXPECT_THAT(doubts_about_pools(declared, own, place), ElementsAre());
}

TEST(VendorsTool, ThatHangsSaysNothing) {
  EXPECT_EQ(printed_by({"/bin/sh", "-c", "echo half; exec sleep 6000"}, std::chrono::milliseconds(50)), std::nullopt);
}

TEST(AcceleratorModel, IsKnownByItsChipAlone) {
  const std::map<std::string, std::string> vendors{
      {"910b", "Huawei Ascend"}, {"910B3", "Huawei Ascend"}, {"310p", "Huawei Ascend"}, {"k100", "Hygon"},
      {"K100_AI", "Hygon"},      {"mi300x", "AMD"},          {"bi-v100", "Iluvatar"},   {"v100", "NVIDIA"},
      {"a100_80gb", "NVIDIA"},   {"rtx_3090", "NVIDIA"},     {"nvidia-p800", "NVIDIA"}};
  for (const auto& [model, vendor] : vendors) {
    ASSERT_NE(find_vendor(model), nullptr) << model;
    EXPECT_EQ(vendor_of(model).name, vendor) << model;
  }
  for (const auto* model : {"gpu", "zx9", "k1000"}) EXPECT_EQ(find_vendor(model), nullptr) << model;
}

}  // namespace
}  // namespace hansa
