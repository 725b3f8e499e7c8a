#include "src/node/shim/job_launch.hpp"

#include <fcntl.h>
#include <grp.h>
#include <sched.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <string_view>

#include "hansa/types/site_abilities.hpp"
#include "src/base/os/file_identity.hpp"
#include "src/base/os/process_limits.hpp"
#include "src/base/os/shared_with_children.hpp"
#include "src/base/os/time_slice.hpp"
#include "src/base/os/words.hpp"
#include "src/node/run/search_paths.hpp"
#include "src/node/shim/as_at_home.hpp"
#include "src/node/shim/image/image_layer.hpp"
#include "src/node/shim/image/lasting_packages.hpp"
#include "src/node/shim/image/setup_step.hpp"
#include "src/node/shim/limits/limit_watch.hpp"
#include "src/node/shim/mounted_steps.hpp"
#include "src/node/shim/namespaces.hpp"
#include "src/node/shim/root/job_root.hpp"
#include "src/node/shim/root/job_view.hpp"
#include "src/node/shim/run_cgroups.hpp"
#include "src/node/shim/sandbox/call_filter.hpp"

namespace hansa {
namespace {

Reason problem(ReasonId code) {
  return {code, {{"error", std::strerror(errno)}}};
}

struct ChildReport {
  pid_t leader = -1;  // of a job that joins an init
  int exec_error = 0;
  int setup_error = 0;
  ReasonId setup_step = ReasonCode::none;
  char setup_text[512] = {};  // says more than setup_error
};

// What the child needs, made before vfork: between vfork and exec nothing may be allocated. Only a job with
// mounts or a filter has memory of its own there.
struct Child {
  const RunSpec& spec;
  const JobFiles& files;
  FolderStreams& streams;
  const PrivateView& view;
  std::vector<std::string> cgroup_files;
  std::vector<char*> arguments;
  std::vector<char*> environment;
  std::array<std::string, 2> own_tmp;  // the better one first
  std::string folder_warning;
  TextPairs system_files;
  pid_t wrapper;  // as the job sees it
  const GuestInit& init;
  const MissLayer& misses;
  ChildReport& report;
  std::vector<std::string> variables = {};  // of a job with mounts
  bool has_layer = false;
  bool is_in_system = false;
};

// Raw calls: glibc's wrappers would look for other threads.
bool become_user(const RunSpec& spec) {
  if (::syscall(SYS_setgroups, spec.groups.size(), spec.groups.data()) != 0) return false;
  if (::syscall(SYS_setresgid, spec.gid, spec.gid, spec.gid) != 0) return false;
  if (::syscall(SYS_setresuid, spec.uid, spec.uid, spec.uid) != 0) return false;
  // No set-uid program gives a job more than its user has, or frees it from dying with its wrapper.
  return ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0;
}

bool connect_streams(const JobFiles& files) {
  const int error = files.error.valid() ? files.error.get() : files.output.get();
  return ::dup2(files.null_input.get(), 0) == 0 && ::dup2(files.output.get(), 1) == 1 && ::dup2(error, 2) == 2;
}

void reset_signals() {
  ::signal(SIGPIPE, SIG_DFL);
  sigset_t none;
  ::sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
}

// Where the kernel makes a group of each session (autogroup), niceness counts within a session only, and it is the
// session's own that counts beside the daemon.
void stand_back(int nice) {
  ask_for_slice(usual_slice_ns);
  if (::getpriority(PRIO_PROCESS, 0) < nice) ::setpriority(PRIO_PROCESS, 0, nice);
  const int group = nice > 0 ? ::open("/proc/self/autogroup", O_WRONLY | O_CLOEXEC) : -1;
  if (group < 0) return;
  const char digits[] = {static_cast<char>('0' + nice / 10), static_cast<char>('0' + nice % 10)};
  [[maybe_unused]] const auto written = ::write(group, digits, sizeof digits);  // a wish: refused, it changes nothing
  ::close(group);
}

// The daemon opens more files than programs that use select() can, and a service may leave core files of any size. A
// job can raise its limits again (ulimit).
void take_usual_limits(const RunSpec& spec) {
  constexpr rlim_t usual_stack = 8 << 20;
  if (spec.open_files <= 0) return;
  take_limits_of_jobs(static_cast<std::uint64_t>(spec.open_files));
  rlimit stack{};
  if (::getrlimit(RLIMIT_STACK, &stack) == 0 && stack.rlim_cur < usual_stack) set_soft_limit(RLIMIT_STACK, usual_stack);
}

// Root mounts parts of the temporary folder, so the job's user gets that folder only afterwards.
std::optional<ReasonId> isolate(Child& child) {
  const auto& spec = child.spec;
  if (const auto step = child.init.exists() ? std::nullopt : enter_user_namespace()) return step;
  if (const auto step = child.view.enter()) return step;
  child.has_layer = spec.mounts.has_layer && mount_image_layer(spec);
  if (spec.mounts.has_layer && spec.launch.writes_image && !child.has_layer) return ReasonCode::image_not_entered;
  if ((spec.isolation.locks_cgroups && !forbid_cgroup_namespaces()) ||
      (spec.isolation.own_sockets && !forbid_foreign_sockets()))
    return ReasonCode::isolation_failed;
  if (spec.switch_user && ::lchown(spec.tmp_folder.c_str(), spec.uid, spec.gid) != 0)
    return ReasonCode::folder_not_given;
  return std::nullopt;
}

bool goes_well(const std::string& complaint, ChildReport& report) {
  return complaint.copy(report.setup_text, sizeof report.setup_text - 1) == 0;
}

std::optional<ReasonId> mount_system(Child& child) {
  if (const auto step = child.view.empty() ? enter_user_namespace() : std::nullopt) return step;
  child.is_in_system = goes_well(enter_system(child.spec, &child.misses), child.report);
  return child.is_in_system ? std::nullopt : std::optional<ReasonId>(ReasonCode::own_files_not_mounted);
}

// Root mounts a system while it still can. Others do so later, because their step server must stay outside.
std::optional<ReasonId> mount_on_host(Child& child) {
  if (child.spec.mounts.is_system && ::geteuid() == 0) return mount_system(child);
  if (child.spec.mounts.empty() || !child.spec.mounts.image.empty()) return std::nullopt;
  if (const auto step = child.view.empty() ? enter_user_namespace() : std::nullopt) return step;
  if (!goes_well(enter_host_root(child.spec, &child.misses), child.report)) return ReasonCode::own_files_not_mounted;
  return std::nullopt;
}

// As the job's user, whose streams are open by now: they may lie where an image does not reach.
std::optional<ReasonId> start_in_mounts(Child& child) {
  const auto& spec = child.spec;
  const auto outer_user = std::to_string(::geteuid());
  if (!start_step_server(spec)) return ReasonCode::process_not_created;
  if (spec.mounts.is_system) {
    if (const auto step = child.is_in_system ? std::nullopt : mount_system(child)) return step;
  } else if (!spec.mounts.image.empty() && !goes_well(enter_image(spec, child.has_layer), child.report)) {
    return ReasonCode::image_not_entered;
  }
  if (child.has_layer) send_pip_to_workspace(spec);
  if (::chdir(spec.mounts.start.c_str()) != 0) return ReasonCode::workdir_not_entered;
  link_into_home(spec);
  link_to_mounts(spec);
  child.variables = spec.environment;
  if (spec.launch.is_root_inside) child.variables.push_back("HANSA_STEP_OUTER_UID=" + outer_user);
  drop_missing_folders(spec.search_paths, child.variables);
  child.environment = c_strings(child.variables);
  return std::nullopt;
}

// The step that failed, with errno.
std::optional<ReasonId> set_up(Child& child) {
  if (::setpgid(0, 0) != 0) return ReasonCode::group_not_created;
  if (!enter_cgroups(child.cgroup_files)) return ReasonCode::job_cgroup_not_entered;
  stand_back(child.spec.nice);
  take_usual_limits(child.spec);
  if (!connect_streams(child.files)) return ReasonCode::streams_not_connected;
  if (!child.view.empty()) {
    if (const auto step = isolate(child)) return step;
  }
  if (const auto step = mount_on_host(child)) return step;
  if (::chdir(child.spec.start_folder.c_str()) != 0) return ReasonCode::workdir_not_entered;
  if (child.spec.switch_user && !become_user(child.spec)) return ReasonCode::user_not_switched;
  if (child.spec.isolation.gains_no_rights && ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0)
    return ReasonCode::isolation_failed;
  if (::geteuid() == 0 && !child.spec.stays_root) return ReasonCode::root_not_dropped;
  if (::prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || ::getppid() != child.wrapper) return ReasonCode::wrapper_not_bound;
  ::umask(child.spec.launch.umask.value_or(022));
  const auto& folder = child.spec.submit_folder;
  if (!folder.empty() && ::chdir(folder.c_str()) != 0) return ReasonCode::folder_not_entered;
  if (!folder.empty() && folder_is_gone(".", child.spec.submit_folder_id))
    return errno = ENOENT, ReasonCode::folder_not_entered;
  child.streams.open();
  return child.spec.mounts.empty() ? std::nullopt : start_in_mounts(child);
}

// The user's TMPDIR stays where the job's user can write to it.
void choose_tmp(Child& child) {
  constexpr std::string_view name = "TMPDIR=";
  for (auto& variable : child.environment) {
    if (variable == nullptr || !std::string_view(variable).starts_with(name)) continue;
    for (auto& own : child.own_tmp) {
      if (::access(variable + name.size(), W_OK | X_OK) != 0) variable = own.data();
    }
  }
}

// Only as the job's user. Slurm too runs a job whose folder is missing, and says so in its log. A script that is
// reached by a relative path would not be found from there.
void enter_users_folder(const Child& child) {
  const auto& spec = child.spec;
  const bool can_leave = spec.script.empty() || spec.script.front() == '/';
  if (spec.users_folder.empty() || (can_leave && ::chdir(spec.users_folder.c_str()) == 0)) return;
  [[maybe_unused]] const auto written = ::write(2, child.folder_warning.data(), child.folder_warning.size());
}

// The shell becomes the job, so that signals and the exit code are the job's own.
void run_after(const std::string& preparation, std::vector<std::string>& arguments) {
  const char* line =
      R"(hansa_lines=$1 hansa_job=("${@:2}"); set --; . <(echo "$hansa_lines"); exec -- "${hansa_job[@]}")";
  arguments.insert(arguments.begin(), {"/bin/bash", "--norc", "-c", line, "backend.environment", preparation});
}

[[noreturn]] void fail_setup(ReasonId step, ChildReport& report) {
  report.setup_error = errno != 0 ? errno : EPERM;
  report.setup_step = step;
  ::_exit(126);
}

// The job fails, not its start: no other host would find the folder.
void enter_image_workdir(const Child& child) {
  const auto& folder = child.spec.launch.image_workdir;
  if (!folder || child.spec.mounts.image.empty() || ::chdir(folder->c_str()) == 0) return;
  const char* why = std::strerror(errno);
  for (const char* part : {"hansa: --container-workdir=", folder->c_str(), ": ", why, "\n"}) write_all(2, part);
  ::_exit(1);
}

// Only a new process can enter a PID namespace. It becomes the wrapper's child, and this one ends after its exec.
void go_on_beside_init(const Child& child) {
  if (!child.init.join()) fail_setup(ReasonCode::isolation_failed, child.report);
  const pid_t leader = fork_with(CLONE_PARENT | CLONE_VFORK);
  if (leader == 0) return;
  if (leader < 0) fail_setup(ReasonCode::process_not_created, child.report);
  child.report.leader = leader;
  ::_exit(0);
}

[[noreturn]] void run_child(Child& child) {
  if (child.init.exists()) go_on_beside_init(child);
  if (const auto step = set_up(child)) fail_setup(*step, child.report);
  if (!filter_calls(child.spec.isolation.call_filter)) fail_setup(ReasonCode::isolation_failed, child.report);
  if (child.spec.is_root_in_image() && !pretend_other_users()) fail_setup(ReasonCode::isolation_failed, child.report);
  tell_missing_system_files(child.system_files);
  child.misses.count_from_now();
  enter_users_folder(child);
  enter_image_workdir(child);
  choose_setup_shell(child.arguments);
  choose_tmp(child);
  reset_signals();
  if (const auto& limits = child.spec.launch.limits) set_soft_limits(*limits);
  limit_processes(child.spec);
  ::environ = child.environment.data();  // also where execvp finds the job's own PATH
  ::execvp(child.arguments[0], child.arguments.data());
  child.report.exec_error = errno;
  ::_exit(127);
}

// Not inlined: the child runs on this frame's copy of nothing but `child`.
[[gnu::noinline]] pid_t spawn(Child& child) {
  errno = 0;
  const bool allocates = !child.spec.mounts.empty() || child.spec.isolation.call_filter != CallFilter::none;
  const pid_t pid = !allocates || child.init.exists() ? ::vfork() : fork_with(CLONE_VFORK);
  if (pid == 0) run_child(child);
  if (pid < 0 || !child.init.exists()) return pid;
  ::waitpid(pid, nullptr, 0);
  return child.report.leader;
}

}  // namespace

void take_limits_of_jobs(std::uint64_t open_files) {
  set_soft_limit(RLIMIT_NOFILE, open_files);
  set_soft_limit(RLIMIT_CORE, 0);
}

bool take_share_of_job(const RunSpec& spec) {
  stand_back(spec.nice);
  take_usual_limits(spec);
  return enter_cgroups(process_files(spec.cgroups));
}

bool become_user_of_job(const RunSpec& spec) {
  return become_user(spec);
}

Launch launch_job(const RunSpec& spec, const JobFiles& files, FolderStreams& streams, const GuestInit& init,
                  const MissLayer& misses) {
  std::vector<std::string> arguments = spec.arguments;
  if (!spec.script.empty()) arguments.insert(arguments.begin(), spec.script);
  if (arguments.empty()) return {.failed = ReasonCode::nothing_to_start};
  run_after_setup(spec, arguments);
  if (!spec.preparation.empty()) run_after(spec.preparation, arguments);
  const PrivateView view(view_of(spec));
  const auto report = share_with_children<ChildReport>();
  if (!report) return {.failed = problem(ReasonCode::process_not_created)};
  Child child{
      .spec = spec,
      .files = files,
      .streams = streams,
      .view = view,
      .cgroup_files = process_files(spec.cgroups),
      .arguments = c_strings(arguments),
      .environment = c_strings(spec.environment),
      .own_tmp = {"TMPDIR=" + spec.short_tmp, "TMPDIR=" + spec.tmp_folder},
      .folder_warning = "hansa: can't enter " + spec.users_folder + " at this host: the job starts in its own folder\n",
      .system_files = pairs_in(spec.variable(system_files_variable)),
      .wrapper = spec.isolation.own_processes ? 0 : ::getpid(),
      .init = init,
      .misses = misses,
      .report = *report};
  char** const own_environment = ::environ;
  const pid_t pid = spawn(child);
  const int spawn_error = errno;
  ::environ = own_environment;
  if (report->setup_error != 0) {
    const char* text = report->setup_text[0] != '\0' ? report->setup_text : std::strerror(report->setup_error);
    return {.failed = {report->setup_step, {{"error", text}}}};
  }
  if (pid < 0) return {.failed = {ReasonCode::process_not_created, {{"error", std::strerror(spawn_error)}}}};
  streams.take();
  return {.pid = report->exec_error == 0 ? pid : -1, .exec_error = report->exec_error};
}

}  // namespace hansa
