// The files of a data set or a workspace, for clients that know nothing of chunks. These routes wait for the disk, so
// they run in the thread pool for volumes.
#include <nlohmann/json.hpp>

#include "hansa/types/dataset_choice.hpp"
#include "hansa/volume_handler.hpp"
#include "messages/datasets.hpp"
#include "messages/sessions.hpp"
#include "src/api/json/json_common.hpp"
#include "src/api/json/json_run_files.hpp"
#include "src/files/chunk.hpp"
#include "src/files/files.hpp"
#include "src/files/paths.hpp"
#include "src/files/volumes/volume_list.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/gateway/routing/routes_common.hpp"

namespace hansa::gateway {
namespace {

struct OwnDataset {
  VolumeHandler& volumes;
  const Caller& caller;
  bool is_workspace = false;
  ContentHash volume{};

  Result<std::string> operator()(const ContentHash& hash) const {
    const auto frame = volumes.get_chunk(caller, volume, hash);
    return frame ? staging::reopen_chunk(hash, *frame) : frame;
  }

  Status find(const std::string& which) {
    const auto choice = parse_dataset_choice(which).value_or(DatasetChoice{});
    const auto look_among = [&](const auto& all) {
      for (const auto& each : all) {
        if (each.name != choice.name || (caller.is_operator && each.owner != caller.user)) continue;
        for (const auto& version : each.versions) {
          if (choice.version == 0 || choice.version == version.number) volume = version.hash;
        }
      }
    };
    is_workspace ? look_among(volumes.list_workspaces(caller, false)) : look_among(volumes.list_datasets(caller));
    if (!volume.is_zero()) return success();
    if (is_workspace)
      return not_found({ReasonCode::workspace_not_found, {{"workspace", staging::shown_path(which, 80)}}});
    return not_found({ReasonCode::dataset_not_found, {{"dataset", staging::shown_path(which, 80)}}});
  }

  // walk() visits each entry until `visit` returns false. `start` is the entry's offset in the bytes of its part.
  using Visit = std::function<bool(const staging::VolumePart&, const staging::VolumeEntry&, std::uint64_t start)>;
  Status walk(const std::string& which, const Visit& visit) {
    if (auto found = find(which); !found) return found;
    const auto index = staging::read_index(volume, *this);
    if (!index) return index.error();
    for (const auto& hash : index->parts) {
      const auto bytes = (*this)(hash);
      const auto part = bytes ? staging::decode_part(*bytes) : bytes.error();
      if (!part) return part.error();
      std::uint64_t start = 0;
      for (const auto& entry : part->entries) {
        if (!visit(*part, entry, std::exchange(start, start + entry.bytes))) return success();
      }
    }
    return success();
  }

  // Reads at most to the end of one chunk, so it may return fewer than `count` bytes.
  Result<std::string> read(const staging::VolumePart& part, std::uint64_t start, std::uint64_t count) const {
    for (const auto& chunk : part.chunks) {
      if (start < chunk.bytes) {
        const auto bytes = (*this)(chunk.hash);
        if (!bytes || bytes->size() != chunk.bytes) return bytes ? staging::invalid_volume() : bytes.error();
        return bytes->substr(start, count);
      }
      start -= chunk.bytes;
    }
    return std::string();
  }
};

std::string path_parameter(const HttpRequest& request, const char* name) {
  const std::string given(request.parameter(name).value_or(""));
  return unescape_path(given).value_or(given);
}

}  // namespace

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
