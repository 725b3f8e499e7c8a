#include "src/gateway/files/own_dataset.hpp"

#include <utility>

#include "hansa/types/dataset_choice.hpp"
#include "messages/datasets.hpp"
#include "messages/sessions.hpp"
#include "src/api/json/json_run_files.hpp"
#include "src/files/chunk.hpp"
#include "src/files/files.hpp"

namespace hansa::gateway {

Result<std::string> OwnDataset::operator()(const ContentHash& hash) const {
  const auto frame = volumes.get_chunk(caller, volume, hash);
  return frame ? staging::reopen_chunk(hash, *frame) : frame;
}

Status OwnDataset::find(const std::string& which) {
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

Status OwnDataset::walk(const std::string& which, const Visit& visit) {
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

Result<std::string> OwnDataset::read(const staging::VolumePart& part, std::uint64_t start, std::uint64_t count) const {
  for (const auto& chunk : part.chunks) {
    if (start < chunk.bytes) {
      if (last_read.first != chunk.hash) {
        auto bytes = (*this)(chunk.hash);
        if (!bytes) return bytes.error();
        last_read = {chunk.hash, std::move(*bytes)};
      }
      if (last_read.second.size() != chunk.bytes) return staging::invalid_volume();
      return last_read.second.substr(start, count);
    }
    start -= chunk.bytes;
  }
  return std::string();
}

std::string path_parameter(const HttpRequest& request, const char* name) {
  const std::string given(request.parameter(name).value_or(""));
  return unescape_path(given).value_or(given);
}

}  // namespace hansa::gateway
