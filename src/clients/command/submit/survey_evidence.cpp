// Adds to a job's survey what watched runs have shown, and finds the programs of which nothing is known.
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>

#include "hansa/types/mount_path.hpp"
#include "hansa/types/translation.hpp"
#include "hansa/types/utf8.hpp"
#include "src/api/job_needs/installed_programs.hpp"
#include "src/api/job_options/shell_words.hpp"
#include "src/clients/command/submit/brought_modules.hpp"
#include "src/clients/command/submit/job_survey.hpp"
#include "src/clients/command/submit/temporary_paths.hpp"
#include "src/files/files.hpp"
#include "src/files/inputs/credentials.hpp"

namespace hansa::client {
namespace {

// Drops programs that a loaded module may provide in place of the system's. A module with unknown files may hold any.
void drop_programs_of_modules(JobSurvey& survey) {
  auto& needs = survey.needs;
  const auto& variables = survey.around.variables;
  if (const auto loaded = variables.find("LOADEDMODULES"); loaded != variables.end() && !loaded->second.empty())
    std::erase_if(needs.programs, [&](const auto& program) {
      return !is_on_every_machine(program.second) && !path_is_within(program.second, survey.around.home);
    });
  if (needs.modules.empty() || needs.programs.empty()) return;
  const auto files = files_of_modules(needs, variables);
  std::erase_if(needs.programs, [&](const auto& program) {
    return !files || std::ranges::any_of(files->paths, [&](const std::string& folder) {
      return path_is_within(program.second, folder) || path_exists(folder + "/bin/" + program.first) ||
             path_exists(folder + "/" + program.first);
    });
  });
}

void add_watched_finding(Finding finding, JobSurvey& survey) {
  const auto& path = finding.path;
  const bool is_written = finding.access == PathAccess::written;
  if (is_written ? path_is_within(path, survey.around.folder) : survey.around.sends_any_of(path)) return;
  if (!is_written && !path.empty() && !path_exists(path)) return;
  finding.kind = path_is_within(path, survey.around.home) ? NeedKind::home : NeedKind::path;
  finding.text = path.empty() ? tr("was seen to use a file whose name is not UTF-8")
                 : is_written ? tr("was seen to write {}", staging::in_quotes(path))
                              : tr("was seen to read {}", staging::in_quotes(path));
  auto& all = survey.needs.findings;
  if (std::ranges::count(all, finding.text, &Finding::text) == 0) all.push_back(std::move(finding));
}

// Scans a file that was edited since the watched run, because it may now name further files.
void read_if_edited(const std::string& path, const RunEvidence& run, JobSurvey& survey) {
  struct stat facts {};
  if (::stat(path.c_str(), &facts) != 0 || !S_ISREG(facts.st_mode) || facts.st_mtime < run.ended_s) return;
  for (auto& finding : find_needs({.arguments = {"cat", path}}, survey.around).findings) {
    if (!finding.path.empty() && finding.path != path && path_exists(finding.path))
      survey.needs.findings.push_back(std::move(finding));
  }
}

void add_watched_run(const RunEvidence& run, JobSurvey& survey) {
  for (const auto& finding : run.findings) {
    add_watched_finding(finding, survey);
    if (finding.access == PathAccess::read) read_if_edited(finding.path, run, survey);
  }
  survey.host_programs.insert(run.further_programs.begin(), run.further_programs.end());
  survey.system_files.insert(run.system_files.begin(), run.system_files.end());
  // The host must show the job's folder at its original path, as a binary input (a 3D scene, say) may hold that path.
  if (!run.job_hash.empty() && survey.has_own_folder && !is_system_path(survey.around.folder))
    survey.needs.host_labels.insert(mounts_folder_label);
}

// Evidence is outdated if a file that the run looked for in vain now exists, or if a variable names a new path.
bool is_outdated(const RunEvidence& run, JobSurvey& survey) {
  if (run.ended_s == 0) return false;
  std::vector paths(run.missing_paths.begin(), run.missing_paths.end());
  std::ranges::set_difference(paths_in_variables(survey.around), run.paths_in_variables, std::back_inserter(paths));
  const auto made = std::ranges::find_if(
      paths, [&](const std::string& path) { return path_exists(path) && !is_within_any(path, survey.around.mounted); });
  if (made != paths.end()) survey.new_file = *made;
  return made != paths.end();
}

// False if the program has no evidence that still holds.
bool add_evidence_of(const std::string& program, const Evidence& evidence, JobSurvey& survey) {
  const auto known = evidence.programs.find(program);
  if (known == evidence.programs.end()) return false;
  add_watched_run(known->second, survey);
  return !is_outdated(known->second, survey);
}

// Whether a watched run of this job replaces `named`, a finding that was only guessed from the script's text.
bool is_overtaken(const Finding& named, const RunEvidence& run, const std::string& home) {
  if (named.is_watched || named.path.empty() || named.kind == NeedKind::environment ||
      staging::holds_secrets(named.path))
    return false;
  if (is_within_any(named.path, run.scratch_folders)) return true;
  // Dot files in the home folder that the job only writes need no mount, since a host gives it a temporary home.
  if (named.kind == NeedKind::home && !named.is_cache && named.path.starts_with(home + "/.")) return true;
  return std::ranges::any_of(run.findings, [&](const Finding& used) {
    if (named.access != PathAccess::written) return used.path.starts_with(named.path + "/");
    return used.path == named.path && !named.is_replaced;
  });
}

void drop_overtaken_findings(const RunEvidence& run, JobSurvey& survey) {
  std::erase_if(survey.needs.findings,
                [&](const Finding& named) { return is_overtaken(named, run, survey.around.home); });
}

void add_own_run(const RunEvidence& run, const Work& work, JobSurvey& survey) {
  add_watched_run(run, survey);
  survey.was_watched = run.job_hash == job_hash(work);
  if (survey.was_watched) {
    for (const auto& name : run.unused_programs) survey.unknown_programs.erase(name);
    drop_overtaken_findings(run, survey);
  }
  if (is_outdated(run, survey) && survey.unknown_programs.empty()) survey.unknown_programs.insert(work.default_name);
}

// The binary files that this job probably reads: those of the watched run. If that run had another script or other
// arguments, the files with the same extensions that this job names are preferred.
std::vector<std::string> likely_inputs(const RunEvidence& run, const Work& work, const JobSurvey& survey) {
  std::vector<std::string> of_run, named;
  std::set<std::filesystem::path> types;
  for (const auto& [path, stamp] : run.binary_files) {
    if (stamp.empty() || !survey.around.sends_any_of(path)) continue;
    of_run.push_back(path);
    types.insert(std::filesystem::path(path).extension());
  }
  if (survey.was_watched) return of_run;
  auto words = split_at_any(work.script, " \t\r\n\"'=");
  words.insert(words.end(), work.arguments.begin(), work.arguments.end());
  for (const auto& word : words) {
    const auto path = (std::filesystem::path(survey.around.folder) / word).lexically_normal();
    if (path.has_extension() && types.contains(path.extension()) && survey.around.sends_any_of(path))
      named.push_back(path);
  }
  return named.empty() ? of_run : named;
}

// Finds a binary input that changed since it was watched. An edited 3D scene, say, may name textures in another folder.
void find_unwatched_file(const RunEvidence& run, const Evidence& evidence, const Work& work, JobSurvey& survey) {
  for (const auto& path : likely_inputs(run, work, survey)) {
    const auto stamp = stamp_of_file(path);
    const auto has_seen_it = [&](const RunEvidence& each) {
      const auto seen = each.binary_files.find(path);
      return seen != each.binary_files.end() && (seen->second.empty() || seen->second == stamp);
    };
    if (has_seen_it(run) ||
        std::ranges::any_of(evidence.jobs, [&](const auto& job) { return has_seen_it(job.second); }))
      continue;
    survey.unwatched_file = path;
    return;
  }
}

std::string calls_programs(const std::set<std::string>& names) {
  std::string list;
  for (const auto& name : names) list.append(list.empty() ? "" : ", ").append(staging::shown_path(name));
  return tr("calls {}, which may use files or settings that the script does not name", list);
}

}  // namespace

void add_evidence(const Evidence& of_project, const Work& work, JobSurvey& survey) {
  for (const auto& possible : survey.needs.possible_programs) {
    if (survey.needs.programs.insert(possible).second) survey.needs.optional_programs.insert(possible.first);
  }
  drop_programs_of_modules(survey);
  const auto evidence = with_runs_of_other_projects(of_project, work, survey);
  for (const auto& [name, path] : survey.needs.programs) {
    if (must_be_at_host(path) && !survey.needs.optional_programs.contains(name)) survey.host_programs.insert(name);
    if (!add_evidence_of(name, evidence, survey) && needs_evidence(path)) survey.unknown_programs.insert(name);
  }
  for (const auto& name : survey.needs.own_programs) {
    if (!add_evidence_of(name, evidence, survey)) survey.unwatched_programs.insert(name);
  }
  // The script of a workflow's step does not show its programs, so it may call any that the project's runs did.
  for (const auto& [key, run] : evidence.scripts) {
    if (!survey.needs.is_workflow_step) break;
    add_watched_run(run, survey);
    drop_overtaken_findings(run, survey);
  }
  const auto* own = evidence.run_of(work);
  if (own != nullptr) add_own_run(*own, work, survey);
  for (const auto& [name, path] : survey.needs.programs) {
    const auto known = evidence.programs.find(name);
    if (known != evidence.programs.end() && needs_evidence(path) && !survey.needs.is_workflow_step)
      find_unwatched_file(own != nullptr ? *own : known->second, evidence, work, survey);
  }
}

std::set<std::string> paths_in_variables(const Surroundings& around) {
  std::set<std::string> paths;
  for (const auto& [name, value] : around.variables) {
    if (name.starts_with('_') ||
        is_among(name.substr(0, name.find('_')),
                 " CONDA GIT HANSA HOME INFOPATH KRB5CCNAME LMOD MAIL MAMBA MANPATH MODULEPATH MODULES OLDPWD PATH PWD"
                 " PYENV SHELL SLURM SSH TMPDIR VIRTUAL VSCODE XAUTHORITY "))
      continue;
    for (const auto& path : split_at_any(value, ":")) {
      if (!path.starts_with('/') || is_on_every_machine(path) || path_is_within(plain_path(path), around.folder))
        continue;
      if (names_temporary_folder(name, plain_path(path))) continue;
      std::error_code error;
      if (std::filesystem::is_regular_file(path, error) || std::filesystem::is_directory(path, error))
        paths.insert(shown_as_utf8(plain_path(path)));
    }
  }
  return paths;
}

std::string uses_unwatched_parts(const JobSurvey& survey) {
  if (!survey.unwatched_programs.empty()) return calls_programs(survey.unwatched_programs);
  if (survey.unwatched_file.empty()) return {};
  return tr("uses {}, which is new or has changed since the watched run, and may name further outside files",
            staging::in_quotes(survey.unwatched_file));
}

std::string calls_unknown_programs(const JobSurvey& survey) {
  const auto text = calls_programs(survey.unknown_programs);
  if (survey.new_file.empty()) return text;
  return tr("{} ({} is new since the watched run)", text, staging::in_quotes(survey.new_file));
}

}  // namespace hansa::client
