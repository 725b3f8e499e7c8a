// A process by a handle that can't come to mean another one. It can be watched and signalled whoever its parent is.
//
// Since Linux 5.3 the handle is a pidfd. Before, it is the number with the start time, which is compared before each
// signal, and a small thread waits for the end.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "hansa/types/result.hpp"
#include "src/node/run/run_files.hpp"
#include "src/node/run/start_claim.hpp"
#include "src/node/run/stop_request.hpp"

namespace hansa {

class ProcessHandle {
 public:
  ProcessHandle() = default;
  explicit ProcessHandle(pid_t pid);
  // Invalid unless the very process named is alive.
  explicit ProcessHandle(const ProcessIdentity& identity);

  bool valid() const { return pid_ > 0; }
  // Readable once it has ended.
  const Fd& end() const;
  // Starts no thread, so a wrapper may call it.
  void await_end() const;
  // With a value, as sigqueue() sends it.
  void signal(int number, std::optional<int> value = std::nullopt) const;
  // Reaps it if it is a child of ours; its exit code, 128 + signal, or -1 for another's.
  int reap() const;

 private:
  pid_t pid_ = 0;
  bool is_child_ = false;
  Fd pidfd_;
  std::optional<std::uint64_t> start_ticks_;  // without a pidfd; /proc may hide those of a child
  mutable std::shared_ptr<Fd> end_;           // likewise, once end() was called
};

struct StartedWrapper {
  pid_t pid = 0;
  ProcessHandle handle;
  Fd notify;  // readable when the job runs: its start's wall time in ms, 8 bytes; or at its end
};
// In a session of its own; never forks this process. One that `waits` claims nothing before it is
// released, and leaves when every copy of `notify` is closed. `mark` is a variable for its own environment, as
// NAME=value.
Result<StartedWrapper> start_wrapper(const std::string& shim, const std::string& control_folder, bool waits,
                                     const std::string& mark = {});
// It goes on; or, if there is a problem, its run ends as one that could not be started.
void release_wrapper(const Fd& notify, const std::string& problem);

}  // namespace hansa
