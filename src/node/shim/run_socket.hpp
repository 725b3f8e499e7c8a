// RunSocket: the socket by which a job's commands reach the API of its origin, as $HANSA_SOCKET.
//
// It is the wrapper's, so it outlives a daemon and works on any node. A child of the wrapper serves each connection and
// passes its requests on (run_call.hpp). Only the run's own processes are served: others may have the same user.
#pragma once

#include <vector>

#include "src/node/run/run_spec.hpp"

namespace hansa {

// Serves one connection of the run until it ends.
void pass_calls_on(int connection, const RunSpec& spec);

class RunSocket {
 public:
  // Construct it before the run's folder is given to the job's user. If the socket can't be made, the job still runs.
  explicit RunSocket(const RunSpec& spec);

  // The descriptor to poll for new connections, or -1 while the limit of connections is reached.
  int listener();
  void accept();

 private:
  const RunSpec& spec_;
  Fd listener_;
  std::vector<pid_t> children_;
};

}  // namespace hansa
