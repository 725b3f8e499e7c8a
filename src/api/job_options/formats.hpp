// How people write amounts, with Slurm's habits: times, memory, accelerators, dependencies.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/result.hpp"
#include "src/base/text/split.hpp"

namespace hansa::client {

// Seconds. Slurm's forms: "90" (minutes), "MM:SS", "HH:MM:SS", "D-HH", "D-HH:MM", "D-HH:MM:SS", "UNLIMITED" (a year);
// and "2h", "1h30m", "45s", "1d".
Result<std::uint64_t> parse_time(std::string_view text);

// The same as sbatch reads --time: in whole minutes, and no time at all ("0", "00:00:00", "-1") is UNLIMITED. Units, as
// in 2h, are taken too.
Result<std::uint64_t> parse_sbatch_time(std::string_view text);

// Bytes. "16G", "512M", "1T", "100K" (with or without a B or iB behind), "1024" (MiB, as in Slurm).
Result<std::uint64_t> parse_memory(std::string_view text);

// Seconds. "10ms", "0.5s", "200us"; a bare number is milliseconds.
Result<double> parse_latency(std::string_view text);

Result<std::uint32_t> parse_count(std::string_view text);
Result<double> parse_amount(std::string_view text);

// "8" or "a100:8".
struct GpuWord {
  std::string model;
  std::uint32_t count = 0;
};
Result<GpuWord> parse_gpus(std::string_view text);

struct DependencyWord {
  std::string kind;           // after, afterok, afterany, afternotok, aftercorr, singleton
  std::string job;            // empty for singleton
  std::uint64_t delay_s = 0;  // after: from the start of that job on
  bool alternative = false;   // one of those that say so is enough
};
// "afterok:1041:1042,afterany:wujiang-7,singleton", "after:7+10", "afterok:1?afterok:2"; "1041" alone is afterany.
Result<std::vector<DependencyWord>> parse_dependencies(std::string_view text);

std::string in_capitals(std::string_view text);

}  // namespace hansa::client
