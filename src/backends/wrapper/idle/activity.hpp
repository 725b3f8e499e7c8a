// Activity: what a run's wrapper can see of its job being used. All of it may block. Times are wall_ms().
#pragma once

#include <map>
#include <string_view>

#include "src/backends/wrapper/remnants.hpp"

namespace hansa {

class Activity {
 public:
  Activity(const RunSpec& spec, RunMarks marks) : spec_(spec), marks_(std::move(marks)) {}

  // Since the last call: 5 % of a core, a process that was kept waiting, or an accelerator that is busy or can't be
  // measured.
  bool has_worked();
  // On any terminal of the processes that has_worked() found.
  std::int64_t last_input() const;
  void tell_terminals(std::string_view text) const;
  // Walks the whole workspace.
  std::int64_t last_change() const;

 private:
  bool accelerators_are_busy() const;
  std::vector<Fd> terminals() const;

  const RunSpec& spec_;
  const RunMarks marks_;
  std::map<pid_t, ProcessFacts> processes_;
  std::int64_t looked_us_ = boottime_us();
};

}  // namespace hansa
