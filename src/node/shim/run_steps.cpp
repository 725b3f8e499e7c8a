#include "src/node/shim/run_steps.hpp"

#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <map>

#include "hansa/types/utf8.hpp"

namespace hansa {
namespace {

// Steps are read from environment variables, which the job controls, so their number and their texts are bounded.
constexpr std::size_t steps_max = 1'000;
constexpr std::size_t step_text_bytes_max = 256;

WallTime start_of_process(const ProcessFacts& facts) {
  const auto since_boot_ms = static_cast<std::int64_t>(facts.start_ticks) * 1'000 / ::sysconf(_SC_CLK_TCK);
  return WallTime{wall_ms() - boottime_us() / 1'000 + since_boot_ms};
}

RunStep step_of(const ProcessEnvironment& environment, WallTime started) {
  const auto text = [&](const char* name) {
    return shown_as_utf8(cut_to_bytes(environment.value_of(name), step_text_bytes_max));
  };
  const auto count = [&](const char* name) {
    return static_cast<std::uint32_t>(std::strtoul(text(name).c_str(), nullptr, 10));
  };
  const auto tasks = count("SLURM_STEP_NUM_TASKS");
  return {.number = count("SLURM_STEP_ID"),
          .name = text("HANSA_STEP_NAME"),
          .nodes = text("SLURM_STEP_NODELIST"),
          .tasks = tasks,
          .cores = std::max(tasks, count("HANSA_STEP_CORES")),
          .started = started};
}

}  // namespace

RunSteps steps_among(const RunMarks& marks) {
  std::map<std::uint32_t, RunStep> found;
  for (const auto pid : processes_below(marks)) {
    const ProcessEnvironment environment(pid);
    const auto facts = process_facts(pid);
    if (!facts || environment.value_of("SLURM_STEP_ID").empty() || found.size() == steps_max) continue;
    const auto step = step_of(environment, start_of_process(*facts));
    auto& known = found.try_emplace(step.number, step).first->second;
    if (step.started.unix_ms < known.started.unix_ms) known = step;
  }
  RunSteps steps;
  for (auto& [number, step] : found) steps.push_back(std::move(step));
  return steps;
}

}  // namespace hansa
