#include "src/node/shim/wrapper.hpp"

#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <optional>

#include "src/base/os/node_software.hpp"
#include "src/node/run/batch_environment.hpp"
#include "src/node/run/process_origin.hpp"
#include "src/node/run/run_files.hpp"
#include "src/node/run/run_spec.hpp"
#include "src/node/run/search_paths.hpp"
#include "src/node/run/short_tmp.hpp"
#include "src/node/run/start_claim.hpp"
#include "src/node/shim/as_at_home.hpp"
#include "src/node/shim/cards/job_cards.hpp"
#include "src/node/shim/exec/exec_port.hpp"
#include "src/node/shim/image/setup_step.hpp"
#include "src/node/shim/job_launch.hpp"
#include "src/node/shim/memory_kills.hpp"
#include "src/node/shim/misses/miss_overlays.hpp"
#include "src/node/shim/remains.hpp"
#include "src/node/shim/run_cgroups.hpp"
#include "src/node/shim/run_guard.hpp"
#include "src/node/shim/steps.hpp"
#include "src/node/shim/user_wrapper.hpp"

namespace hansa {
namespace {

// All of them wait for signalfd; what would end the wrapper must not leave its job without a guard.
void block_signals() {
  sigset_t all;
  ::sigfillset(&all);
  ::sigprocmask(SIG_SETMASK, &all, nullptr);
  ::signal(SIGPIPE, SIG_IGN);
}

Claim claim_of_this_process(const RunSpec& spec) {
  Claim claim;
  const auto facts = process_facts(::getpid());
  // Under a batch system this may be another machine than the one that wrote the spec.
  const auto boot = spec.pulse_us > 0 ? read_boot_id() : spec.boot;
  claim.wrapper = {.pid = ::getpid(), .start_ticks = facts ? facts->start_ticks : 0, .boot = boot};
  claim.made_at_ms = wall_ms();
  return claim;
}

std::vector<std::string> own_environment() {
  std::vector<std::string> variables;
  for (char** variable = ::environ; *variable != nullptr; ++variable) variables.emplace_back(*variable);
  return variables;
}

std::int64_t number_in_environment(const char* name) {
  const char* text = std::getenv(name);
  return text != nullptr ? std::strtoll(text, nullptr, 10) : 0;
}

// "cpu[node7]": the batch system chose the nodes.
std::string place_in(const RunSpec& spec) {
  const char* nodes = std::getenv("SLURM_JOB_NODELIST");
  return nodes == nullptr ? std::string() : spec.where + "[" + nodes + "]";
}

// The daemon marks a guest too, but may hear from sbatch only after the job has started. A wrapper that is the job's
// user can't make the mark, and waits for it.
bool mark_as_guest(const RunSpec& spec) {
  const auto runs = spec.calls_folder.substr(0, spec.calls_folder.rfind('/'));
  const auto job = static_cast<std::uint64_t>(number_in_environment("SLURM_JOB_ID"));
  mark_slurm_guest(runs, job, spec.run);
  return is_slurm_guest(runs, job);
}

// Slurm's name of the node may not be the machine's, and its plugins may leave descriptors open.
void leave_slurm_outside(RunSpec& spec) {
  spec.hosts += "127.0.0.1 " + spec.variable("SLURMD_NODENAME") + "\n";
  ::close_range(3, ~0u, CLOSE_RANGE_CLOEXEC);
}

// Nothing when the daemon is gone, and with it the cgroup that it wanted to prepare.
std::optional<std::string> line_from_daemon(const Fd& notify) {
  std::string line;
  for (char byte = 0; ::read(notify.get(), &byte, 1) == 1; line += byte)
    if (byte == '\n') return line;
  return std::nullopt;
}

// The first message says that the job has started. A second says that it has ended, while its results are still copied.
void tell_daemon(const Fd& notify, std::int64_t time_ms) {
  if (notify.valid() && ::write(notify.get(), &time_ms, sizeof time_ms) < 0) {
    // The daemon is gone; the next one reads the claim.
  }
}

void read_exit(pid_t leader, RunStatus& status) {
  int how = 0;
  ::waitpid(leader, &how, 0);
  if (WIFSIGNALED(how)) {
    status.signal = WTERMSIG(how);
    status.code = 128 + status.signal;
  } else {
    status.code = WEXITSTATUS(how);
  }
}

void read_usage(RunStatus& status) {
  rusage usage{};
  ::getrusage(RUSAGE_CHILDREN, &usage);
  const auto us = [](const timeval& time) { return time.tv_sec * std::int64_t{1'000'000} + time.tv_usec; };
  status.cpu_us = us(usage.ru_utime) + us(usage.ru_stime);
  status.memory_peak_kib = usage.ru_maxrss;
}

// A shell whose command was killed may live to say so by its own exit code.
bool is_deadly(const RunStatus& status, int signal) {
  return status.signal == signal || status.code == 128 + signal;
}

// Whatever the script then made of it, as with Slurm: a program that was killed leaves results that look whole.
void read_memory_kills(const MemoryKills& kills, RunStatus& status) {
  const auto why = kills.of_job(is_deadly(status, SIGKILL));
  if (why.empty()) return;
  status.ending = RunEnding::out_of_memory;
  status.reason = why;
}

bool is_unsettled(const RunSpec& spec, const RunStatus& status) {
  if (spec.may_be_preempted || status.suspended_us > 0) return true;
  const bool killed = status.ending == RunEnding::exited && (is_deadly(status, SIGKILL) || is_deadly(status, SIGTERM));
  return killed || status.ending == RunEnding::told_to_end || number_in_environment("SLURM_JOB_NUM_NODES") > 1;
}

// A disk that is full delays the end, and loses nothing: the result waits here.
void keep_status(int control_folder, const char* name, RunStatus status) {
  if (status.ended_ms == 0) status.ended_ms = wall_ms();
  const auto text = status.to_text();
  while (!write_file_at(control_folder, name, text, 0600)) {
    if (errno == ENOENT || errno == ESTALE) return;  // the folder was removed: nobody wants to know
    const timespec second{.tv_sec = 1, .tv_nsec = 0};
    ::nanosleep(&second, nullptr);
  }
}

// The command, or the interpreter of the script.
std::string first_program(const RunSpec& spec) {
  if (spec.launch.setup) return "/bin/sh";
  if (!spec.mounts.entrypoint.empty()) return spec.mounts.entrypoint.front();
  if (spec.script.empty()) return spec.arguments[0];
  auto line = read_file_at(AT_FDCWD, spec.script.c_str(), 256).value_or("");
  line.erase(0, line.find_first_not_of("#! \t"));
  return line.substr(0, line.find_first_of(" \t\n"));
}

void cannot_execute(const RunSpec& spec, int error, RunStatus& status) {
  status.code = error == ENOENT ? 127 : 126;
  const auto what = spec.script.empty() ? said(spec.arguments[0]) : Reason(ReasonCode::script_or_interpreter);
  auto reason = quoting(ReasonCode::cannot_execute, "what", what);
  reason.values.emplace_back("error", std::strerror(error));
  const bool image_lacks_it = error == ENOENT && !spec.mounts.image.empty() && !spec.mounts.is_system;
  status.reason = image_lacks_it ? Reason(ReasonCode::image_lacks_program, {{"program", first_program(spec)}}) : reason;
}

// Call it as soon as the job is dead, so that the wrapper's own look-ups in the job's folder don't count.
void finish_misses(const RunSpec& spec, const MissLayer& misses, RunStatus& status) {
  status.has_all_misses = misses.finish();
  remove_whiteouts_from_home(spec);
  if (status.has_all_misses || status.ending != RunEnding::exited) return;
  status.ending = RunEnding::wrapper_killed;
  status.reason = why_misses_are_lost(spec);
}

// From here on the claim is ours: whatever happens ends in a status.
void run_job(int control_folder, RunSpec& spec, const std::string& refused, Fd& notify, GuestDisk& disk,
             MissLayer& misses, MemoryKills& kills, RunStatus& status) {
  RunGuard guard(control_folder, spec, kills);
  Pulse pulse{.batch_job = number_in_environment("SLURM_JOB_ID"), .where = status.where};
  if (spec.pulse_us > 0) guard.beat(pulse);
  if (guard.must_not_start(status)) return;
  auto problem = refused.empty() ? Reason() : Reason(ReasonCode::scope_refused, {{"said", refused}});
  if (problem.empty()) problem = divide_scope(spec.scope, spec.cgroups);
  JobCards cards(spec);
  UseWatch use(control_folder, spec, cards.known());
  if (problem.empty()) problem = use.check_before_start();
  if (!spec.cards.vendor.empty()) status.started_ms = wall_ms();
  if (problem.empty()) problem = misses.start(control_folder);
  if (problem.empty()) problem = disk.enter(misses);
  // Large inputs take a while, and so may cards.
  if ((disk.logs_folder() >= 0 || !spec.cards.vendor.empty()) && guard.must_not_start(status)) return;
  JobFiles files;
  RunSocket socket(spec);
  give_named_ports(spec);
  if (problem.empty()) problem = cards.give();
  if (problem.empty()) problem = prepare_folder(control_folder, spec, files);
  if (problem.empty() && disk.logs_folder() >= 0) problem = open_streams(disk.logs_folder(), spec, files);
  if (problem.empty()) problem = make_cgroups(spec.cgroups);
  FolderStreams streams(spec, files.output.get(), files.error.get());
  std::optional<FolderAsAtHome> folder;
  if (problem.empty()) folder.emplace(spec, control_folder, disk.logs_folder(), streams);
  GuestInit init;
  if (problem.empty()) problem = init.start(spec, (spec.join_stderr ? files.output : files.error).get());
  Launch launch;
  const auto started_us = boottime_us();
  if (problem.empty()) {
    keep_tmp_link(spec);
    launch = launch_job(spec, files, streams, init, misses);
    problem = launch.failed;
  }
  if (launch.pid < 0) kill_and_reap_all(spec.cgroups, misses.server());
  if (!problem.empty()) {
    status.ending = RunEnding::never_ran;
    status.reason = problem;
    return;
  }
  tell_daemon(notify, status.started_ms);
  if (disk.logs_folder() < 0) notify.reset();
  pulse.started_ms = status.started_ms;
  if (spec.pulse_us > 0) guard.beat(pulse);
  if (launch.exec_error != 0) {
    cannot_execute(spec, launch.exec_error, status);
    return finish_misses(spec, misses, status);
  }
  LimitWatch limits(spec, disk);
  use.job_started(started_us);
  IdleWatch idle(control_folder, spec, disk, kills, files.output.get());
  guard.watch(launch.pid, started_us, socket, streams, limits, idle, use, misses, status);
  kill_group(launch.pid);
  read_exit(launch.pid, status);
  idle.settle(status);
  init.end();
  kill_and_reap_all(spec.cgroups, misses.server());
  finish_misses(spec, misses, status);
  while (streams.copy_some()) continue;
  folder.reset();
  remove_named_ports(spec);
  read_usage(status);
  status.software_changed_ms = software_changed_ms();
  settle_setup(spec, status);
  if (status.ending == RunEnding::exited) read_memory_kills(kills, status);
  if (status.ending == RunEnding::exited) limits.blame(status);
  if (!spec.cards.vendor.empty()) status.ended_ms = wall_ms();  // the wait for the cards is not the job's time
  use.blame_cards(status);
  if (!disk.holds_much()) return;
  if (status.ended_ms == 0) status.ended_ms = wall_ms();
  tell_daemon(notify, status.ended_ms);
}

// The kernel takes some 40 ms to free a disk, so `disk` may outlast the status. A large one goes first: the site may
// need its space for the results.
void leave_disk(std::optional<GuestDisk>& disk, RunStatus& status) {
  const bool is_large = disk->holds_much();
  const bool has_results = disk->leave();
  if (is_large) disk.reset();
  if (has_results || status.ending != RunEnding::exited) return;
  status.ending = RunEnding::machine_restarted;
  status.reason = ReasonCode::disk_full;
}

}  // namespace

int run_wrapper(const char* control_path, int notify_fd, bool waits, const std::vector<CgroupPlan>& of_container) {
  block_signals();
  Fd notify(notify_fd);
  auto refused = std::make_optional<std::string>();
  if (waits) refused = line_from_daemon(notify);
  if (!refused) return wrapper_unusable;
  const Fd control = open_folder(control_path);
  if (!control.valid()) return wrapper_unusable;
  auto text = read_file_at(control.get(), "spec");
  const bool is_users = !text && errno == EACCES && ::geteuid() != 0;
  if (is_users) text = read_file_at(control.get(), user_spec_file);
  if (!text) return wrapper_unusable;
  auto spec = RunSpec::from_text(std::move(*text));
  if (!spec || ::prctl(PR_SET_CHILD_SUBREAPER, 1) != 0) return wrapper_unusable;

  const auto claim = claim_of_this_process(*spec);
  const auto is_ready = [&] { return !spec->isolation.is_guest || mark_as_guest(*spec); };
  const auto attempt = is_users ? ask_for_claim(control.get(), claim, is_ready) : make_claim(control.get(), claim);
  if (attempt != ClaimAttempt::won) return attempt == ClaimAttempt::taken ? wrapper_claim_lost : wrapper_unusable;

  RunStatus status;
  status.has_all_misses = true;  // a job that never starts has missed nothing
  status.started_ms = is_users ? wall_ms() : claim.made_at_ms;
  if (spec->pulse_us > 0) {
    spec->environment = batch_environment(*spec, own_environment());
    if (spec->isolation.is_guest) mark_as_guest(*spec);
    if (spec->isolation.own_steps) leave_slurm_outside(*spec);
    status.where = place_in(*spec);
    status.nodes = number_in_environment("SLURM_JOB_NUM_NODES");
  }
  if (spec->mounts.empty()) drop_missing_folders(spec->search_paths, spec->environment);
  MemoryKills kills(spec->scope, of_container.empty() ? spec->cgroups : of_container);
  std::optional<GuestDisk> disk(std::in_place, *spec);
  MissLayer misses(*spec);
  run_job(control.get(), *spec, *refused, notify, *disk, misses, kills, status);
  leave_disk(disk, status);
  misses.end();  // only now, because the daemon reads the job's folder through its overlay until the disk is left
  if (spec->pulse_us > 0) {
    kill_steps(*spec, claim.wrapper);
    status.unsettled = is_unsettled(*spec, status);
  }
  remove_cgroups(spec->cgroups);
  remove_tmp_link(*spec);
  keep_status(control.get(), is_users ? user_status_file : "status", status);
  notify.reset();
  return spec->pulse_us > 0 ? status.code : wrapper_done;  // a batch system's own records show how the job ended
}

}  // namespace hansa
