// What the vendors' tools print, what a run's samples come to, and which driver serves which image.
#include <gmock/gmock.h>

#include <random>

#include "src/node/accelerators/tool_output.hpp"
#include "src/node/accelerators/use_file.hpp"
#include "src/node/shim/use/use_recorder.hpp"

namespace hansa {
namespace {

using ::testing::ElementsAre;
using enum CardFault;

std::vector<CardFault> faults_of(const Cards& cards) {
  std::vector<CardFault> faults;
  for (const auto& card : cards) faults.push_back(card.fault);
  return faults;
}

class NvidiaSmi : public ::testing::Test {
 protected:
  bool read(const std::string& text) { return read_nvidia_smi(text, cards, is_cut_short); }

  const std::string first = "00000000:0C:00.0, 81559, 59, 7, Disabled, 0, P0, NVIDIA H100 80GB HBM3\n";
  Cards cards{{.id = "a", .bus = "0000:0c:00.0"}, {.id = "b", .bus = "0000:3b:00.0"}};
  bool is_cut_short = false;
};

TEST_F(NvidiaSmi, RowsAreMatchedByBusAndMayLackFigures) {
  ASSERT_TRUE(read("00000000:3B:00.0, 8192, 214, [N/A], [N/A], [N/A], P8, NVIDIA GeForce RTX 2080\r\n" + first));
  EXPECT_THAT(faults_of(cards), ElementsAre(none, none));
  EXPECT_EQ(cards[0].use, (CardSample{7, 59}));
  EXPECT_EQ(cards[1].use, (CardSample{not_measured, 214}));
}

TEST_F(NvidiaSmi, EachKnownFormOfAFaultIsTold) {
  const std::pair<const char*, CardFault> forms[] = {
      {"", lost},
      {"Unable to determine the device handle for GPU1: 0000:3B:00.0: Unknown Error", lost},
      {"00000000:3B:00.0, 81559, 0, 0, Disabled, 2, P0, H100", errors},
      {"00000000:3B:00.0, 81559, 0, [N/A], Disabled, 0, [GPU requires reset], H100", errors},
      {"00000000:3B:00.0, 81559, 59, [N/A], Enabled, 0, P0, H100", divided}};
  for (const auto& [line, fault] : forms) {
    EXPECT_TRUE(read(first + line));
    EXPECT_THAT(faults_of(cards), ElementsAre(none, fault)) << line;
  }
}

TEST_F(NvidiaSmi, ACardThatTellsItsMemoryButAnErrorElsewhereDoesNotAnswer) {
  cards[1].product = "H100";
  for (const std::string cells : {"[Unknown Error], [Unknown Error], [Unknown Error], [Unknown Error], [Unknown Error]",
                                  "0, Disabled, 0, P0, ERR!", "0, Disabled, 0, [An error of the future], H100",
                                  "0, Disabled, [Timeout], P0, H100", "[N/A], [N/A], [N/A], [N/A], [N/A]"}) {
    EXPECT_TRUE(read(first + "00000000:3B:00.0, 81559, 0, " + cells));
    EXPECT_THAT(faults_of(cards), ElementsAre(none, lost)) << cells;
    EXPECT_EQ(cards[1].product, "H100");
  }
}

TEST_F(NvidiaSmi, WhatAHealthyCardLacksIsNoError) {
  for (const std::string cells :
       {"2048, 9, [Not Supported], [Not Supported], [Not Supported], P0, GeForce GTX 770",
        "[Insufficient Permissions], [Insufficient Permissions], [N/A], Disabled, 0, P0, NVIDIA A100",
        "[N/A], [N/A], N/A, N/A, N/A, [N/A], NVIDIA GB10", "8192, 9, [Unknown Error], [N/A], [N/A], P8, RTX 3070"}) {
    EXPECT_TRUE(read(first + "00000000:3B:00.0, " + cells));
    EXPECT_THAT(faults_of(cards), ElementsAre(none, none)) << cells;
  }
}

TEST_F(NvidiaSmi, AToolThatStopsAtALostCardCondemnsNoOther) {
  EXPECT_TRUE(read("Unable to determine the device handle for GPU 0000:3B:00.0: GPU is lost.  Reboot the system\n"));
  EXPECT_TRUE(is_cut_short);
  EXPECT_THAT(faults_of(cards), ElementsAre(none, lost));
}

TEST_F(NvidiaSmi, TextThatSaysNothingOfCardsChangesNothingButALostDriverLosesAll) {
  EXPECT_FALSE(read("Field \"pstate\" is not a valid field to query.\n"));
  EXPECT_THAT(faults_of(cards), ElementsAre(none, none));
  EXPECT_TRUE(read("Failed to initialize NVML: Driver/library version mismatch\n"));
  EXPECT_THAT(faults_of(cards), ElementsAre(lost, lost));
}

TEST(NpuSmi, TwoChipsOfOneCardAreTwoDevicesAndAWarningIsNoFault) {
  Cards cards{{.id = "davinci0"}, {.id = "davinci1"}, {.id = "davinci2"}};
  ASSERT_TRUE(read_npu_smi(R"(
| 0     Ascend910 | Warning       | 178.5   36    0    / 0            |
| 0     0         | 0000:9D:00.0  | 12      0    / 0     60465/ 65536 |
| 0     Ascend910 | Alarm         | -       36    0    / 0            |
| 1     1         | 0000:9F:00.0  | 0       0    / 0     3195 / 65536 |
| 0       0       | 130489        | python        | 57117             |)",
                           cards));
  EXPECT_THAT(faults_of(cards), ElementsAre(none, errors, lost));
  EXPECT_EQ(cards[0].use, (CardSample{12, 60'465}));
  EXPECT_TRUE(cards[0].is_filled());
  EXPECT_FALSE(cards[1].is_filled());
}

TEST(NpuSmi, OnlyAKnownWordOfHealthIsEvidence) {
  const std::pair<std::string, CardFault> forms[] = {
      {"910B3 | OK", none}, {"910B3 | NA", none}, {"910B3 | Offline", lost}, {"ERR! | OK", lost}, {"NA | NA", lost}};
  for (const auto& [cells, fault] : forms) {
    Cards cards{{.id = "davinci0"}};
    EXPECT_TRUE(read_npu_smi("| 0  " + cells + " | 97 41 0 / 0 |\n| 0 | 0000:C1:00.0 | 0 0 / 0 3379 / 65536 |", cards));
    EXPECT_EQ(cards[0].fault, fault) << cells;
  }
}

TEST(Cnmon, ACardNeedsItsNameOrItsHealthAndNoErrorForEither) {
  const std::tuple<std::string, std::string, CardFault> forms[] = {{"MLU370", "Good", none},
                                                                   {"MLU370", "N/A", none},
                                                                   {"MLU370", "Fault", errors},
                                                                   {"Unknown Error", "Good", lost},
                                                                   {"N/A", "N/A", lost}};
  for (const auto& [name, health, fault] : forms) {
    Cards cards{{.id = "cambricon_dev0"}};
    auto text = "Card 0\n  Product Name : " + name;
    text += "\n  Health State :\n    Device : " + health;
    EXPECT_TRUE(read_cnmon(text, cards));
    EXPECT_EQ(cards[0].fault, fault) << text;
  }
}

TEST(UseRecorder, AMeanWeighsEachSampleByItsTimeAndSkipsWhatWasNotMeasured) {
  UseRecorder recorder;
  recorder.add({10, 400, 100, {{90, 5}}});
  recorder.add({40, 0, 300, {{}}});
  const auto summary = recorder.use().summary;
  EXPECT_EQ(summary.cpu_percent, (MeanAndPeak{100, 400}));
  EXPECT_EQ(summary.memory_mib, (MeanAndPeak{250, 300}));
  EXPECT_EQ(summary.cards.at(0).load_percent, (MeanAndPeak{90, 90}));
}

TEST(UseRecorder, AMonthOfSamplesKeepsItsPeakAndFitsItsFileWhole) {
  std::mt19937 random(73);
  UseRecorder recorder;
  for (std::uint32_t at_s = 30; at_s <= 30 * 86'400; at_s += 30)
    recorder.add({at_s, at_s == 3'000 ? 999 : static_cast<std::int32_t>(random() % 101), 1, {{50, 2}}});
  const UseReport report{.use = recorder.use(), .cards = {{.id = "a"}}};
  EXPECT_EQ(report.use.summary.cpu_percent, (MeanAndPeak{50, 999}));
  EXPECT_GT(report.use.samples.size(), RunUse::samples_max / 2 - 1);
  EXPECT_EQ(UseReport::from_text(report.to_text()).use, report.use);
}

TEST(CardSizes, AreThoseUnderWhichTheCardsAreSold) {
  const std::pair<int, int> sizes[] = {{81'559, 80}, {40'960, 40}, {46'068, 48}, {23'028, 24},  {15'360, 16},
                                       {12'288, 12}, {11'264, 11}, {65'520, 64}, {143'771, 141}};
  for (const auto& [measured_mib, gib] : sizes) EXPECT_EQ(nominal_gib(measured_mib), gib) << measured_mib;
}

TEST(CudaRules, ADriverServesItsMajorVersionAndTheBranchesThatAnImageNamesForCompat) {
  const auto serves = [](const char* driver, const std::string& need, bool has_compat) {
    return driver_serves(cuda_of_driver(driver), cuda_need_in({"NVIDIA_REQUIRE_CUDA=" + need}), has_compat);
  };
  const std::string thirteen = "cuda>=13.0 brand=tesla,driver>=535,driver<536 brand=grid,driver>=550,driver<551";
  EXPECT_TRUE(serves("525.60.13", "cuda>=12.9", false));
  EXPECT_FALSE(serves("520.61.05", "cuda>=12.0", true));
  EXPECT_FALSE(serves("418.40", "cuda>=10.2", false));
  EXPECT_TRUE(serves("535.183.01", thirteen, true));
  EXPECT_FALSE(serves("535.183.01", thirteen, false));
  EXPECT_FALSE(serves("545.23", thirteen, true));
  EXPECT_TRUE(serves("999.1", thirteen, false));
  EXPECT_TRUE(serves("", thirteen, false));
  EXPECT_TRUE(serves("470.82", "anything else", false));
  EXPECT_EQ(cuda_need_in({"NVIDIA_REQUIRE_CUDA=" + thirteen, "NVIDIA_DISABLE_REQUIRE=true"}), CudaNeed());
  EXPECT_FALSE(takes_compat("NVIDIA GeForce RTX 4090"));
}

}  // namespace
}  // namespace hansa
