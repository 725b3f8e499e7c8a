#include "src/client/files/dataset_files.hpp"

#include <set>

#include "hansa/types/translation.hpp"
#include "src/bundle/files.hpp"
#include "src/bundle/inputs/ignore_files.hpp"
#include "src/bundle/paths.hpp"
#include "src/client/files/fetch_report.hpp"
#include "src/client/files/input_credentials.hpp"
#include "src/client/files/volume.hpp"
#include "src/client/text/json_read.hpp"
#include "src/client/text/output.hpp"

namespace hansa::client {

Result<Volume> send_dataset_folder(Daemon& daemon, const std::string& folder) {
  const auto reply = daemon.ask({.target = "/v1/version"});
  const auto version = reply ? parse_answer(reply->body) : reply.error();
  if (!version) return version.error();
  InputCredentials credentials(folder, flag_of(object_of(*version, "withholds"), "credentials"));
  staging::IgnoreFiles ignore_files(folder);
  std::set<std::string> ignored;
  const auto stays = [&](const std::string& path, bool is_folder) {
    if (!ignore_files.ignores(path, is_folder)) return credentials.withholds_below(path, is_folder);
    ignored.insert(path);
    return true;
  };
  auto volume =
      send_volume(daemon, {.folder = folder, .ignores = stays, .may_go_on = [&] { return ignore_files.problem(); }});
  if (!volume) return volume;
  if (!ignored.empty()) remark(tr("left out by .hansaignore: {}", some_paths({ignored.begin(), ignored.end()})));
  if (auto told = credentials.tell(); !told) return told.error();
  return volume;
}

}  // namespace hansa::client
