#include "src/clients/command/submit/submit_misses.hpp"

#include <algorithm>
#include <fstream>
#include <iterator>

#include "hansa/types/job_home.hpp"
#include "hansa/types/job_system.hpp"
#include "hansa/types/mount_path.hpp"
#include "hansa/types/site_abilities.hpp"
#include "hansa/types/translation.hpp"
#include "hansa/types/utf8.hpp"
#include "src/api/job_needs/installed_programs.hpp"
#include "src/api/job_options/shell_words.hpp"
#include "src/base/os/find_program.hpp"
#include "src/base/os/miss_list.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/shared/local_users.hpp"
#include "src/clients/command/submit/mount_proposal.hpp"
#include "src/clients/command/submit/published_software.hpp"
#include "src/clients/command/submit/shown_folders.hpp"
#include "src/clients/command/submit/submit_environment.hpp"
#include "src/clients/command/submit/travel_option.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {
namespace {

// Finds `#!/bin/bash -l` as well as `bash -ic …`. Such a shell reads its user's start-up files.
bool starts_login_shell(const std::vector<std::string>& words) {
  bool is_option_of_shell = false;
  for (const auto& word : words) {
    const bool logs_in = word.starts_with("--") ? word == "--login" : word.find_first_of("li") != std::string::npos;
    if (is_option_of_shell && word.starts_with('-') && logs_in) return true;
    is_option_of_shell = is_among(word, " bash sh dash ksh ") || (is_option_of_shell && word.starts_with('-'));
  }
  return false;
}

// Decides which settings a job may read. A job without any can still go to hosts that can't mount folders.
class SettingsInUse {
 public:
  SettingsInUse(const Work& work, const JobSurvey& survey) : survey_(survey) {
    const auto& needs = survey.needs;
    const auto words = split_at_any(work.script, " \t\r\n;|&()`'\"/");
    names_.insert(words.begin(), words.end());
    if (starts_login_shell(words)) names_.insert("-bash");  // the name under which a login shell runs
    for (const auto& [name, path] : needs.programs) {
      names_.insert(is_python_name(name) ? "python" : name);
      has_unknown_program_ = has_unknown_program_ || needs_evidence(path);
    }
    for (const auto& module : needs.modules) names_.insert(module.substr(0, module.find('/')));
    if (!survey.environments.empty()) names_.insert("python");
    const bool has_modules = !needs.modules.empty() || !from_environment("LOADEDMODULES").empty();
    has_unknown_program_ = has_unknown_program_ || has_modules || !needs.own_programs.empty() || needs.is_workflow_step;
  }

  // An unknown program may start any other one, but a large library is sent only if the job names its program.
  bool has(const PersonalSetting& setting) const {
    const auto is_within = [&](const Finding& finding) { return path_is_within(finding.path, setting.path); };
    const auto reads_it = [&](const std::string& name) { return is_among(name, setting.programs); };
    if (survey_.environments.contains(setting.path) || survey_.needs.single_files.contains(setting.path)) return false;
    if (std::ranges::any_of(names_, reads_it) || std::ranges::any_of(survey_.needs.findings, is_within)) return true;
    return has_unknown_program_ && (!setting.is_library || is_small_and_whole(setting.path));
  }

 private:
  const JobSurvey& survey_;
  std::set<std::string> names_;
  bool has_unknown_program_ = false;
};

bool overlap_as_paths(const std::string& one, const std::string& other) {
  return path_is_within(one, other) || path_is_within(other, one);
}

bool is_one_node_in_its_folder(const SubmitForm& form) {
  return form.in_folder && !form.is_remote && form.image.empty() && form.workspace.empty() &&
         form.workspace_copy.empty() && form.nodes.value_or(1) == 1 &&
         std::ranges::all_of(form.variants, &std::string::empty, &VariantForm::image);
}

}  // namespace

std::vector<PersonalSetting> settings_of_user(const Project& project) {
  auto settings = personal_settings_in(plain_path(from_environment("HOME")));
  for (const auto& [path, is_written] : project.standing_record().as_given()) {
    const auto overlaps = [&path = path](const auto& known) { return overlap_as_paths(known.path, path); };
    if (path_exists(path) && std::ranges::none_of(settings, overlaps)) settings.push_back({path, " python "});
  }
  return settings;
}

std::string why_setting_stays(const PersonalSetting& setting) {
  for (const auto& path : {setting.path, real_path(setting.path)}) {
    if (const auto allowed = check_mountable(path); !allowed) return allowed.error().text;
  }
  if (setting.is_library) return {};
  if (!is_small_and_whole(setting.path)) return tr("it is large, or has a link to another folder");
  return setting_has_keys(setting.path) ? tr("it holds keys, which never travel") : std::string();
}

