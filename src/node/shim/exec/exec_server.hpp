// Execs: how a job's user gets into the running job. An exec is a process in the job that serves one stream.
//
// A stream starts an exec by connecting to the socket `door` in the control folder. Under a batch system, `door` is a
// file with the daemon's addresses, and a child of the wrapper dials them. The wrapper never reads or awaits a stream.
#pragma once

#include <vector>

#include "src/node/run/run_spec.hpp"
#include "src/node/shim/memory_kills.hpp"

namespace hansa {

inline constexpr const char* exec_file = "door";  // the wrappers of running jobs from release 0.4.0 use this name
inline constexpr const char* exec_process_name = "hansa-exec";

class ExecServer {
 public:
  ExecServer(int control_folder, const RunSpec& spec, MemoryKills& kills);
  ~ExecServer();

  // The descriptor to poll for new streams, or -1 while the limit of execs is reached.
  int listener();
  void accept(pid_t leader);
  // Under a batch system: dials the daemon if the daemon has rewritten the file `door` since the last call.
  void answer_call(pid_t leader);
  // Records which execs survived the job, for MemoryKills. Call it before the job's remaining processes are killed.
  void job_ended();

 private:
  bool reap(pid_t child);

  int control_;
  const RunSpec& spec_;
  MemoryKills& kills_;
  Fd listener_;
  std::string last_call_;
  std::vector<pid_t> children_;
};

}  // namespace hansa
