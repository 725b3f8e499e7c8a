// What a run uses of its first node: processor, memory, disk and accelerators.
//
// The host keeps the samples while the run goes on. Only the summary becomes a part of its outcome.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "hansa/types/fields.hpp"

namespace hansa {

inline constexpr std::int32_t not_measured = -1;

struct MeanAndPeak {
  std::int32_t mean = not_measured;
  std::int32_t peak = not_measured;

  HANSA_FIELDS(mean, peak)
  bool operator==(const MeanAndPeak&) const = default;
};

struct CardSummary {
  std::string product;
  std::uint32_t memory_total_mib = 0;
  MeanAndPeak load_percent;
  MeanAndPeak memory_mib;

  HANSA_FIELDS(product, memory_total_mib, load_percent, memory_mib)
  bool operator==(const CardSummary&) const = default;
};

struct UseSummary {
  MeanAndPeak cpu_percent;  // 100 for each busy core
  MeanAndPeak memory_mib;   // resident, of all its processes
  std::vector<CardSummary> cards;

  bool exists() const { return cpu_percent.mean != not_measured; }

  HANSA_FIELDS(cpu_percent, memory_mib, cards)
  bool operator==(const UseSummary&) const = default;
};

struct CardSample {
  std::int32_t load_percent = not_measured;
  std::int32_t memory_mib = not_measured;

  HANSA_FIELDS(load_percent, memory_mib)
  bool operator==(const CardSample&) const = default;
};

struct UseSample {
  std::uint32_t at_s = 0;  // since the run's start
  std::int32_t cpu_percent = not_measured;
  std::int32_t memory_mib = not_measured;
  std::vector<CardSample> cards;

  HANSA_FIELDS(at_s, cpu_percent, memory_mib, cards)
  bool operator==(const UseSample&) const = default;
};

struct RunUse {
  static constexpr std::size_t samples_max = 120, cards_max = 32;

  UseSummary summary;
  UseSample latest;
  std::vector<UseSample> samples;  // from the start on; in a long run each is the mean of many
  // Only of a session.
  std::int32_t disk_mib = not_measured;  // with its input files
  std::int32_t disk_limit_mib = not_measured;
  std::int32_t memory_share_mib = not_measured;  // what it was given, if it asked for no memory

  HANSA_FIELDS(summary, latest, samples, appended_group, disk_mib, disk_limit_mib, memory_share_mib)
  bool operator==(const RunUse&) const = default;
};

}  // namespace hansa
