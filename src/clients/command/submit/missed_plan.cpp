#include "src/clients/command/submit/missed_plan.hpp"

#include <algorithm>
#include <filesystem>

#include "hansa/types/job_home.hpp"
#include "hansa/types/mount_path.hpp"
#include "hansa/types/translation.hpp"
#include "src/api/job_options/shell_words.hpp"
#include "src/base/os/find_program.hpp"
#include "src/clients/command/submit/mount_groups.hpp"
#include "src/clients/command/submit/personal_settings.hpp"
#include "src/clients/command/submit/written_passwords.hpp"
#include "src/files/files.hpp"
#include "src/files/inputs/credentials.hpp"
#include "src/files/inputs/ignore_files.hpp"
#include "src/files/mounts/mount_layout.hpp"
#include "src/files/paths.hpp"

namespace hansa::client {
namespace {

bool is_folder_on_disk(const std::string& path) {
  std::error_code error;
  return std::filesystem::is_directory(path, error);
}

// A folder such as /scratch, /scratch/ana or ~/tmp. The files and folders inside it may still be inputs.
bool is_scratch_folder(const std::filesystem::path& path) {
  const auto is_scratch_name = [](const auto& name) { return is_among(name.native(), " scratch tmp temp "); };
  return is_scratch_name(path.filename()) || path == plain_path(from_environment("TMPDIR")) ||
         (is_scratch_name(path.parent_path().filename()) && path.filename() == from_environment("USER"));
}

// A program stops at the first missing file of a database or an index: mouse.nin before mouse.nhr and mouse.nsq.
std::set<std::string> files_of_same_stem(const std::string& file) {
  const auto name_start = file.rfind('/') + 1;
  if (file[name_start] == '.') return {};
  const auto stem = file.substr(0, file.find('.', name_start));
  auto files = companions_of(stem);
  files.insert(stem);
  std::erase_if(files, is_folder_on_disk);
  return files;
}

class MissedPlanner {
 public:
  MissedPlanner(const MissedByJob& job, const KeptModules& kept) : job_(job), kept_(kept) {}

  MissedPlan plan() && {
    for (const auto& path : job_.paths) take(path, tr("looked for {}", staging::in_quotes(path)));
    UsedPaths used{.tasks = job_.tasks, .may_be_mounted = [&](const std::string& folder) {
                     return !is_hidden_in_home(folder, home_) && check(folder).ok();
                   }};
    for (const auto& each : reasons_) used.whole.insert(each.first);
    for (const auto& path : group_into_mounts(used))
      propose(path, reasons_.lower_bound(reasons_.contains(path) ? path : path + "/")->second);
    return std::move(plan_);
  }

 private:
  Status check_system(const std::string& path) const {
    if (!is_system_path(path) || !is_system_path(path + "/file")) return success();
    return refusal(job_.has_system
                       ? tr("it is a file of the system: ask your operator to run hansa system publish again. If the "
                            "file is kept back, submit the job with --travel never")
                       : tr("it is a file of the system: ask your operator to run hansa system publish, or use an "
                            "image"));
  }

  // The folder and the mounts travel without the files that their .hansaignore names.
  Status check_not_sent_already(const std::string& path) const {
    std::vector holders{job_.folder};
    for (const auto& mount : job_.mounts) holders.push_back(mount.path == mount.source ? mount.source : "");
    for (const auto& holder : holders) {
      if (holder.empty() || !path_is_within(path, holder)) continue;
      if (staging::IgnoreFiles(holder).keeps_back(path))
        return refusal(tr("a .hansaignore in {} excludes it: remove that rule", staging::in_quotes(holder)));
      return refusal(holder == job_.folder ? tr("the copy of the job's folder leaves it out: name it with --mount")
                                           : tr("it lies in {}, which goes along already", staging::in_quotes(holder)));
    }
    return success();
  }

  Status check_content(const std::string& path) const {
    const bool is_hidden = is_hidden_in_home(path, home_) || path[path.rfind('/') + 1] == '.';
    if (is_history(path) || (is_hidden ? setting_has_keys(path) : has_written_keys(path)))
      return refusal(tr("it holds keys, which never travel"));
    return success();
  }

  Status check_width(const std::string& path) const {
    if (!is_folder_on_disk(path)) return success();
    if (is_scratch_folder(path))
      return refusal(tr("it is a scratch folder: let the job use $TMPDIR, or name a folder within it with --mount"));
    if (path.rfind('/') == 0 || !may_stand_for_its_files(path, job_.folder))
      return refusal(tr("that folder is too wide: name a folder within it with --mount"));
    return success();
  }

