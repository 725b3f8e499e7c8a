#include "src/node/shim/root/mount_trial.hpp"

#include <grp.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <array>
#include <cstring>
#include <filesystem>

#include "src/base/os/find_program.hpp"
#include "src/base/os/shared_with_children.hpp"
#include "src/node/run/search_paths.hpp"
#include "src/node/shim/misses/miss_overlays.hpp"
#include "src/node/shim/namespaces.hpp"
#include "src/node/shim/root/job_root.hpp"
#include "src/node/shim/root/new_root.hpp"
#include "src/node/shim/sandbox/sandbox_trial.hpp"

namespace hansa {
namespace {

// setuid() clears the dumpable flag. It is set again, because only a dumpable process may write its own uid_map.
bool become_trial_user(const char* user, const char* group) {
  const auto number = [](const char* text) { return static_cast<uid_t>(std::strtoul(text, nullptr, 10)); };
  return ::geteuid() != 0 ||
         (::setgroups(0, nullptr) == 0 && ::setgid(number(group)) == 0 && ::setuid(number(user)) == 0 &&
          ::prctl(PR_SET_DUMPABLE, 1) == 0 && ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0);
}

std::string enter_image_in_child(const RunSpec& spec) {
  const auto problem = share_with_children<std::array<char, 512>>();
  const pid_t child = problem ? ::fork() : -1;
  if (child < 0) return std::strerror(errno);
  if (child == 0) {
    enter_image(spec).copy(problem->data(), problem->size() - 1);
    ::_exit(0);
  }
  int status = 0;
  ::waitpid(child, &status, 0);
  return status == 0 ? problem->data() : "the trial was killed";
}

std::string try_runtime(const std::string& runtime, bool as_root = false) {
  RunSpec spec;
  spec.launch.is_root_inside = as_root;
  spec.tmp_folder = "/tmp/hansa-trial-" + random_name();
  spec.mounts.image = spec.tmp_folder + "-image";
  spec.mounts.runtime = runtime;
  const bool has_folders = ::mkdir(spec.tmp_folder.c_str(), 0700) == 0 && ::mkdir(spec.mounts.image.c_str(), 0700) == 0;
  auto problem = has_folders ? enter_image_in_child(spec) : std::string("/tmp: ") + std::strerror(errno);
  std::error_code ignored;
  for (const auto& folder : {spec.tmp_folder, spec.mounts.image}) std::filesystem::remove_all(folder, ignored);
  return problem;
}

void try_runtimes(char** names, FieldText& out) {
  const auto search_path = from_environment("PATH") + ":" + std::string(default_path);
  std::string problems;
  for (; *names != nullptr; ++names) {
    const std::string name = *names;
    const auto runtime = name.starts_with('/') ? name : find_program(name, search_path);
    const auto problem = runtime.empty() ? name + " is not installed" : try_runtime(runtime);
    if (problem.empty()) {
      out.add("root_inside", try_runtime(runtime, true).empty());
      return out.add("runtime", runtime);
    }
    problems += (problems.empty() ? "" : "; ") + problem;
  }
  out.add("problem", problems);
}

}  // namespace

int try_mounts(char** words) {
  if (::chdir("/") != 0 || !become_trial_user(words[0], words[1])) return 1;
  FieldText out;
  out.add("folders", can_enter_mounts());
  try_sandbox(out);
  out.add("miss_layers", user_can_mount_miss_layers());
  const auto apptainer = find_program("apptainer", std::string(default_path));  // where any job finds it
  if (std::error_code gone; !apptainer.empty() && try_runtime(apptainer).empty())
    out.add("apptainer", std::filesystem::canonical(apptainer, gone).string());
  try_runtimes(words + 2, out);
  return write_all(1, out.text()) ? 0 : 1;
}

}  // namespace hansa
