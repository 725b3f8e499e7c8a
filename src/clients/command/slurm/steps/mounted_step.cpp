// A step under Slurm, of a job that has mounts (src/node/shim/mounted_steps.hpp).
#include <sys/stat.h>

#include <filesystem>
#include <fstream>

#include "hansa/types/mount_path.hpp"
#include "src/base/os/find_program.hpp"
#include "src/base/os/process_limits.hpp"
#include "src/clients/command/http/patience.hpp"
#include "src/clients/command/slurm/steps/srun_options.hpp"
#include "src/clients/command/slurm/steps/steps.hpp"

namespace hansa::client {
namespace {

// Translates a path in the job's folder to its place at the host, as Slurm opens a step's files outside the mounts.
std::string path_at_host(const std::string& path, const std::string& run_folder) {
  const auto copy = from_environment("HANSA_FOLDER_COPY");
  return path_is_within(path, copy) ? run_folder + "/work" + path.substr(copy.size()) : path;
}

// The wrapper command to put before each task. It passes on the script's umask. In a job with an image it also passes
// on the script's resource limits, because Slurm's srun runs outside the image and so does not inherit them.
std::vector<std::string> words_before_task(const Args& args, const std::string& run_folder, const std::string& start) {
  const auto mask = ::umask(0);
  ::umask(mask);
  const auto named = args.last("propagate").value_or("");
  const auto limits = from_environment("HANSA_STEP_SERVER").empty() ? "" : soft_limits(named.empty() ? "ALL" : named);
  return {from_environment("HANSA_SLURM_SHIM"), "--task", run_folder + "/control", start, std::to_string(mask),
          limits.empty() ? "NONE" : limits};
}

std::string quoted_for_multi_prog(const std::vector<std::string>& words) {
  std::string text;
  for (const auto& word : words) {
    text += " '";
    for (const char c : word) text += c == '\'' ? "'\\''" : std::string(1, c);
    text += "'";
  }
  return text;
}

// Each line of a --multi-prog file has ranks and then a command. Writes a copy with `before` between the two.
Status rewrite_multi_prog(std::string& path, const std::vector<std::string>& before, const std::string& run_folder) {
  std::ifstream lines(path);
  if (!lines) return not_found("--multi-prog: can't read " + path);
  path = run_folder + "/tmp/.multi-prog-" + random_key();
  std::ofstream rewritten(path);
  bool is_continued = false;
  for (std::string line; std::getline(lines, line); is_continued = line.ends_with('\\')) {
    const auto ranks = line.find_first_not_of(" \t"), after = line.find_first_of(" \t", ranks);
    if (!is_continued && after != std::string::npos && line[ranks] != '#')
      line.insert(after, quoted_for_multi_prog(before));
    rewritten << line << '\n';
  }
  return rewritten.flush() ? success() : internal_error("--multi-prog: can't write " + path);
}

}  // namespace

Status lead_tasks_into_mounts(Args& args, const std::string& run_folder) {
  std::error_code error;
  const auto here = std::filesystem::current_path(error);
  const std::string start = std::filesystem::weakly_canonical(here / args.last("chdir").value_or("."), error);
  const auto before = words_before_task(args, run_folder, start);
  std::erase_if(args.given, [](const auto& given) { return given.first == "chdir" || given.first == "bcast"; });
  for (auto& [name, value] : args.given) value = path_at_host(value, run_folder);
  if (!args.has("job-name")) args.given.emplace_back("job-name", name_of_step(args));
  if (!args.has("multi-prog")) {
    args.words.insert(args.words.begin(), before.begin(), before.end());
  } else if (auto rewritten = rewrite_multi_prog(args.words[0], before, run_folder); !rewritten) {
    return rewritten;
  }
  const bool is_of_image =
      !from_environment("HANSA_STEP_SERVER").empty() && !path_is_within(start, from_environment("SLURM_SUBMIT_DIR"));
  std::filesystem::current_path(is_of_image ? run_folder + "/work" : path_at_host(start, run_folder), error);
  return success();
}

}  // namespace hansa::client
