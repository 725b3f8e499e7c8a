// Process 1 of the job's container. The job has the same user, but can neither signal nor trace it.
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/wait.h>

#include <filesystem>

#include "src/base/os/find_program.hpp"
#include "src/base/os/slurm_commands.hpp"
#include "src/base/os/step_log.hpp"
#include "src/base/os/unix_socket.hpp"
#include "src/node/channel/tcp.hpp"
#include "src/node/pod/container_variables.hpp"
#include "src/node/pod/pod_programs.hpp"
#include "src/node/pod_link/messages.hpp"
#include "src/node/pod_link/pod_layout.hpp"
#include "src/node/shim/image/lasting_packages.hpp"
#include "src/node/shim/root/job_root.hpp"
#include "src/node/shim/run_steps.hpp"
#include "src/node/shim/wrapper.hpp"

namespace hansa::kubernetes {
namespace {

void link_commands() {
  std::error_code ignored;
  for (const std::string name : slurm_commands) {
    for (const auto& link : {name, "hansa-" + name})
      std::filesystem::create_symlink("hansa", in_pod::programs + ("/" + link), ignored);
  }
}

// Makes this pod serve srun's tasks instead of the script. It gets a longer time limit, to outlast the script's pod.
void make_task_server(RunSpec& spec) {
  spec.script.clear();
  spec.arguments = {in_pod::pod_program, "--serve-tasks"};
  spec.warn_signal = spec.notice_signal = 0;
  if (spec.time_limit_us > 0) spec.time_limit_us += other_pods_outlast_us;
}

// Removes from the spec the mounts and devices that the kubelet has already set up, so that the wrapper skips them.
void leave_view_to_kubelet(RunSpec& spec) {
  std::error_code ignored;  // on failure, the wrapper reports that it can't enter the folder
  std::filesystem::create_directories(spec.start_folder, ignored);
  send_pip_to_workspace(spec);
  spec.mounts = {.entrypoint = spec.mounts.entrypoint};
  spec.cards.are_given = true;
  spec.cards.must_be_unused = false;  // a cluster may share or divide its cards
  spec.launch.image_workdir.reset();
  spec.launch.is_root_inside = spec.launch.writes_image = {};
}

class JobInit {
 public:
  JobInit() {
    sigset_t all;
    ::sigfillset(&all);
    ::sigprocmask(SIG_SETMASK, &all, nullptr);
    signals_ = Fd(::signalfd(-1, &all, SFD_CLOEXEC | SFD_NONBLOCK));
    ::prctl(PR_SET_DUMPABLE, 0);
  }

  int run() {
    link_commands();
    has_ended_ = !find_agent();
    while (!has_ended_ && boottime_us() < dead_by_us_) {
      pollfd waits[] = {{signals_.get(), POLLIN}, {agent_.get(), POLLIN}};
      if (::poll(waits, 2, 500) == 0) note_steps();
      if (waits[0].revents != 0) take_signals();
      if (waits[1].revents != 0) take_word();
    }
    ::kill(-1, SIGKILL);
    while (::wait(nullptr) > 0) continue;
    leave_for_agent(read_step_log(step_log()));
    if (has_status_) send_exactly(agent_.get(), &status_is_written, sizeof status_is_written);
    return 0;
  }

 private:
  // Gives up after three minutes: the agent may have ended, and a kubelet may never stop a pod that was force-deleted.
  bool find_agent() {
    constexpr std::int64_t patience_us = 180'000'000;
    const auto until_us = boottime_us() + patience_us;
    for (int pause_ms = 10; boottime_us() < std::min(until_us, dead_by_us_); pause_ms = std::min(pause_ms + 1, 500)) {
      agent_ = unix_socket_at(in_pod::init_socket, ::connect);
      if (agent_.valid()) return true;
      pollfd wait{signals_.get(), POLLIN};
      if (::poll(&wait, 1, pause_ms) > 0) take_signals();
    }
    return false;
  }

  void take_signals() {
    for (signalfd_siginfo signal{}; ::read(signals_.get(), &signal, sizeof signal) > 0;) {
      if (signal.ssi_signo == SIGTERM && signal.ssi_pid == 0) terminate();  // from outside the container
    }
    int how = 0;
    for (pid_t pid = 0; (pid = ::waitpid(-1, &how, WNOHANG | WUNTRACED)) > 0;) {
      if (pid != wrapper_) continue;
      if (WIFSTOPPED(how)) ::kill(wrapper_, SIGCONT);
      has_ended_ = !WIFSTOPPED(how);
      has_status_ = WIFEXITED(how) && WEXITSTATUS(how) == wrapper_done;
    }
  }

  void take_word() {
    char word = 0;
    if (::read(agent_.get(), &word, 1) != 1) has_ended_ = true;
    if (word == word_to_start) start_wrapper();
    if (word == word_to_terminate) terminate();
    if (wrapper_ <= 0) return;
    if (word == word_of_signals) ::kill(wrapper_, wake_signal);
    if (word >= first_stop && word <= '9') ::sigqueue(wrapper_, stop_signal, {.sival_int = word - first_stop});
  }

  void terminate() {
    if (wrapper_ > 0) ::kill(wrapper_, SIGTERM);
    const auto grace_us = std::max(spec_.grace_us, spec_.term_notice_us);
    dead_by_us_ = std::min(dead_by_us_, boottime_us() + (wrapper_ > 0 ? grace_us + ending_margin_us / 2 : 0));
  }

  void start_wrapper() {
    spec_ = RunSpec::from_text(read_file_at(control_.get(), user_spec_file).value_or("")).value_or(RunSpec{});
    add_container_variables(::environ, spec_);
    if (from_environment("HANSA_POD_INDEX") != "0") make_task_server(spec_);
    link_into_home(spec_);
    leave_view_to_kubelet(spec_);
    write_file_at(control_.get(), "spec", spec_.to_text(), 0600);
    wrapper_ = ::fork();
    if (wrapper_ < 0) has_ended_ = true;
    if (wrapper_ != 0) return;
    ::setsid();
    ::_exit(run_wrapper(in_pod::control, agent_.release(), false,
                        {{.folder = "/sys/fs/cgroup", .oom_file = "memory.events"},
                         {.folder = "/sys/fs/cgroup/memory", .oom_file = "memory.oom_control"}}));
  }

  void note_steps() const {
    const auto facts = wrapper_ > 0 ? process_facts(wrapper_) : std::nullopt;
    if (!facts || ::access(spec_.variable("HANSA_STEPS").c_str(), F_OK) != 0) return;
    const RunMarks marks{.run = spec_.run, .wrapper = {wrapper_, facts->start_ticks, read_boot_id()}};
    leave_for_agent(with_ended_steps(steps_among(marks), step_log()));
  }

  std::string step_log() const { return step_log_beside(spec_.variable("HANSA_STEPS")); }
  void leave_for_agent(const RunSteps& steps) const {
    write_file_at(control_.get(), "steps", steps_as_text(steps), 0600);
  }

  const Fd control_ = open_folder(in_pod::control);
  Fd signals_;
  Fd agent_;
  RunSpec spec_;
  pid_t wrapper_ = 0;
  bool has_ended_ = false;
  bool has_status_ = false;
  std::int64_t dead_by_us_ = INT64_MAX;
};

}  // namespace

// Runs only as process 1 of a container: anywhere else, the final kill(-1) would hit all of the user's processes.
int run_job_init() {
  return ::getpid() == 1 ? JobInit().run() : 2;
}

}  // namespace hansa::kubernetes
