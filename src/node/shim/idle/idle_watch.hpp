// IdleWatch: tells the wrapper when to stop an idle interactive session. It warns the user before that stop and before
// the time limit, when its disk is full, and when a program was killed for memory. It polls in a child process, so that
// a hung driver or file system can't block the wrapper.
#pragma once

#include "src/node/run/run_spec.hpp"
#include "src/node/shim/limits/guest_disk.hpp"
#include "src/node/shim/memory_kills.hpp"

namespace hansa {

class IdleWatch {
 public:
  // Starts watching, unless the job is a batch job or has several nodes. Warnings of a coming stop go to `log`.
  IdleWatch(int control_folder, const RunSpec& spec, const GuestDisk& disk, const MemoryKills& kills, int log);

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
