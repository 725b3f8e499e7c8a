// GuestInit: the process that holds a guest's PID and network namespaces.
//
// The first process of a PID namespace ignores the signals that it has no handler for, so the job can't be that one.
// This one is: it reaps the job's orphans, and the kernel kills all of the job when it ends. The job joins its
// namespaces but stays the wrapper's child, so the wrapper signals and awaits it like any other job.
#pragma once

#include <vector>

#include "src/node/run/run_spec.hpp"

namespace hansa {

class GuestInit {
 public:
  // Starts the process, unless the job needs neither namespace. Returns an empty reason on success. If slirp4netns is
  // missing or fails, the network `internet` becomes `none`, and a line in `log` says so.
  Reason start(RunSpec& spec, int log);
  bool exists() const { return pid_ > 0; }

  // Joins the namespaces; the PID namespace applies to later children. Allocates nothing. False with errno on failure.
  bool join() const;

  // Once the job's leader is reaped: kills and reaps what is left, so that its CPU time is counted.
  void end();

 private:
  Reason start_process(const RunSpec& spec);
  bool open_namespaces(int flags);
  Reason close_routes(const std::vector<std::string>& reachable) const;

  pid_t pid_ = 0;
  Fd line_;  // a socket to the process, which exits when the socket is shut down
  Fd network_;
  std::vector<Fd> namespaces_;
};

}  // namespace hansa
