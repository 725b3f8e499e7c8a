// Adds to a job's survey what watched runs have shown, and finds the programs of which nothing is known.
#include <algorithm>

#include "hansa/types/mount_path.hpp"
#include "hansa/types/translation.hpp"
#include "src/bundle/files.hpp"
#include "src/bundle/inputs/credentials.hpp"
#include "src/client/submit/brought_modules.hpp"
#include "src/client/submit/job_survey.hpp"
#include "src/job_description/needs/installed_programs.hpp"

namespace hansa::client {
namespace {

// A module that the job loads may put its own program before the system's. One whose files are unknown may hold any.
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

void add_watched_run(const RunEvidence& run, JobSurvey& survey) {
  for (const auto& finding : run.findings) add_watched_finding(finding, survey);
  survey.host_programs.insert(run.further_programs.begin(), run.further_programs.end());
  survey.system_files.insert(run.system_files.begin(), run.system_files.end());
  // A scene or a project file may name the job's own folder by its absolute path.
  if (!run.job_hash.empty() && survey.has_own_folder && !is_system_path(survey.around.folder))
    survey.needs.host_labels.insert(mounts_folder_label);
}

// Whether a run of this very job has shown better what a path in its texts stands for.
bool is_overtaken(const Finding& named, const RunEvidence& run, const std::string& home) {
  if (named.is_watched || named.path.empty() || named.kind == NeedKind::environment ||
      staging::holds_secrets(named.path))
    return false;
  // Settings and caches that it only writes need no mount, since a host gives it a temporary home.
  if (named.kind == NeedKind::home && !named.is_cache && named.path.starts_with(home + "/.")) return true;
  return std::ranges::any_of(run.findings, [&](const Finding& used) {
    if (named.access != PathAccess::written) return used.path.starts_with(named.path + "/");
    return used.path == named.path && !named.is_replaced;
  });
}

}  // namespace

void add_evidence(const Evidence& evidence, const Work& work, JobSurvey& survey) {
  for (const auto& possible : survey.needs.possible_programs) {
    if (survey.needs.programs.insert(possible).second) survey.needs.optional_programs.insert(possible.first);
  }
  drop_programs_of_modules(survey);
  for (const auto& [name, path] : survey.needs.programs) {
    if (must_be_at_host(path) && !survey.needs.optional_programs.contains(name)) survey.host_programs.insert(name);
    if (const auto known = evidence.programs.find(name); known != evidence.programs.end()) {
      add_watched_run(known->second, survey);
    } else if (needs_evidence(path)) {
      survey.unknown_programs.insert(name);
    }
  }
  // The script of a workflow's step does not show its programs, so it may call any that the project's runs did.
  const auto own_key = evidence.scripts.empty() ? "" : script_key(work);
  for (const auto& [key, run] : evidence.scripts) {
    if (key == own_key || survey.needs.is_workflow_step) add_watched_run(run, survey);
    if (key != own_key || run.job_hash != job_hash(work)) continue;
    survey.was_watched = true;
    const auto& own_run = run;
    std::erase_if(survey.needs.findings,
                  [&](const Finding& named) { return is_overtaken(named, own_run, survey.around.home); });
  }
}

std::string calls_unknown_programs(const JobSurvey& survey) {
  std::string names;
  for (const auto& name : survey.unknown_programs)
    names.append(names.empty() ? "" : ", ").append(staging::shown_path(name));
  return tr("calls {}, which may use files or settings that the script does not name", names);
}

}  // namespace hansa::client
