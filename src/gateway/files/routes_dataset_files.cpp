// The files of a data set or a workspace, for clients that know nothing of chunks. These routes wait for the disk, so
// they run in the thread pool for volumes.
#include <nlohmann/json.hpp>

#include "messages/datasets.hpp"
#include "src/api/json/json_common.hpp"
#include "src/api/json/json_run_files.hpp"
#include "src/files/files.hpp"
#include "src/files/paths.hpp"
#include "src/gateway/files/own_dataset.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/gateway/routing/routes_common.hpp"

namespace hansa::gateway {

void list_dataset_files(const RouteContext& context, HttpRequest request, const PathArguments& arguments,
                        Respond respond) {
  constexpr std::size_t listed_max = 200;
  std::uint32_t offset = 0, seen = 0;
  if (!read_number(request, "offset", offset)) return respond(bad_parameter("offset", must_be_count(0, UINT32_MAX)));
  const auto folder = path_parameter(request, "folder");
  auto files = nlohmann::ordered_json::array();
  bool has_more = false;
  const auto add = [&](const staging::VolumePart&, const staging::VolumeEntry& entry, std::uint64_t) {
    if (staging::parent_of(entry.path) != folder || seen++ < offset) return true;
    has_more = files.size() == listed_max;
    const auto* kind = entry.kind == EntryKind::file ? "file" : entry.kind == EntryKind::folder ? "folder" : "link";
    if (!has_more) files.push_back({{"path", escape_path(entry.path)}, {"kind", kind}, {"size_bytes", entry.bytes}});
    return !has_more;
  };
  OwnDataset dataset{*context.volumes, request.caller, request.path.starts_with("/v1/workspaces")};
  if (const auto walked = dataset.walk(arguments.front(), add); !walked) return respond(problem(walked.error()));
  respond({.body = to_text({{"files", std::move(files)}, {"more", has_more}})});
}

void read_dataset_file(const RouteContext& context, HttpRequest request, const PathArguments& arguments,
                       Respond respond) {
  std::uint64_t offset = 0;
  if (!read_number(request, "offset", offset)) return respond(bad_parameter("offset", ReasonCode::must_be_bytes));
  const auto path = path_parameter(request, "path");
  Result<std::string> bytes = not_found({ReasonCode::dataset_file_not_found, {{"path", staging::shown_path(path)}}});
  OwnDataset dataset{*context.volumes, request.caller, request.path.starts_with("/v1/workspaces")};
  const auto take = [&](const staging::VolumePart& part, const staging::VolumeEntry& entry, std::uint64_t start) {
    if (entry.path != path || entry.kind != EntryKind::file) return true;
    bytes = offset < entry.bytes ? dataset.read(part, start + offset, entry.bytes - offset) : std::string();
    return false;
  };
  if (const auto walked = dataset.walk(arguments.front(), take); !walked) return respond(problem(walked.error()));
  if (!bytes) return respond(problem(bytes.error()));
  respond({.content_type = "application/octet-stream", .body = std::move(*bytes)});
}

}  // namespace hansa::gateway
