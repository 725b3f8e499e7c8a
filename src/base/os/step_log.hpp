// The log of a run's steps: srun appends a line when a step starts and one when it ends, and the host reads them.
//
// The job's user can write anything into it. A line that is not understood is passed over.
#pragma once

#include <string>
#include <string_view>

#include "hansa/types/run_steps.hpp"

namespace hansa {

inline constexpr std::size_t logged_steps_max = 256;

// The file in a run's temporary folder that its steps share; $HANSA_STEPS names it. The log lies beside it.
inline constexpr const char* steps_file = "/.steps";
inline std::string step_log_beside(const std::string& steps) {
  return steps + ".log";
}

std::string steps_as_text(const RunSteps& steps);
// Returns the steps sorted by number. If a step has several lines, the last one counts.
RunSteps steps_in_text(std::string_view text);

// Ignores errors: a step must run even if it can't be logged.
void log_step(const std::string& log, const RunStep& step);
RunSteps read_step_log(const std::string& log);
// Adds the ended steps of the log to `running`. Skips those without an end: their srun may have been killed.
RunSteps with_ended_steps(RunSteps running, const std::string& log);

}  // namespace hansa
