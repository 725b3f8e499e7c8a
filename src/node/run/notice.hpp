// The file `notice` in a run's control folder: the run must leave its machines by a deadline.
//
// The daemon writes it once. From then on the wrapper needs no daemon, and the file alone makes the end PREEMPTED.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "src/node/run/run_spec.hpp"

namespace hansa {

inline constexpr const char* notice_file = "notice";
// The job's copy of the deadline, relative to its temporary folder. $HANSA_NOTICE names it.
inline constexpr const char* jobs_notice_file = "/.notice";

struct RunNotice {
  std::int64_t given_ms = 0;  // wall time
  std::int64_t deadline_ms = 0;
  StatedReason reason = {};

  // The time until the deadline. The notice is taken to be at most `delay_ms` old, which bounds a wrong clock's effect.
  std::int64_t left_ms(std::int64_t now_ms, std::int64_t delay_ms) const;

  std::string to_text() const;
  static std::optional<RunNotice> from_text(std::string text);
};

std::optional<RunNotice> read_notice(int control_folder);

// Marks the run as preempted, whatever its exit code, unless it was cancelled or lost its lease.
void end_by_notice(RunStatus& status, std::int64_t given_ms, const StatedReason& reason);

}  // namespace hansa
