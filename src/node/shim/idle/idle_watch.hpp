// IdleWatch: tells when a session has been idle for its time, and has been warned. It also warns of the time limit.
//
// It looks from a process of its own: a driver or a file system that hangs must not keep the wrapper from its lease.
#pragma once

#include "src/node/run/run_spec.hpp"

namespace hansa {

class IdleWatch {
 public:
  // Does nothing for a batch job, nor on several nodes, where it would not see all work. `log` gets the warning.
  IdleWatch(int control_folder, const RunSpec& spec, int log);

  // Returns true once, when the session is to be stopped as idle. The wrapper gets SIGCHLD at that moment.
  bool is_over();
  // Call this when the job has ended. A session that was stopped as idle counts as completed, whatever its exit code.
  void settle(RunStatus& status);

 private:
  pid_t watcher_ = 0;
  std::uint32_t idle_s_;
  bool has_stopped_ = false;
};

}  // namespace hansa
