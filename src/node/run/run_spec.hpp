// What a wrapper is told to run, and what it tells of the end. Plain values with a text form (run_files.hpp).
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/passed_options.hpp"
#include "hansa/types/stated_reason.hpp"
#include "src/node/run/run_files.hpp"
#include "src/node/run/run_misses.hpp"
#include "src/node/run/run_view.hpp"
#include "src/node/run/stop_request.hpp"

namespace hansa {

// By it a run's processes are known again.
inline constexpr std::string_view run_mark = "HANSA_RUN";

struct RunSpec : RunView {
  std::string run;   // the run folder's name; the job carries it in its environment
  std::string boot;  // the boot this was written in
  std::string work_folder;
  std::string start_folder;  // where the job starts: the work folder or below it
  // The job runs there instead, or not at all. Its streams are files, with a NUL for the name of the node.
  std::string submit_folder;
  std::string submit_folder_id;
  std::string stdout_file;
  std::string stderr_file;
  // Where a job in a copy of its folder sees its streams, relative to the work folder; empty: nowhere.
  std::string stdout_in_copy;
  std::string stderr_in_copy;
  bool appends = false;
  LaunchOptions launch;
  // By which the job calls its origin (run_call.hpp); empty: it can't.
  std::string socket;
  std::string calls_folder;
  std::string secret;
  std::string users_folder;  // where it starts instead, if its user can enter it; empty: none
  std::string preparation;   // the site's lines of bash that run before the job; empty: none
  std::string tmp_folder;
  std::string short_tmp;    // its TMPDIR where the path of that folder is too long (short_tmp.hpp)
  std::string home_folder;  // made for the job; empty: it has another
  std::string script;       // path; empty: the first argument is the command
  std::vector<std::string> arguments;
  std::vector<std::string> environment;   // "NAME=value"
  std::vector<std::string> search_paths;  // variables of it whose missing folders are dropped
  RunMisses misses;
  bool join_stderr = false;
  int nice = 0;
  std::int64_t open_files = 0;     // the soft limit; with it go the usual ones of core files and the stack. 0: as it is
  std::int64_t time_limit_us = 0;  // 0: none
  std::int64_t grace_us = 0;       // from TERM to KILL
  // A signal ahead of the time limit: to the script alone, or to everything that it started.
  int warn_signal = 0;  // 0: none
  std::int64_t warn_before_us = 0;
  bool warns_script = false;
  int notice_signal = 0;            // at a notice (notice.hpp), to the same processes; 0: none
  std::int64_t term_notice_us = 0;  // TERM to the wrapper is a notice of this length; 0: it ends the job
  bool may_be_preempted = false;    // by the batch system, which alone knows that
  bool under_lease = false;
  std::string scope;  // the cgroup that systemd makes for the wrapper; empty: none
  // Under a batch system: how often the wrapper shows its pulse and looks whether it shall stop (0: not under one), the
  // beginnings of the names of variables that the job has only from there, and the variables that shall hold its
  // accelerators; or, for a job without any, the variables that hide them ("NAME=value").
  std::int64_t pulse_us = 0;
  std::vector<std::string> inherited;
  std::vector<std::string> accelerator_variables;
  std::vector<std::string> without_accelerators;
  // Not for the wrapper: what the daemon needs for the outcome, also after a restart.
  bool is_lent = false;
  std::int64_t units = 0;
  std::int64_t units_per_node = 0;  // of a run whose units follow the nodes that a batch system gives it
  std::string where;
  bool names_results = false;        // older specs don't say which they are
  std::vector<std::string> results;  // patterns: all that must stay when the disk runs short

  // Of `environment`; empty when it is not set.
  std::string variable(const std::string& name) const;
  void set_variable(const std::string& name, const std::string& value);
  bool is_root_in_image() const { return launch.is_root_inside && !mounts.image.empty() && !mounts.is_system; }
  bool has_workspace() const;
  // Its workspace or `home_folder`, as the job sees it.
  std::string own_home() const;

  std::string to_text() const;
  static std::optional<RunSpec> from_text(std::string text);
};

// Numbers are on disk: append only.
enum class RunEnding : std::uint8_t {
  exited = 0,
  time_limit = 1,
  stopped = 2,
  lease_out = 3,
  out_of_memory = 4,
  wrapper_killed = 5,
  machine_restarted = 6,
  never_ran = 7,    // the claim is made but the machine refused: it never starts
  told_to_end = 8,  // by the batch system, which alone knows why
  disk_limit = 9,
  preempted = 10,
  process_limit = 11,
};

RunEnding ending_for(StopRequest request);

// As the fields NAME, its sentence, and NAME_code. Wrappers and daemons of 0.2.0 and before know the first alone.
void add_reason(FieldText& out, const std::string& name, const StatedReason& reason);
StatedReason reason_in(const FieldText& in, const std::string& name);

struct RunStatus {
  RunEnding ending = RunEnding::exited;
  int code = 0;  // as shells have it: 128 + signal
  int signal = 0;
  std::int64_t elapsed_us = 0;
  std::int64_t cpu_us = 0;
  std::int64_t memory_peak_kib = 0;
  std::int64_t started_ms = 0;  // wall time
  std::int64_t ended_ms = 0;
  StatedReason reason;
  std::string where;       // when the wrapper knows better than the spec
  std::int64_t nodes = 0;  // likewise
  // Under a batch system: only that knows why it ended (a kill from outside), or whether nothing of it is alive (on
  // other nodes). The daemon asks it and writes the status again.
  bool unsettled = false;
  std::int64_t noticed_ms = 0;           // wall time; 0: it got no notice
  std::int64_t killed_ms = 0;            // wall time; 0: its programs ended by themselves
  std::int64_t suspended_us = 0;         // by the batch system; not part of `elapsed_us`
  std::int64_t software_changed_ms = 0;  // of the node (node_software.hpp)
  bool has_all_misses = false;           // the run's list of misses is whole, if it has one

  std::string to_text() const;
  static std::optional<RunStatus> from_text(std::string text);
};

}  // namespace hansa
