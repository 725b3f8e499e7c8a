// LimitWatch: notices that a guest has run into its limit of processes or of disk space.
//
// The kernel only refuses the system call, and a script may ignore that. So the run fails whatever its exit code, and
// is killed if it does not end by itself. If the guest's disk lost writes, that counts as a failure of the node.
// A session outlives a full disk, because its user is there to make room; IdleWatch warns that user.
#pragma once

#include <cstdint>
#include <string>

#include "src/node/shim/limits/guest_disk.hpp"

namespace hansa {

class LimitWatch {
 public:
  LimitWatch(const RunSpec& spec, GuestDisk& disk) : spec_(spec), disk_(disk) {}

  // Checks the limits. Returns true once a limit was exceeded and the job has had five seconds to end by itself.
  bool must_end(pid_t leader);
  // If a limit was exceeded, records that as the reason for the run's end.
  void blame(RunStatus& status) const;

 private:
  bool has_too_many_processes(pid_t leader) const;

  const RunSpec& spec_;
  GuestDisk& disk_;
  Reason passed_;
  std::int64_t passed_at_us_ = 0;
};

// Call this in the job's process. It sets RLIMIT_NPROC if no cgroup limits the job's processes.
void limit_processes(const RunSpec& spec);

}  // namespace hansa
