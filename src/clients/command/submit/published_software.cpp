#include "src/clients/command/submit/published_software.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <filesystem>

#include "hansa/types/mount_path.hpp"
#include "hansa/types/translation.hpp"
#include "src/api/job_needs/module_tree.hpp"
#include "src/api/json/job_remarks.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/times.hpp"

namespace hansa::client {

static nlohmann::json systems_of_site(Daemon& daemon) {
  const auto answer = read_json(daemon, "/v1/system");
  return answer ? list_of(*answer, "systems") : nlohmann::json::array();
}

bool has_published_system(Daemon& daemon) {
  return !systems_of_site(daemon).empty();
}

PublishedSoftware::PublishedSoftware(Daemon& daemon, const SubmitParts& parts, const JobSurvey& survey) {
  const auto has_no_path = [](const Finding& finding) { return finding.path.empty(); };
  const auto& form = parts.form;
  if (form.is_remote || !form.image.empty() || form.nodes.value_or(1) > 1) return;  // such a job gets no system
  if (survey.needs.modules.empty() && survey.system_files.empty() &&
      std::ranges::all_of(survey.needs.findings, has_no_path))
    return;
  read_systems(daemon);
  if (read_s_) differing_path_ = first_difference(parts.work, survey);
  if (differing_path_.empty()) return;
  folders_.clear();
  modules_.clear();
}

void PublishedSoftware::read_systems(Daemon& daemon) {
  for (const auto& system : systems_of_site(daemon)) {
    for (const auto& [field, into] : {std::pair("folders", &folders_), std::pair("modules", &modules_)}) {
      for (const auto& name : list_of(system, field)) into->insert(name.is_string() ? name.get<std::string>() : "");
    }
    const auto read_s = parse_utc(text_of(system, "read")).value_or(0);
    read_s_ = std::min(read_s, read_s_.value_or(read_s));
  }
}

// Goes by the time of the last status change, because a copy may keep an old time of modification.
bool PublishedSoftware::is_new(const std::string& path) const {
  struct stat facts {};
  return ::stat(path.c_str(), &facts) == 0 &&
         static_cast<double>(facts.st_ctim.tv_sec) + static_cast<double>(facts.st_ctim.tv_nsec) / 1e9 > *read_s_;
}

// A link that leads out of its published folder would dangle at a host. Of a large folder, only a part is compared.
bool PublishedSoftware::differs(const Finding& finding) const {
  const auto holder =
      std::ranges::find_if(folders_, [&](const auto& each) { return path_is_within(finding.path, each); });
  if (holder == folders_.end()) return false;
  const auto is_other = [&, top = real_path(*holder)](const std::string& path, bool may_be_link) {
    const auto real = may_be_link ? real_path(path) : top;
    return !is_on_every_machine(real) && (!path_is_within(real, top) || is_new(path));
  };
  if (finding.access == PathAccess::written || is_other(finding.path, true)) return true;
  std::error_code error, unused;
  std::filesystem::recursive_directory_iterator entry(finding.path, error);
  for (int left = 10'000; left > 0 && !error && entry != end(entry); entry.increment(error), --left) {
    if (is_other(entry->path(), entry->is_symlink(unused))) return true;
  }
  return false;
}

// Reads the job again as if the published folders were mounts, whose scripts are read too.
std::string PublishedSoftware::path_named_by_published_script(const Work& work, Surroundings around) const {
  const auto known = find_needs(work, around).findings;
  for (const auto& folder : folders_) {
    if (!is_system_path(folder)) around.mounted.insert(folder);
  }
  for (const auto& finding : find_needs(work, around).findings) {
    if (finding.path.empty() || std::ranges::count(known, finding.path, &Finding::path) > 0) continue;
    if (is_within_any(finding.path, folders_) ? differs(finding) : path_exists(finding.path)) return finding.path;
  }
  return {};
}

// The user's own MODULEPATH may have a module of the same name as a published one.
std::string PublishedSoftware::first_difference(const Work& work, const JobSurvey& survey) const {
  const auto& needs = survey.needs;
  for (const auto& each : find_modules(needs.module_paths, needs.modules).value_or(std::vector<InstalledModule>())) {
    if (!is_within_any(real_path(each.file), folders_) || is_new(each.file)) return each.file;
  }
  for (const auto& finding : needs.findings) {
    if (differs(finding)) return finding.path;
  }
  for (const auto& [package, path] : survey.system_files) {
    if (is_new(path)) return path;
  }
  const bool names_published_file = beyond(needs.findings).size() < needs.findings.size();
  return names_published_file ? path_named_by_published_script(work, survey.around) : "";
}

std::vector<Finding> PublishedSoftware::beyond(std::vector<Finding> findings) const {
  std::erase_if(findings, [&](const Finding& finding) { return is_within_any(finding.path, folders_); });
  return findings;
}

std::string PublishedSoftware::with_modules(const std::string& need, const std::vector<std::string>& modules) const {
  if (modules.empty() || !has_all(modules)) return gateway::with_modules(need, modules);
  return gateway::with_last_need(need, tr("needs the site's published system or a host with the same modules"));
}

bool PublishedSoftware::has_all(const std::vector<std::string>& modules) const {
  return std::ranges::all_of(modules, [&](const std::string& name) { return modules_.contains(name); });
}

}  // namespace hansa::client
