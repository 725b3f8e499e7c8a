#include "src/clients/command/submit/submit_environment.hpp"

#include <algorithm>

#include "hansa/types/mount_path.hpp"
#include "hansa/types/site_abilities.hpp"
#include "hansa/types/translation.hpp"
#include "src/api/json/json_volume.hpp"
#include "src/base/os/find_program.hpp"
#include "src/base/os/replace_file.hpp"
#include "src/clients/command/files/volume.hpp"
#include "src/clients/command/submit/travel_option.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/files/chunk.hpp"

namespace hansa::client {

nlohmann::json known_sites(Daemon& daemon) {
  const auto reply = daemon.ask({.target = "/v1/sites"});
  return nlohmann::json::parse(reply ? reply->body : "{}", nullptr, false);
}

nlohmann::json own_site(const nlohmann::json& sites) {
  for (const auto& site : list_of(sites, "sites")) {
    if (flag_of(site, "self")) return site;
  }
  return nlohmann::json::object();
}

bool is_allowed_site(const SubmitForm& form, const std::string& name) {
  return (form.sites.empty() || std::ranges::count(form.sites, name) > 0) &&
         std::ranges::count(form.excluded, name) == 0;
}

bool declares_all(const nlohmann::json& site, const std::vector<Finding>& findings) {
  const auto labels = list_of(site, "labels");
  return std::ranges::all_of(findings, [&](const Finding& finding) {
    return std::any_of(labels.begin(), labels.end(), [&](const nlohmann::json& label) {
      return label.is_string() && path_is_within("path:" + finding.path, label.get<std::string>());
    });
  });
}

bool may_leave(Daemon& daemon, const SubmitForm& form, const std::vector<Finding>& findings) {
  const auto answer = known_sites(daemon);
  const bool is_free = findings.empty() || overrules_findings(form);
  for (const auto& site : list_of(answer, "sites")) {
    const bool is_allowed = is_allowed_site(form, text_of(site, "site"));
    if (flag_of(site, "self") ? !is_allowed : is_allowed && (is_free || declares_all(site, findings))) return true;
  }
  return is_free && !list_of(answer, "not_heard").empty();
}

void drop_findings_of_image(Daemon& daemon, const Surroundings& around, std::vector<Finding>& findings) {
  if (findings.empty()) return;
  const auto own = own_site(known_sites(daemon));
  std::erase_if(findings, [&](const Finding& finding) {
    return belongs_to_image(finding, around) && !declares_all(own, {finding});
  });
}

// A volume must be a folder, so a single file is copied into one. Parallel submissions share it, as its name is a hash.
static Result<std::string> folder_of_single_file(const EnvironmentPart& part) {
  const auto bytes = part.text ? *part.text : staging::read_file(part.folder, 256u << 20);
  if (!bytes) return bytes.error();
  const auto folder = from_environment("HOME") + "/.cache/hansa/files/" + to_hex(staging::chunk_hash(*bytes));
  if (path_exists(folder)) return folder;
  const auto draft = folder + draft_name("", Draft::unique);
  if (const auto made = staging::make_folder(draft); !made) return made.error();
  const bool is_there = replace_file(draft + "/" + single_file_name, *bytes, {.mode = 0755}) &&
                        (::rename(draft.c_str(), folder.c_str()) == 0 || path_exists(folder));
  const auto failure = refusal(tr("{} can't be written: {}", staging::in_quotes(folder), staging::errno_text(errno)));
  std::error_code ignored;
  std::filesystem::remove_all(draft, ignored);
  return is_there ? Result<std::string>(folder) : failure;
}

static Result<Volume> send_part(Daemon& daemon, const EnvironmentPart& part, const std::string& job_folder) {
  const auto folder = part.is_file ? folder_of_single_file(part) : part.folder;
  if (!folder) return folder.error();
  return send_volume(daemon,
                     {.kind = VolumeKind::environment, .folder = *folder, .ignores = filter_of(part, job_folder)});
}

Status send_environment(Daemon& daemon, const PythonEnvironment& environment, const std::string& job_folder,
                        bool for_quote, nlohmann::ordered_json& job) {
  std::vector<Volume> volumes;
  for (const auto& part : environment.parts) {
    auto volume = for_quote ? Volume{.kind = VolumeKind::environment} : send_part(daemon, part, job_folder);
    if (!volume) return volume.error();
    volume->mount = part.folder;
    volumes.push_back(std::move(*volume));
  }
  for (const auto& volume : volumes) job["volumes"].push_back(gateway::volume_json(volume));
  return success();
}

}  // namespace hansa::client
