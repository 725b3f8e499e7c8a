// A scope: a cgroup that systemd makes for processes that it did not start, and removes when the last one has ended.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>

#include "hansa/types/result.hpp"

namespace hansa {

struct ScopeOrder {
  pid_t process = 0;  // goes into the new scope
  std::string name;
  std::string description;         // what `systemctl status` shows
  std::uint64_t cpu_weight = 100;  // relative to the jobs of other sites on this machine
};

// Asks the systemd that listens on `manager` for a scope whose cgroup is ours to divide. Returns that cgroup, as in
// /proc/PID/cgroup, once the process is in it. Takes milliseconds, or seconds while systemd is busy. The error is
// `overloaded` when systemd is late: the call can then be repeated.
Result<std::string> enter_new_scope(const std::string& manager, const ScopeOrder& order);
// Like enter_new_scope(), but retries for up to half a minute while systemd is slow, as it is during boot.
Result<std::string> enter_new_scope_patiently(const std::string& manager, const ScopeOrder& order);

// Sets the CPU weight of all jobs together until the next boot. A weight that the operator has set stays.
Status weigh_jobs_slice(const std::string& manager, std::uint64_t weight);

}  // namespace hansa
