// Activity: what a run's wrapper can see of its job being used. All of it may block. Times are wall_ms().
#pragma once

#include <map>
#include <string_view>

#include "src/node/shim/remnants.hpp"

namespace hansa {

class Activity {
 public:
  Activity(int control_folder, const RunSpec& spec, RunMarks marks)
      : control_(control_folder), spec_(spec), marks_(std::move(marks)) {}

  // Whether, since the last call, the job used 5 % of a core, waited for CPU or disk, or had a busy or unmeasured GPU.
  bool has_worked();
  // The time of the last input on any terminal of the processes that has_worked() found.
  std::int64_t last_input() const;
  void tell_terminals(std::string_view text) const;
  // The time of the last change of a file in the workspace. This is slow, as it walks the whole workspace.
  std::int64_t last_change() const;

 private:
  bool accelerators_are_busy() const;
  std::vector<Fd> terminals() const;

  const int control_;
  const RunSpec& spec_;
  const RunMarks marks_;
  std::map<pid_t, ProcessFacts> processes_;
  const std::int64_t started_us_ = boottime_us();
  std::int64_t looked_us_ = started_us_;
};

}  // namespace hansa
