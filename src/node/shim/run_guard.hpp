// RunGuard: watches a running job until its leader has ended, and ends it when it must.
//
// Ahead of the time limit the job may have asked for a signal, and its user may send others at any time.
// There are three reasons to end a job: its time limit, its lease, and the daemon's word. Each means TERM to the
// group, then KILL after the grace. All time is CLOCK_BOOTTIME. A lease is a promise that the run is dead by then, so
// that TERM comes a grace and a margin before it; the lease file is read again before anything is done for it, because
// it may have been extended since. Whether hansad runs makes no difference.
// A notice gives the job a signal, and KILL at its deadline. The three reasons can still end it sooner.
// Time in which a batch system suspends the job is not run time.
// Under a batch system the daemon may be on another machine: then its word is a file, looked for at each beat of the
// wrapper's pulse.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <functional>
#include <limits>
#include <optional>
#include <string>

#include "src/node/run/run_files.hpp"
#include "src/node/run/run_signs.hpp"
#include "src/node/run/run_spec.hpp"
#include "src/node/shim/exec/exec_server.hpp"
#include "src/node/shim/folder_streams.hpp"
#include "src/node/shim/idle/idle_watch.hpp"
#include "src/node/shim/job_notice.hpp"
#include "src/node/shim/limits/limit_watch.hpp"
#include "src/node/shim/misses/miss_layer.hpp"
#include "src/node/shim/run_socket.hpp"
#include "src/node/shim/use/use_watch.hpp"

namespace hansa {

class RunGuard {
 public:
  // The signals it waits for must be blocked already.
  RunGuard(int control_folder, const RunSpec& spec, MemoryKills& kills);

  // Whether the lease leaves no time to run, or the daemon has asked for the end already.
  bool must_not_start(RunStatus& status);

  // Under a batch system, the pulse from here on; `started_ms` is 0 until the job runs.
  void beat(const Pulse& pulse);

  // Returns when the leader, started at this boottime, has ended; it is not reaped yet. Fills ending, reason,
  // elapsed_us. Serves the socket and copies the streams meanwhile.
  void watch(pid_t leader, std::int64_t started_us, RunSocket& socket, FolderStreams& streams, LimitWatch& limits,
             IdleWatch& idle, UseWatch& use, const MissLayer& misses, RunStatus& status);

 private:
  static constexpr std::int64_t never = std::numeric_limits<std::int64_t>::max();

  void read_lease();
  void show_pulse();
  void look_for_stop(RunStatus& status);
  void look_for_notice(RunStatus& status);
  void give_notice(std::int64_t left_us, RunStatus& status);
  void on_term(RunStatus& status);
  void on_continued(RunStatus& status);
  RunMarks marks() const;
  void arm(std::int64_t at) const;
  std::int64_t next_deadline() const;
  void on_signals(RunStatus& status);
  void on_time(std::int64_t now, RunStatus& status);
  void signal_below(int signal, const std::function<bool(pid_t)>& is_wanted) const;
  void warn();
  void pass_signals_on();
  void begin_ending(RunEnding why, RunStatus& status);
  void end_for_lost_misses(RunStatus& status);
  bool leader_has_ended() const;
  bool leader_died_of(int signal) const;
  bool job_has_ended() const;

  int control_;
  const RunSpec& spec_;
  ExecServer execs_;
  Fd signals_;
  Fd timer_;
  pid_t leader_ = 0;
  bool ending_ = false;
  std::int64_t limit_at_ = never;
  std::int64_t warn_at_ = never;
  std::int64_t lease_term_at_ = never;
  std::int64_t lease_kill_at_ = never;
  std::int64_t kill_at_ = never;
  std::optional<JobNotice> notice_;
  std::int64_t awake_at_ = 0;
  std::int64_t suspended_at_ = never;
  std::string boot_;
  Pulse pulse_;
  std::int64_t pulse_at_ = never;
  std::int64_t signal_bytes_read_ = 0;
};

}  // namespace hansa
