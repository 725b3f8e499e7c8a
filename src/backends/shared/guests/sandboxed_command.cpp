#include "src/backends/shared/guests/sandboxed_command.hpp"

#include <sys/prctl.h>

#include <csignal>

#include "messages/access.hpp"
#include "src/backends/shared/disk/sweeper.hpp"
#include "src/backends/shared/guests/guest_trial.hpp"
#include "src/backends/shared/run_layout.hpp"
#include "src/backends/shared/run_sight.hpp"
#include "src/base/os/open_volume.hpp"
#include "src/base/os/subprocess.hpp"

namespace hansa {
namespace {

// No pool accounts for the command's memory, so ulimit caps it at 8 GiB.
constexpr const char* command_script = R"(#!/bin/sh
ulimit -d 8388608 2>/dev/null
cd "$1" && exec >"$2" && shift 2 && exec "$@"
)";

// Guest uids go by user name. With the folder as the name, the command gets a uid of its own, and again on a retry.
StartRun run_for(const BackendSettings& settings, const GuestCommand& command) {
  auto run = trial_command(settings, command_script, command.network);
  run.request.edit().user = command.folder;
  run.request.edit().resources.time_limit = forever;
  run.rights.reachable = command.reachable;
  return run;
}

// Unlike a job, the command sees none of the site's data sets, modules and shared folders.
void give_only_its_own(const GuestCommand& command, RunSpec& spec) {
  spec.arguments = {command.folder, command.output};
  spec.arguments.insert(spec.arguments.end(), command.words.begin(), command.words.end());
  spec.environment = command.environment;
  spec.set_variable("HOME", spec.tmp_folder);
  spec.set_variable(std::string(run_mark), spec.run);
  spec.socket.clear();
  spec.shown = {command.folder};
  spec.isolation.read_only = {command.words.front()};
  spec.grace_us = 0;
}

Status run_laid_out(const std::string& shim, const std::string& control_path, const GuestCommand& command) {
  const auto wrapper = run_subprocess(
      {.words = {shim, control_path}, .before_exec = [] { ::prctl(PR_SET_PDEATHSIG, SIGTERM); }}, [&](pid_t pid) {
        if (!command.goes_on()) ::kill(pid, SIGTERM);  // SIGKILL would end the wrapper but not the command
        return true;
      });
  const auto control = open_folder(control_path);
  const auto sight = see_run(control.get());
  const auto& status = sight.status;
  if (sight.standing == Standing::ended && status.ending == RunEnding::exited && status.code == 0) return success();
  const auto printed =
      wrapper.err + read_file_at(control.get(), "stdout", 16u << 20).value_or("") + status.reason.text();
  return internal_error(printed.substr(printed.size() - std::min<std::size_t>(printed.size(), 8'192)));
}

}  // namespace

Status run_in_sandbox(BackendSettings settings, const Account& of_guests, const GuestCommand& command) {
  auto& sandbox = settings.own.of<SandboxSettings>();
  sandbox.has_ids = ::geteuid() == 0 && machine_has_ids(sandbox);
  const auto run = run_for(settings, command);
  if (!is_sandboxed(settings, run)) return internal_error(ReasonCode::host_has_no_sandbox);
  const RunFolders folders(settings.state_folder);
  RunLayout layout(settings, of_guests, folders);
  const auto payload = payload_of(run).value();
  auto spec = layout.specify(run, payload, false);
  if (!spec) return spec.error();
  describe_sandbox(settings, run, *spec);
  spec->preparation.clear();
  give_only_its_own(command, *spec);
  if (spec->switch_user &&
      (::chown(command.folder.c_str(), spec->uid, spec->gid) != 0 || !open_volume_to(command.folder, spec->uid)))
    return internal_error({ReasonCode::folder_not_given, {{"error", std::strerror(errno)}}});
  auto done = layout.lay_out(run, payload, *spec);
  // Prefer the wrapper beside this program: the configured one may be built for the architecture of a cluster's nodes.
  const auto own_shim = find_shim("");
  if (done) done = run_laid_out(own_shim ? *own_shim : settings.shim_path, folders.control_of(run.run), command);
  close_volume_to(command.folder, spec->uid);
  delete_folder(folders.of(run.run));
  return done;
}

}  // namespace hansa
