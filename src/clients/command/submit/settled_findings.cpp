#include <algorithm>

#include "hansa/types/mount_path.hpp"
#include "hansa/types/site_abilities.hpp"
#include "hansa/types/translation.hpp"
#include "src/clients/command/submit/brought_modules.hpp"
#include "src/clients/command/submit/job_survey.hpp"
#include "src/clients/command/submit/submit_environment.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/files/files.hpp"
#include "src/files/inputs/submission_folder.hpp"

namespace hansa::client {
namespace {

void note_installs(JobSurvey& survey) {
  auto& needs = survey.needs;
  const auto target = std::ranges::find_if(survey.environments, [&](const std::string& folder) {
    return folder.ends_with("/site-packages") ? needs.installs_for_user : needs.installs_packages;
  });
  if (target == survey.environments.end()) return;
  const auto& named = survey.environments.contains(needs.install_target) ? needs.install_target : *target;
  const auto what = tr("installs packages into the environment {}", staging::in_quotes(named));
  needs.findings.push_back(
      {.text = tr("{} (install them beforehand, or submit with it activated and move pip's line to --setup)", what)});
}

// Whether the job names paths in ~ that would break at another site. A site that announces the environment's folders as
// its own is sent no copy of them, and the job's temporary home there does not lead to them.
bool loses_home_paths(Daemon& daemon, const JobSurvey& survey) {
  if (survey.keeps_home || std::ranges::count(survey.needs.findings, NeedKind::home, &Finding::kind) == 0) return false;
  std::vector<Finding> parts;
  for (const auto& part : survey.environment.parts) parts.push_back({.path = part.folder});
  const auto sites = list_of(known_sites(daemon), "sites");
  return std::any_of(sites.begin(), sites.end(),
                     [&](const auto& site) { return !flag_of(site, "self") && declares_all(site, parts); });
}

void settle_modules(Daemon& daemon, JobSurvey& survey) {
  auto& needs = survey.needs;
  auto files = needs.modules.empty() ? std::nullopt : files_of_modules(needs, survey.around.variables);
  const auto is_mounted = [&](const auto& path) { return is_within_any(path, survey.around.mounted); };
  if (!files || !std::ranges::all_of(files->paths, is_mounted)) return;
  const KeptModules kept(own_site(known_sites(daemon)), needs);
  if (std::ranges::any_of(files->paths, [&](const auto& path) { return !kept.touched_by(path).empty(); })) return;
  needs.modules.clear();
  needs.host_labels.merge(files->host_labels);
}

}  // namespace

void settle_by_environment(Daemon& daemon, JobSurvey& survey) {
  auto& needs = survey.needs;
  auto around = survey.around;
  around.folder = survey.folder_sent;
  auto& environment = survey.environment = inspect_environments(survey.environments, around);
  for (const auto& [path, text] : needs.single_files) {
    if (is_within_any(path, around.mounted)) continue;
    environment.parts.push_back({.folder = path, .is_file = true, .text = text});
    needs.host_labels.insert(environment_files_label);
  }
  const bool has_links = !loses_home_paths(daemon, survey);
  std::erase_if(needs.findings,
                [&](const Finding& f) { return environment.holds(f.path) && (has_links || f.kind != NeedKind::home); });
  std::erase_if(environment.parts, [&](const EnvironmentPart& part) {
    return part.is_editable ? is_within_any(part.folder, around.mounted) : around.mounted.contains(part.folder);
  });
  std::ranges::move(environment.findings, std::back_inserter(needs.findings));
  note_installs(survey);
  needs.glibc_minor = std::max(needs.glibc_minor, environment.glibc_minor);
  needs.same_path = survey.has_own_folder;
  needs.host_labels.merge(environment.host_labels);
  if (!around.home.empty()) needs.variables["HOME"] = around.home;  // tells a host what ~ meant
}

void settle_by_mounts(Daemon& daemon, const std::vector<MountForm>& mounts, JobSurvey& survey) {
  if (mounts.empty()) return;
  auto& needs = survey.needs;
  const auto is_given = [&](const Finding& finding) {
    if (finding.kind == NeedKind::environment || staging::holds_secrets(finding.path)) return false;
    return std::ranges::any_of(mounts, [&](const MountForm& mount) {
      const bool names_source = mount.is_of_pyxis && finding.path == mount.source;
      return names_source || path_is_within(finding.path, mount.path);
    });
  };
  std::ranges::copy_if(needs.findings, std::back_inserter(survey.mounted), is_given);
  std::erase_if(needs.findings, is_given);
  if (std::ranges::count(survey.mounted, NeedKind::parent, &Finding::kind) > 0) needs.same_path = true;
  if (!survey.around.home.empty()) needs.variables["HOME"] = survey.around.home;  // sent even with --export=NONE
  settle_modules(daemon, survey);
}

}  // namespace hansa::client
