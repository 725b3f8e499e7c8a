#include "src/node/shim/mounted_steps.hpp"

#include <sys/stat.h>
#include <sys/wait.h>

#include <cstdio>
#include <cstring>

#include "src/base/os/process_limits.hpp"
#include "src/base/os/unix_socket.hpp"
#include "src/base/os/words.hpp"
#include "src/node/shim/cards/job_cards.hpp"
#include "src/node/shim/namespaces.hpp"
#include "src/node/shim/root/job_root.hpp"
#include "src/node/shim/root/job_view.hpp"
#include "src/node/shim/shared_container.hpp"

namespace hansa {
namespace {

// The server keeps the wrapper's signal mask. The two empty variables tell its steps that they are outside the image.
[[noreturn]] void become_step_server(const RunSpec& spec, int listener) {
  const std::vector<std::string> words{spec.mounts.commands + "/hansa-srun", "--serve-image-steps"};
  const std::vector<std::string> environment{"PATH=" + spec.mounts.commands, std::string(run_mark) + "=" + spec.run,
                                             "HANSA_STEP_SERVER=", "HANSA_SLURM_RUN_FOLDER="};
  ::dup2(listener, 0);
  ::setpgid(0, 0);
  ::execve(words[0].c_str(), c_strings(words).data(), c_strings(environment).data());
  ::_exit(127);
}

// Adds the job's variables that the task lacks: a step started from outside the allocation has none of the image's.
void add_variables_of_job(const RunSpec& job, RunSpec& task) {
  for (const auto& variable : job.environment) {
    const auto name = variable.substr(0, variable.find('='));
    if (!name.starts_with("SLURM") && !name.ends_with("_DEVICES")) task.set_variable(name, job.variable(name));
  }
}

// Takes the variables that Slurm gave this task, but restores those that Hansa's srun and its step server changed.
void take_environment_of_task(RunSpec& spec) {
  const auto job = spec;
  spec.environment.clear();
  for (char** variable = ::environ; *variable != nullptr; ++variable) spec.environment.emplace_back(*variable);
  for (const auto* name : {"SLURM_JOB_NAME", "HANSA_STEP_SERVER", "HANSA_SLURM_RUN_FOLDER"})
    spec.set_variable(name, job.variable(name));
  if (!job.mounts.image.empty() && !spec.variable("HANSA_STEP_SOCKET").empty()) add_variables_of_job(job, spec);
  if (spec.variable("PATH").empty()) spec.set_variable("PATH", job.variable("PATH"));
}

std::string build_root_of_task(const RunSpec& spec) {
  const PrivateView view(view_of(spec));
  const bool has_runtime = !spec.mounts.image.empty() && !spec.mounts.is_system;
  if ((!has_runtime || !view.empty()) && enter_user_namespace()) return std::strerror(errno);
  if (!view.empty() && view.enter()) return std::strerror(errno);
  if (spec.mounts.is_system) return enter_system(spec);
  return has_runtime ? enter_image(spec) : enter_host_root(spec);
}

std::string enter_root_of_task(RunSpec& spec) {
  const auto sockets = spec.variable("PMIX_SERVER_TMPDIR");
  if (!spec.mounts.image.empty()) spec.mounts.of_host.push_back({Bind::writable, sockets, sockets});
  spec.hidden.clear();  // only the script has the private view
  if (const auto problem = JobCards(spec, true).give(); !problem.empty()) return to_text(problem);
  const auto name = "/.container-" + spec.variable("SLURM_STEP_ID") + "-" + spec.variable("SLURM_NODEID");
  return enter_shared_container(spec.tmp_folder + name, [&] { return build_root_of_task(spec); });
}

int fail_task(const std::string& what, const std::string& why, int code) {
  std::fprintf(stderr, "hansa: %s: %s\n", what.c_str(), why.c_str());
  return code;
}

}  // namespace

bool start_step_server(const RunSpec& spec) {
  const auto socket = spec.variable("HANSA_STEP_SERVER");
  if (socket.empty()) return true;
  const Fd listener = unix_socket_at(socket, ::bind);
  const pid_t child = listener.valid() && ::listen(listener.get(), SOMAXCONN) == 0 ? ::fork() : -1;
  if (child != 0) return child > 0 && ::waitpid(child, nullptr, 0) == child;
  if (::fork() == 0) become_step_server(spec, listener.get());
  ::_exit(0);
}

int become_task(char** words) {
  const char *control = words[0], *folder = words[1], *mask = words[2], *limits = words[3];
  char** command = words + 4;
  auto text = read_file_at(open_folder(control).get(), user_spec_file);
  if (!text) text = read_file_at(open_folder(control).get(), "spec");
  auto spec = RunSpec::from_text(text.value_or(""));
  if (!spec) return fail_task(control, "this node can't read the run's folder", 1);
  take_environment_of_task(*spec);
  ::umask(022);
  if (const auto problem = enter_root_of_task(*spec); !problem.empty())
    return fail_task("mounting the job's files on this node failed", problem, 1);
  if (::chdir(folder) != 0) {
    std::fprintf(stderr, "hansa: can't enter %s: the step starts in the job's own folder\n", folder);
    folder = spec->mounts.start.c_str();
    if (::chdir(folder) != 0) return fail_task(folder, std::strerror(errno), 1);
  }
  spec->set_variable("PWD", folder);
  auto environment = c_strings(spec->environment);
  ::environ = environment.data();
  ::umask(static_cast<mode_t>(std::strtoul(mask, nullptr, 10)));
  set_soft_limits(limits);
  ::execvp(*command, command);
  if (errno == ENOENT) ::execv(*command, command);  // srun looks in the folder too
  const int error = errno;
  ::_exit(fail_task(*command, std::strerror(error), error));
}

}  // namespace hansa
