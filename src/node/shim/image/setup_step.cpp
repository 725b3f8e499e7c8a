#include "src/node/shim/image/setup_step.hpp"

#include <fcntl.h>
#include <ftw.h>
#include <grp.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <cstdio>
#include <tuple>

#include "src/base/text/shell_quoted.hpp"
#include "src/node/shim/namespaces.hpp"

namespace hansa {
namespace {

constexpr std::string_view setup_shell_name = "hansa-setup";

// Sources a SIF image's environment scripts. They reset PATH, so the folder of the job's commands is put first again.
constexpr const char* sif_lines = R"sh(
[ -n "$BASH_VERSION" ] || alias source=.
hansa_read() { for hansa_file in /.singularity.d/env/*.sh; do [ ! -f "$hansa_file" ] || . "$hansa_file"; done; }
hansa_commands=${PATH%%:*}
hansa_read
set +eu
PATH=$hansa_commands:$PATH
)sh";

// If pip can't write to its Python it installs for the user, which a venv forbids: PIP_PREFIX avoids that. The sleep
// lets the file system's clock tick, so that all the step's files are older than the mark "-done" or "-failed".
constexpr const char* setup_lines = R"sh(
hansa_setup=$1; shift
export PATH="${PATH%%:*}:$hansa_own/bin:$hansa_own/local/bin:$PATH:$HOME/.local/bin"
[ -n "$PYTHONUSERBASE$HANSA_WORKSPACE" ] || [ -d "$HOME/.local/lib" ] || export PYTHONUSERBASE="$hansa_own"
if [ ! -e "$hansa_own-done" ]; then
  mkdir -p "$hansa_own/bin" 2>/dev/null
  (
    export HANSA_SETUP_PREFIX="$hansa_own" PYTHONUSERBASE="$hansa_own" PIP_BREAK_SYSTEM_PACKAGES=1
    [ ! -d "$VIRTUAL_ENV" ] || [ -w "$VIRTUAL_ENV" ] || export PIP_PREFIX="$hansa_own"
    exec "${BASH:-/bin/sh}" -ec "$hansa_setup" setup
  )
  hansa_code=$?
  sleep 0.02 2>/dev/null
  if [ $hansa_code != 0 ]; then
    echo "hansa: the setup step failed with exit code $hansa_code" >&2
    true >"$hansa_own-failed"
    exit $hansa_code
  fi
  true >"$hansa_own-done"
fi
for hansa_folder in "$hansa_own"/lib*/python*/site-packages; do
  [ ! -d "$hansa_folder" ] || export PYTHONPATH="$hansa_folder${PYTHONPATH:+:$PYTHONPATH}"
done
)sh";

bool has_setup(const RunSpec& spec) {
  return spec.launch.setup && !spec.launch.setup->empty();
}

std::string setup_folder(const RunSpec& spec) {
  return spec.tmp_folder + "/.setup";
}

timespec end_of_setup;  // nftw() takes no context

int remove_if_of_setup(const char* path, const struct stat* facts, int kind, FTW* place) {
  const auto& changed = facts->st_ctim;
  if (kind != FTW_NS && place->level > 0 &&
      std::tie(changed.tv_sec, changed.tv_nsec) < std::tie(end_of_setup.tv_sec, end_of_setup.tv_nsec))
    std::remove(path);
  return 0;
}

// Deletes in a child process with the rights of the job's user, because the job controls what is in its home.
void clear_home_of_setup(const RunSpec& spec) {
  const pid_t child = fork_with(0);
  if (child > 0) ::waitpid(child, nullptr, 0);
  if (child != 0) return;
  const auto become = [&] {
    return ::setgroups(0, nullptr) == 0 && ::setgid(spec.gid) == 0 && ::setuid(spec.uid) == 0;
  };
  const Fd home(::open(spec.home_folder.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW));
  if (::fchdir(home.get()) == 0 && (!spec.switch_user || become()))
    ::nftw(".", remove_if_of_setup, 16, FTW_PHYS | FTW_DEPTH | FTW_MOUNT);
  ::_exit(0);
}

}  // namespace

void run_after_setup(const RunSpec& spec, std::vector<std::string>& arguments) {
  arguments.insert(arguments.begin(), spec.mounts.entrypoint.begin(), spec.mounts.entrypoint.end());
  std::string lines = spec.variable("HANSA_IMAGE").find(".sif@") == std::string::npos ? "" : sif_lines;
  if (has_setup(spec)) {
    lines += "hansa_own=" + shell_quoted(setup_folder(spec)) + setup_lines;
    arguments.insert(arguments.begin(), spec.launch.setup.value_or(""));
  }
  if (lines.empty()) return;
  arguments.insert(arguments.begin(), {"/bin/bash", "-c", lines + R"(exec "$@")", std::string(setup_shell_name)});
}

void choose_setup_shell(std::vector<char*>& arguments) {
  static char plain_shell[] = "/bin/sh";
  if (arguments.size() > 4 && arguments[3] == setup_shell_name && ::access(arguments[0], X_OK) != 0)
    arguments[0] = plain_shell;
}

void settle_setup(const RunSpec& spec, RunStatus& status) {
  if (!has_setup(spec)) return;
  struct stat mark {};
  const bool has_failed = ::lstat((setup_folder(spec) + "-failed").c_str(), &mark) == 0;
  if (!has_failed && ::lstat((setup_folder(spec) + "-done").c_str(), &mark) != 0) return;
  if (has_failed && status.ending == RunEnding::exited && status.code != 0)
    status.reason = Reason(ReasonCode::setup_failed, {{"code", status.code}});
  end_of_setup = mark.st_ctim;
  if (!spec.home_folder.empty() && spec.home_folder != spec.work_folder) clear_home_of_setup(spec);
}

}  // namespace hansa