  // A link may lead anywhere, so its target is checked too.
  Status check(const std::string& path) const {
    if (!path.starts_with('/') || path.contains('\0') || path != plain_path(path))
      return refusal(tr("you have no such file or folder on this machine"));
    std::error_code error;
    for (const auto& each : std::set{path, real_path(path)}) {
      if (auto allowed = check_system(each); !allowed) return allowed;
      if (!(is_folder_on_disk(each) || std::filesystem::is_regular_file(each, error)) || ::access(each.c_str(), R_OK))
        return refusal(tr("you have no such file or folder on this machine"));
      if (staging::holds_secrets(each)) return refusal(tr("it holds keys, which never travel"));
      if (const auto name = kept_.touched_by(each); !name.empty())
        return refusal(tr("the operator keeps the module {} at this site", name));
      if (auto allowed = check_width(each); !allowed) return allowed;
      if (auto allowed = check_mountable(each); !allowed) return allowed;
      if (auto allowed = check_content(each); !allowed) return allowed;
    }
    return check_not_sent_already(path);
  }

  // A program may need to write beside its settings, so a few settings are mounted one by one.
  std::set<std::string> parts_of_settings(const std::string& folder) const {
    constexpr std::size_t parts_max = 4;
    std::set<std::string> parts;
    std::error_code error;
    if (!is_hidden_in_home(folder, home_) || !check_width(folder) || !is_small_and_whole(folder)) return parts;
    for (std::filesystem::directory_iterator entry(folder, error); entry != end(entry); entry.increment(error))
      parts.insert(entry->path());
    return parts.size() <= parts_max ? parts : std::set<std::string>();
  }

  void take_one(const std::string& path, const std::string& why) {
    if (const auto allowed = check(path); !allowed) return void(plan_.left_out.emplace(path, allowed.error().text));
    reasons_.emplace(path, why);
  }

  void take(const std::string& path, const std::string& why) {
    const bool is_plain = path.starts_with('/') && path == plain_path(path) && !staging::holds_secrets(real_path(path));
    if (is_plain && path_is_within(path, job_.folder) && !path_is_within(real_path(path), job_.folder))
      return take_one(real_path(path), why);
    const auto parts = is_plain && is_folder_on_disk(path) ? parts_of_settings(path) : std::set<std::string>();
    for (const auto& part : parts) take_one(part, why);
    if (parts.empty()) take_one(path, why);
    if (!reasons_.contains(path) || is_folder_on_disk(path)) return;
    for (const auto& sibling : files_of_same_stem(path)) {
      if (path_exists(sibling)) take_one(sibling, why);
    }
  }

  // A miss does not tell whether the job would write. Only a folder that is named like one of results is writable.
  bool is_for_results(const std::string& path) const {
    return is_folder_on_disk(path) && suggests_output(path.substr(path.rfind('/') + 1)) &&
           !is_setting_or_library(path, job_.folder) && ::access(path.c_str(), W_OK) == 0;
  }

  // A link that leads out of a mount would keep the job at home, so its target is proposed too.
  void propose(const std::string& path, const std::string& why) {
    const auto holds_it = [&](const ProposedMount& other) { return path_is_within(path, other.mount.path); };
    if (std::ranges::any_of(plan_.mounts, holds_it) || plan_.mounts.size() > mounts_per_job_max) return;
    const auto size = files_below(
        path, [&](const std::string& below, bool) { return staging::holds_secrets(staging::join_paths(path, below)); });
    plan_.mounts.push_back({{.source = path, .path = path, .writable = is_for_results(path)}, why, true, size});
    for (const auto& target : size.outside) {
      if (const auto allowed = check(target); allowed) {
        propose(target, tr("reaches {} by a link in {}", staging::in_quotes(target), staging::in_quotes(path)));
      } else {
        plan_.left_out.emplace(target, allowed.error().text);
      }
    }
  }

  const MissedByJob& job_;
  const KeptModules& kept_;
  const std::string home_ = plain_path(from_environment("HOME"));
  std::map<std::string, std::string> reasons_;  // by path: completes "the job …"
  MissedPlan plan_;
};

}  // namespace

MissedPlan plan_for_missed(const MissedByJob& job, const KeptModules& kept) {
  return MissedPlanner(job, kept).plan();
}

}  // namespace hansa::client
