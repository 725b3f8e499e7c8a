#include "src/clients/command/files/dataset_files.hpp"

#include <filesystem>
#include <set>

#include "hansa/types/mount_path.hpp"
#include "hansa/types/translation.hpp"
#include "src/api/job_needs/job_needs.hpp"
#include "src/clients/command/files/fetch_report.hpp"
#include "src/clients/command/files/input_credentials.hpp"
#include "src/clients/command/files/volume.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/output.hpp"
#include "src/files/files.hpp"
#include "src/files/inputs/ignore_files.hpp"
#include "src/files/paths.hpp"

namespace hansa::client {

Result<Volume> send_dataset_folder(Daemon& daemon, const std::string& folder) {
  const auto reply = daemon.ask({.target = "/v1/version"});
  const auto version = reply ? parse_answer(reply->body) : reply.error();
  if (!version) return version.error();
  InputCredentials credentials(folder, flag_of(object_of(*version, "withholds"), "credentials"));
  staging::IgnoreFiles ignore_files(folder);
  const auto root = real_path(std::filesystem::absolute(folder));
  std::set<std::string> ignored, links_out;
  const auto stays = [&](const std::string& path, bool is_folder) {
    if (ignore_files.ignores(path, is_folder)) return ignored.insert(path), true;
    if (credentials.withholds_below(path, is_folder)) return true;
    std::error_code error;
    const auto file = root + "/" + path;
    if (std::filesystem::is_symlink(file, error) && !path_is_within(real_path(file), root)) links_out.insert(path);
    return false;
  };
  auto volume =
      send_volume(daemon, {.folder = folder, .ignores = stays, .may_go_on = [&] { return ignore_files.problem(); }});
  if (!volume) return volume;
  if (!ignored.empty()) remark(tr("left out by .hansaignore: {}", some_paths({ignored.begin(), ignored.end()})));
  if (!links_out.empty())
    remark(tr("sent from outside the folder, through links: {}", some_paths({links_out.begin(), links_out.end()})));
  if (auto told = credentials.tell(); !told) return told.error();
  return volume;
}

}  // namespace hansa::client
