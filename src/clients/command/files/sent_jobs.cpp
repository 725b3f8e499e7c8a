#include "src/clients/command/files/sent_jobs.hpp"

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "hansa/types/translation.hpp"
#include "src/api/json/json_mounts.hpp"
#include "src/base/os/find_program.hpp"
#include "src/base/os/replace_file.hpp"
#include "src/clients/command/http/daemon.hpp"
#include "src/files/files.hpp"
#include "src/files/mounts/mount_layout.hpp"

namespace hansa::client {
namespace {

std::string folder_of_sent_jobs() {
  const auto state = from_environment("XDG_STATE_HOME");
  return (state.starts_with('/') ? state : from_environment("HOME") + "/.local/state") + "/hansa/sent-jobs";
}

void forget_old_sent_jobs() {
  const auto oldest = std::filesystem::file_time_type::clock::now() - std::chrono::days(90);
  std::error_code error;
  for (std::filesystem::directory_iterator each(folder_of_sent_jobs(), error), end; each != end;
       each.increment(error)) {
    if (each->last_write_time(error) < oldest && !error) std::filesystem::remove_all(*each, error);
  }
}

void visit_sent_job(auto& job, const auto& visit) {
  visit("folder", job.home.folder);
  visit("folder_id", job.home.folder_id);
  visit("start_folder", job.home.start_folder);
  visit("stdout", job.home.stdout_path);
  visit("stderr", job.home.stderr_path);
  visit("umask", job.home.umask);
  visit("name", job.name);
  visit("submitted_ns", job.submitted_ns);
  visit("appends_streams", job.appends_streams);
  visit("appended_names", job.appended_names);
  visit("extended_names", job.extended_names);
  visit("earlier", job.earlier);
}

}  // namespace

std::string folder_of_sent_job(const std::string& id) {
  return folder_of_sent_jobs() + "/job-" + escape(id.substr(0, id.find('_', id.rfind('-'))));
}

Status keep_sent_job(const std::string& id, const SentJob& job) {
  forget_old_sent_jobs();
  nlohmann::ordered_json record{{"mounts", gateway::mounts_json({.home = job.home})}, {"logs_inside", job.logs_inside}};
  visit_sent_job(job, [&](const char* name, const auto& field) { record[name] = field; });
  const auto folder = folder_of_sent_job(id);
  if (const auto made = staging::make_folder(folder); !made) return made.error();
  if (replace_file(folder + "/job.json", record.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace), {}))
    return success();
  return staging::file_error(ReasonCode::path_not_written, folder, errno);
}

Result<SentJob> find_sent_job(const std::string& id) {
  const auto unknown = not_found(
      tr("this machine has no record of sending the files of {}: leave --merge out to fetch its results", id));
  const auto text = staging::read_file(folder_of_sent_job(id) + "/job.json", 4u << 20);
  try {
    const auto record = nlohmann::json::parse(text ? *text : "");
    JobRequest request;
    if (!gateway::read_mounts(record.at("mounts"), request).empty()) return unknown;
    SentJob job{.home = *request.home};
    visit_sent_job(job, [&](const char* name, auto& field) { record.at(name).get_to(field); });
    job.logs_inside = record.value("logs_inside", job.logs_inside);  // records of release 0.4.0 lack it
    job.home.users_home = from_environment("HOME");
    return job;
  } catch (const nlohmann::json::exception&) {
    return unknown;
  }
}

std::vector<std::string> jobs_waited_for(const std::string& site, const std::vector<DependencyWord>& dependencies) {
  std::vector<std::string> ids;
  for (const auto& word : dependencies) {
    const auto id = word.job.contains('-') ? word.job : site + "-" + word.job;
    auto job = find_sent_job(id);
    if (!job) continue;
    job->earlier.push_back(id);
    for (const auto& each : job->earlier) {
      if (std::ranges::count(ids, each) == 0) ids.push_back(each);
    }
  }
  return ids;
}

std::vector<std::string> sources_written_by(const std::vector<std::string>& ids) {
  std::vector<std::string> sources;
  for (const auto& id : ids) {
    const auto job = find_sent_job(id);
    for (const auto& root : staging::roots_of(job ? job->home : JobHome())) {
      if (root.mount.writable) sources.push_back(root.mount.source);
    }
  }
  return sources;
}

}  // namespace hansa::client
