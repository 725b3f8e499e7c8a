// JobProcesses: tells the job's own processes from those of `hansa shell` and other commands that enter a running job.
//
// A person who looks around in a job must not cause its stop, so the misses of those commands are not listed. They are
// in the job's PID namespace, but descend neither from its leader nor from the init that adopts its orphans.
#pragma once

#include <sys/types.h>

#include <atomic>
#include <utility>

#include "src/base/os/fd.hpp"

namespace hansa {

class JobProcesses {
 public:
  // `proc` is the /proc of the process that mounted a layer, because requests name processes by the numbers there.
  // `wrapper` is the wrapper's number there, or 0. `leader` is the leader's number in the job's namespace, once it
  // runs.
  JobProcesses(Fd proc, pid_t wrapper, const std::atomic<pid_t>& leader)
      : proc_(std::move(proc)), wrapper_(wrapper), leader_(leader) {}

  bool has_started() const { return leader_ != 0; }
  // In doubt it says no, so that no miss of the job is lost.
  bool has_entered_later(pid_t process);

 private:
  bool descends_from_outside(pid_t process) const;

  Fd proc_;
  const pid_t wrapper_;
  const std::atomic<pid_t>& leader_;
  pid_t last_process_ = 0;  // a process often misses many names in a row
  bool last_answer_ = false;
};

}  // namespace hansa
