// A job's ports: those that --port names, and an exec's connection to one.
//
// A job may share its network with others and with the machine's own services. An exec connects only to a port on which
// nothing but processes of its job listen.
#pragma once

#include <set>

#include "src/base/os/tcp_sockets.hpp"
#include "src/node/run/run_spec.hpp"
#include "src/node/shim/exec/exec_stream.hpp"

namespace hansa {

// Call this before the job starts. For each named port, it puts a free number and a socket's path into the variables.
void give_named_ports(RunSpec& spec);
// Call this after the job has ended. It removes the ports' sockets that lie in /tmp, outside the run's folder.
void remove_named_ports(const RunSpec& spec);

class JobPort {
 public:
  // Construct it before enter_job(), because it needs the wrapper's rights to find the job's sockets.
  JobPort(const RunSpec& spec, pid_t wrapper, pid_t leader, std::string port);

  // Call this after enter_job(). The process exits with the connection; this returns only if the user disconnects.
  void serve(ExecStream& stream, bool only_looks) const;

 private:
  std::vector<TcpSocket> listeners() const;
  std::optional<TcpSocket> own_listener() const;
  Fd connect() const;

  const std::string port_;
  const bool has_own_network_;
  const Fd own_process_{::open("/proc/self", O_PATH | O_CLOEXEC)};  // the job's /proc does not show this process
  std::string socket_;
  unsigned long number_ = 0;
  std::set<std::uint64_t> own_sockets_;
};

}  // namespace hansa