SubmitMisses::SubmitMisses(Context& context, const Project& project, const SubmitForm& form)
    : context_(context), project_(project), form_(form) {
  if (!is_one_node_in_its_folder(form) || is_asked_to_stay(form)) return;
  const auto version = read_json(context.daemon, "/v1/version");
  is_checked_ = version && flag_of(*version, "travel_checks_misses") && text_of(*version, "files") == "read";
  runs_as_user_ = is_checked_ && flag_of(*version, "runs_as_caller");
  has_consent_ = is_checked_ && project.standing_record().exists();
}

bool SubmitMisses::has_host_with(const std::vector<std::string>& labels) const {
  if (!sites_) sites_ = list_of(known_sites(context_.daemon), "sites");
  return std::any_of(sites_->begin(), sites_->end(), [&](const nlohmann::json& site) {
    const auto announced = list_of(site, "abilities");
    const auto is_announced = [&](const auto& label) { return std::count(announced.begin(), announced.end(), label); };
    return !flag_of(site, "self") && is_allowed_site(form_, text_of(site, "site")) &&
           std::ranges::all_of(labels, is_announced);
  });
}

// A job under another account does not read its user's settings at home either, and mounts would move it into a copy.
bool SubmitMisses::sends_settings() const {
  return has_consent_ && runs_as_user_ && has_host_with({misses_label, user_mounts_label});
}

bool SubmitMisses::may_end_job() const {
  const bool runs_again = form_.requeue || (has_consent_ && !form_.forbids_requeue);
  return is_checked_ && !runs_again && has_host_with({misses_label});
}

bool SubmitMisses::can_replace_evidence() const {
  return runs_as_user_ && has_host_with({misses_label, user_mounts_label, systems_label}) &&
         has_published_system(context_.daemon);
}

std::vector<MountForm> SubmitMisses::personal_mounts(const Work& work, const SubmitForm& form) const {
  constexpr std::size_t mounts_max = mounts_per_job_max * 2 / 3;  // leaves room for the job's data
  const auto job_folder = real_path(".");
  if (!sends_settings() || is_private_folder(job_folder) || !is_utf8(job_folder)) return {};
  auto settings = settings_of_user(project_);
  std::erase_if(settings, [&](const PersonalSetting& setting) {
    const auto overlaps = [&](const MountForm& mount) { return overlap_as_paths(mount.path, setting.path); };
    return overlap_as_paths(job_folder, real_path(setting.path)) || std::ranges::any_of(form.mounts, overlaps);
  });
  if (settings.empty()) return {};
  auto surveyed = form;
  const SubmitFolder folder(surveyed);
  nlohmann::ordered_json unused;
  const auto survey = survey_job(context_, {work, surveyed, folder, Bundle(), Evidence::of(project_)}, unused);
  if (!survey || folder.stays()) return {};
  const SettingsInUse in_use(work, *survey);
  std::vector<MountForm> mounts;
  for (const auto& setting : settings) {
    if (mounts.size() == mounts_max || surveyed.mounts.size() + mounts.size() >= mounts_per_job_max) break;
    if (in_use.has(setting) && why_setting_stays(setting).empty())
      mounts.push_back({.source = setting.path, .path = setting.path, .has_consent = true});
  }
  return mounts;
}

void SubmitMisses::add_to(const Work& work, const SubmitForm& form, nlohmann::ordered_json& job) const {
  if (!is_checked_ || form.is_remote) return;
  std::ifstream table("/proc/self/mounts");
  FolderClues clues{.home = plain_path(from_environment("HOME")),
                    .user = from_environment("USER"),
                    .job_folder = real_path("."),
                    .variables = exported(form.export_words, work.environment),
                    .mount_table = {std::istreambuf_iterator<char>(table), {}}};
  for (const auto& mount : form.mounts) {
    if (mount.has_consent && is_hidden_in_home(mount.source, clues.home)) clues.settings.push_back(mount.source);
  }
  auto shown = folders_to_show(clues);
  if (const auto home = home_in_passwd(); !home.empty() && real_path(home) != real_path(clues.home)) {
    shown.resize(std::min(shown.size(), MissRules::shown_folders_max - 1));
    shown.emplace_back(account_home_stand_in);
  }
  job["needs"]["misses"] = {{"second_run", has_consent_ && !form.forbids_requeue},
                            {"settings_agreed", sends_settings()},
                            {"shown_folders", shown}};
}

}  // namespace hansa::client
