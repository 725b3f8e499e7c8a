#include "src/clients/command/watch/run_findings.hpp"

#include <algorithm>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <utility>

#include "hansa/types/job_home.hpp"
#include "hansa/types/mount_path.hpp"
#include "src/api/job_needs/elf_file.hpp"
#include "src/api/job_needs/installed_programs.hpp"
#include "src/api/job_needs/module_tree.hpp"
#include "src/api/job_needs/pyenv.hpp"
#include "src/api/job_options/shell_words.hpp"
#include "src/clients/command/submit/mount_groups.hpp"
#include "src/clients/command/submit/mount_proposal.hpp"
#include "src/clients/command/submit/written_passwords.hpp"
#include "src/clients/command/watch/scratch_folders.hpp"
#include "src/clients/command/watch/system_files.hpp"
#include "src/files/inputs/submission_folder.hpp"
#include "src/files/paths.hpp"

namespace hansa::client {
namespace {

// These files belong to the machine or the login session, or are caches that a program rebuilds by itself. They would
// only disturb a job at another site.
bool is_of_this_machine(const std::filesystem::path& path) {
  std::string above;
  return std::any_of(path.begin(), path.end(), [&](const std::filesystem::path& part) {
    const auto& name = part.native();
    const auto both = std::exchange(above, name) + "/" + name;
    return is_among(name, " __pycache__ .Xauthority .ICEauthority .ccache .fontconfig .nv ") ||
           name.starts_with("hsperfdata_") ||
           is_among(both,
                    " .cache/ccache .cache/fontconfig .cache/matplotlib .cache/mesa_shader_cache .config/pulse"
                    " .cupy/kernel_cache .triton/cache ");
  });
}

bool is_code_file(const std::string& path, const FileUse& use) {
  const auto ending = std::filesystem::path(path).extension().string();
  return !use.is_made && (use.is_run || is_library_name(path) ||
                          is_among(ending, " .py .R .r .rdb .sh .pm .pl .rb .jl .lua .js .jar .m "));
}

bool is_binary_file(const std::string& path) {
  std::string head(4'096, ' ');
  std::ifstream(path, std::ios::binary).read(head.data(), std::ssize(head));
  return head.contains('\0');
}

class RunJudge {
 public:
  RunJudge(const WatchedRun& run, const JobSurvey& survey) : run_(run), survey_(survey) {
    for (const auto& [path, use] : run.uses) {
      auto& all = uses_[path_to_mount(path)];
      for (const auto flag : {&FileUse::is_read, &FileUse::is_listed, &FileUse::is_run, &FileUse::is_written,
                              &FileUse::is_made, &FileUse::may_be_new, &FileUse::is_from_afar})
        all.*flag = all.*flag || use.*flag;
      if (use.is_tested_for_writing) tested_for_writing_.insert(path_to_mount(path));
      if (use.is_run && !use.is_made) note_program(plain_path(path));
    }
  }

  RunFindings judge() && {
    for (const auto& [path, use] : uses_) sort(path, use);
    propose_results();
    propose_inputs();
    keep_missing_paths();
    keep_unused_programs();
    find_rename_between_mounts();
    for (const auto& named : survey_.needs.findings) found_.evidence.named_paths.insert(named.path);
    for (const auto& named : survey_.mounted) found_.evidence.named_paths.insert(named.path);
    found_.evidence.folder = folder_;
    found_.evidence.ended_s = std::time(nullptr);
    found_.evidence.paths_in_variables = paths_in_variables(survey_.around);
    found_.evidence.system_files = name_system_files(of_system_);
    return std::move(found_);
  }

 private:
  bool is_of_system(const std::string& path) const {
    return is_on_every_machine(path) || (is_system_path(path) && !path_is_within(path, home_));
  }

  // Keeps the path as the run named it, but resolves links that lie in the system's folders or in the job's folder.
  std::string path_to_mount(const std::string& named) const {
    auto plain = plain_path(named);
    if (plain.starts_with("/proc/") || plain.starts_with("/dev/") || plain.starts_with("/sys/")) return plain;
    const auto real = real_path(named);
    const bool is_followed =
        is_of_system(plain) || path_is_within(plain, folder_) || (plain != real && real_path(plain) != real);
    return is_followed ? real : plain;
  }

  void note_program(const std::string& path) {
    const auto name = path.substr(path.rfind('/') + 1);
    if (needs_evidence(path)) {
      found_.programs.insert(name);
      found_.evidence.program_files.insert(real_path(path));
    }
    if (must_be_at_host(path) && !survey_.host_programs.contains(name)) found_.evidence.further_programs.insert(name);
  }

  bool comes_anyway(const std::string& path) const {
    const auto holds_it = [&](const EnvironmentPart& part) {
      return (part.is_editable || part.is_file) && path_is_within(path, part.folder);
    };
    return is_within_any(path, run_.given_paths) || survey_.environment.holds(path) || is_of_this_machine(path) ||
           std::ranges::any_of(survey_.environment.parts, holds_it);
  }

  const FileUse& use_of(const std::string& path) const {
    static const FileUse none;
    const auto found = uses_.find(path);
    return found == uses_.end() ? none : found->second;
  }

  // Whether a path that the run only tested for must exist at a host too. Ignores tests by `ls -l` and PATH searches.
  bool counts_by_presence(const std::string& path, const FileUse& use) const {
    return !use.is_written && !use_of(staging::parent_of(path)).is_listed && check_mountable(path).ok() &&
           !is_hansas_own(path.substr(path.rfind('/') + 1));
  }

  // Shells and pyenv list the folders of PATH to find commands. The commands that they then run count by themselves.
  bool is_in_search_path(const std::string& folder) const {
    const auto list = survey_.around.variables.find("PATH");
    return list != survey_.around.variables.end() &&
           std::ranges::count(split_at_any(list->second, ":"), folder, plain_path) > 0;
  }

  void sort(const std::string& path, const FileUse& use) {
    std::error_code error;
    const bool is_file = std::filesystem::is_regular_file(path, error);
    if (is_of_system(path)) {
      if (is_file && use.is_read) of_system_.insert(path);
      return;
    }
    if (is_file && path_is_within(path, folder_)) {
      keep_if_binary(path, use);
      keep_if_shared(path, use);
    }
    if (use.is_listed && path != folder_ && (path == home_ || path_is_within(folder_, path)))
      found_.unsent_listings.insert(path);
    if (comes_anyway(path) || path_is_within(folder_, path) || survey_.around.sends_any_of(path)) return;
    // pyenv looks through all of its Pythons and plugins, which is no use of them.
    if (!use.is_read && !use.is_run && !pyenv_root_of(path).empty()) return;
    const bool is_outside = !path_is_within(path, folder_);
    if (use.is_written && is_outside) written_.insert(path);
    if (use_of(staging::parent_of(path)).is_made ||
        (use.is_written && (!is_outside || path_is_within(path, home_ + "/.cache"))))
      return;
    if (use.is_listed && is_outside && path_exists(path) && may_stand_for_its_files(path, folder_) &&
        !is_in_search_path(path))
      inputs_.listed.insert(path);
    if (is_file && is_code_file(path, use)) code_.insert(path);
    if (is_file && (use.is_read || (use.is_run && !use.is_made) || counts_by_presence(path, use))) add_input(path, use);
  }

  void keep_if_binary(const std::string& path, const FileUse& use) {
    constexpr std::size_t files_max = 500;
    auto& files = found_.evidence.binary_files;
    if (files.size() >= files_max || !(use.is_read || use.is_written) || comes_anyway(path)) return;
    if (is_binary_file(path) && !read_elf(path)) files[path] = use.is_written ? "" : stamp_of_file(path);
  }

  void keep_if_shared(const std::string& path, const FileUse& use) {
    constexpr std::size_t files_max = 2 * mounts_per_job_max;  // so many keep a job at home
    auto& files = found_.evidence.shared_files;
    if (use.is_read && use.is_from_afar && !use.is_made && files.size() < files_max && !comes_anyway(path))
      files.insert(path);
  }

  // For a program, proposes its whole installation, since a later run may load any part of it.
  void add_input(const std::string& path, const FileUse& use) {
    if (!check_mountable(path) || holds_password(path)) return add({.path = path});
    const auto whole = use.is_run ? installation_of(path) : path;
    inputs_.whole.insert(may_stand_for_its_files(whole, folder_) ? whole : path);
  }

  // Chooses the writable mount for a path that the run wrote; empty for a temporary file. It prefers a folder that
  // existed before the run, since the other tasks of an array write there too.
  std::string place_of_result(std::string path) {
    while (use_of(staging::parent_of(path)).is_made) path = staging::parent_of(path);
    auto above = staging::parent_of(path);
    if (is_among(above, " /tmp /var/tmp ")) return {};
    std::error_code error;
    const bool is_folder = std::filesystem::is_directory(path, error);
    const bool is_numbered = path.find_first_of("0123456789", above.size()) != std::string::npos;
    const bool is_of_project = path_is_within(folder_, above) && (run_.tasks == 1 || has_path_below(code_, above));
    if (check_mountable(above) && !is_of_project && (!is_folder || is_numbered)) return above;
    return path_exists(path) ? path : "";
  }

  // False if the folder is more than scratch space. Scratch space that a host would lack keeps the job at home.
  bool set_aside_as_scratch(const std::string& place) {
    auto& scratch = found_.evidence.scratch_folders;
    if (is_within_any(place, scratch)) return true;
    if (!is_scratch_folder(place, uses_)) return false;
    scratch.insert(place);
    if (!is_made_at_host(place, uses_, survey_))
      add({.path = place, .access = PathAccess::written, .is_scratch = true});
    for (auto* paths : {&written_, &inputs_.listed})
      std::erase_if(*paths, [&](const std::string& path) { return path_is_within(path, place); });
    return true;
  }

  void propose_results() {
    constexpr std::uint64_t bytes_max = 1U << 30, files_max = 20'000;
    std::set<std::string> places;
    for (const auto& path : written_) {
      if (!is_setting_or_library(path, folder_) && !has_path_below(written_, path))
        places.insert(place_of_result(path));
    }
    for (const auto& place : places) {
      if (place.empty() || is_within_any(place, results_) || code_.contains(place) || has_path_below(code_, place))
        continue;
      if (set_aside_as_scratch(place)) continue;
      const bool is_too_large =
          !suggests_output(place.substr(place.rfind('/'))) && holds_more_than(place, bytes_max, files_max);
      add({.path = place, .access = PathAccess::written, .is_too_large = is_too_large});
      results_.insert(place);
    }
    std::erase_if(written_,
                  [&](const auto& path) { return is_within_any(path, results_) || place_of_result(path).empty(); });
  }

  // Whether the run wrote into this dot folder of ~, or asked whether it could. In a read-only mount, those writes
  // would fail, and matplotlib would ignore its settings and rebuild its cache.
  bool is_rewritten_setting(const std::string& folder) const {
    return folder.starts_with(home_ + "/.") &&
           (has_path_below(written_, folder) || tested_for_writing_.contains(folder) ||
            has_path_below(tested_for_writing_, folder));
  }

  void propose_inputs() {
    // Mount the folder of any other written file read-only. At a host the write then fails instead of being lost.
    for (const auto& path : written_) {
      if (!path.starts_with(home_ + "/.") && path_exists(path) &&
          may_stand_for_its_files(staging::parent_of(path), folder_))
        inputs_.listed.insert(staging::parent_of(path));
    }
    for (auto* paths : {&inputs_.whole, &inputs_.listed})
      std::erase_if(*paths, [&](const std::string& path) { return is_within_any(path, results_); });
    inputs_.tasks = run_.tasks;
    inputs_.may_be_mounted = [&](const std::string& folder) {
      return may_stand_for_its_files(folder, folder_) && !is_rewritten_setting(folder) &&
             !has_file_with_password(folder) && !survey_.around.sends_any_of(folder);
    };
    const auto mounts = group_into_mounts(inputs_);
    for (const auto& path : mounts) {
      add({.path = path});
      if (written_.contains(path) || has_path_below(written_, path)) found_.refused_writes.insert(path);
      if (inputs_.whole.contains(path) && use_of(path).is_read && inputs_.may_be_mounted(staging::parent_of(path)))
        found_.partial_folders.insert(staging::parent_of(path));
    }
    for (const auto& folder : inputs_.listed) {
      if (is_within_any(folder, mounts) || folder.starts_with(home_ + "/.")) continue;
      if (has_path_below(mounts, folder)) {
        found_.partial_folders.insert(folder);
      } else {
        add({.path = folder, .is_too_large = true});
      }
    }
  }

  // Records the paths that the run did not find, except caches and temporary files, which change no result.
  void keep_missing_paths() {
    constexpr std::size_t paths_max = 2'000;
    std::set<std::string> covered{folder_, home_ + "/.cache"};
    covered.insert(found_.evidence.scratch_folders.begin(), found_.evidence.scratch_folders.end());
    for (const auto& finding : found_.evidence.findings) covered.insert(finding.path);
    for (const auto& named : run_.missing) {
      const auto path = plain_path(named);
      if (is_of_system(path) || is_within_any(path, covered) || comes_anyway(path) || uses_.contains(path)) continue;
      if (is_among(staging::parent_of(path), " /tmp /var/tmp ") || !may_stand_for_its_files(path, folder_)) continue;
      if (!path_exists(path) && found_.evidence.missing_paths.size() < paths_max)
        found_.evidence.missing_paths.insert(path);
    }
  }

  // Records unused programs only after a whole run of a single job: another task, or the rest of a run, may call them.
  void keep_unused_programs() {
    if (run_.tasks > 1 || run_.was_cut_short) return;
    for (const auto& [name, path] : survey_.needs.possible_programs) {
      if (!found_.programs.contains(name)) found_.evidence.unused_programs.insert(name);
    }
  }

  // rename() fails across mounts, so a rename that worked here would fail at a host.
  void find_rename_between_mounts() {
    const auto mount_of = [&](const std::string& named) {
      const auto path = path_to_mount(named);
      const auto mount = std::ranges::find_if(results_, [&](const auto& each) { return path_is_within(path, each); });
      return mount != results_.end() ? *mount : path_is_within(path, folder_) ? folder_ : "";
    };
    for (const auto& [from, to] : run_.renames) {
      if (mount_of(from) != mount_of(to)) found_.crossing_rename = {plain_path(from), plain_path(to)};
    }
  }

  void add(Finding finding) {
    constexpr std::size_t findings_kept_max = 256;  // far above the limit of mounts, so a job with more stays at home
    finding.is_watched = true;
    if (found_.evidence.findings.size() < findings_kept_max) found_.evidence.findings.push_back(std::move(finding));
  }

  const WatchedRun& run_;
  const JobSurvey& survey_;
  const std::string folder_ = survey_.around.folder, home_ = plain_path(survey_.around.home);
  FileUses uses_;  // by the paths that mounts would have
  UsedPaths inputs_;
  std::set<std::string> written_, tested_for_writing_, code_, results_, of_system_;
  RunFindings found_;
};

}  // namespace

RunFindings find_needs_of_run(const WatchedRun& run, const JobSurvey& survey) {
  return RunJudge(run, survey).judge();
}

}  // namespace hansa::client
