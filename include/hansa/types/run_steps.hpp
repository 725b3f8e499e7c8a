// The steps that srun has started in a run, and the signals that its user sends to it. The run's host serves both.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "hansa/types/fields.hpp"
#include "hansa/types/time.hpp"

namespace hansa {

struct StepEnd {
  WallTime at;
  std::int32_t code = 0;    // the highest exit code of its tasks; 128 + signal, as in shells
  std::int32_t signal = 0;  // 0 unless a signal ended the step
  bool out_of_memory = false;
  Duration cpu{0};                    // of all tasks
  std::uint64_t memory_peak_kib = 0;  // of the largest task; 0: neither this nor `cpu` was measured

  HANSA_FIELDS(at, code, signal, out_of_memory, cpu, memory_peak_kib)
  bool operator==(const StepEnd&) const = default;
};

struct RunStep {
  std::uint32_t number = 0;
  std::string name;
  std::string nodes;  // a Slurm host list: "node[3-4]"
  std::uint32_t tasks = 0;
  std::uint32_t cores = 0;
  WallTime started;
  std::optional<StepEnd> end = {};

  HANSA_FIELDS(number, name, nodes, tasks, cores, started, end)
  bool operator==(const RunStep&) const = default;
};
using RunSteps = std::vector<RunStep>;

enum class SignalTarget : std::uint8_t { steps, script, all };  // all: the script and whatever it has started

struct RunSignal {
  std::int32_t number = 0;  // in Linux's numbering
  SignalTarget target = SignalTarget::steps;
  std::optional<std::uint32_t> step;  // signal only this step; needs the target `steps`

  static constexpr std::int32_t number_max = 64;
  bool is_valid() const { return number >= 1 && number <= number_max && (!step || target == SignalTarget::steps); }

  HANSA_FIELDS(number, target, step)
  bool operator==(const RunSignal&) const = default;
};

}  // namespace hansa
