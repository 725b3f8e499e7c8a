#include "src/client/submit/submit_environment.hpp"

#include <algorithm>

#include "hansa/types/mount_path.hpp"
#include "src/api/json_volume.hpp"
#include "src/client/files/volume.hpp"
#include "src/client/submit/travel_option.hpp"
#include "src/client/text/json_read.hpp"

namespace hansa::client {

static bool declares_all(const nlohmann::json& site, const std::vector<Finding>& findings) {
  const auto labels = list_of(site, "labels");
  return std::ranges::all_of(findings, [&](const Finding& finding) {
    return std::any_of(labels.begin(), labels.end(), [&](const nlohmann::json& label) {
      return label.is_string() && path_is_within("path:" + finding.path, label.get<std::string>());
    });
  });
}

bool may_leave(Daemon& daemon, const SubmitForm& form, const std::vector<Finding>& findings) {
  const auto reply = daemon.ask({.target = "/v1/sites"});
  if (!reply) return false;
  const auto answer = nlohmann::json::parse(reply->body, nullptr, false);
  const bool is_free = findings.empty() || overrules_findings(form);
  for (const auto& site : list_of(answer, "sites")) {
    const auto name = text_of(site, "site");
    const bool is_allowed = (form.sites.empty() || std::ranges::count(form.sites, name) > 0) &&
                            std::ranges::count(form.excluded, name) == 0;
    if (flag_of(site, "self") ? !is_allowed : is_allowed && (is_free || declares_all(site, findings))) return true;
  }
  return is_free && !list_of(answer, "not_heard").empty();
}

void drop_findings_of_image(Daemon& daemon, const Surroundings& around, std::vector<Finding>& findings) {
  if (findings.empty()) return;
  const auto reply = daemon.ask({.target = "/v1/sites"});
  const auto sites = list_of(nlohmann::json::parse(reply ? reply->body : "{}", nullptr, false), "sites");
  const auto own = std::find_if(sites.begin(), sites.end(), [](const auto& site) { return flag_of(site, "self"); });
  std::erase_if(findings, [&](const Finding& finding) {
    return belongs_to_image(finding, around) && (own == sites.end() || !declares_all(*own, {finding}));
  });
}

Status send_environment(Daemon& daemon, const PythonEnvironment& environment, const std::string& job_folder,
                        bool for_quote, nlohmann::ordered_json& job) {
  std::vector<Volume> volumes;
  for (const auto& part : environment.parts) {
    const staging::VolumeSource source{
        .kind = VolumeKind::environment, .folder = part.folder, .ignores = filter_of(part, job_folder)};
    auto volume = for_quote ? Volume{.kind = source.kind} : send_volume(daemon, source);
    if (!volume) return volume.error();
    volume->mount = part.folder;
    volumes.push_back(std::move(*volume));
  }
  for (const auto& volume : volumes) job["volumes"].push_back(gateway::volume_json(volume));
  return success();
}

}  // namespace hansa::client
