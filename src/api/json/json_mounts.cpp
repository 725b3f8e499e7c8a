#include "src/api/json/json_mounts.hpp"

#include <algorithm>
#include <filesystem>

#include "hansa/types/dataset_choice.hpp"
#include "messages/mounts.hpp"
#include "src/api/json/json_fields.hpp"

namespace hansa::gateway {
namespace {

struct MountDraft {
  Mount mount;
  Volume volume;
};

Complaint read_mount_path(const json& value, std::string& into) {
  if (auto complaint = read_word(value, into, 2'048); !complaint.empty()) return complaint;
  const bool is_plain = into.starts_with('/') && (into == "/" || !into.ends_with('/')) &&
                        std::filesystem::path(into).lexically_normal().string() == into;
  return is_plain ? Complaint{} : Reason(ReasonCode::must_be_plain_absolute_path);
}

Complaint read_mount_volume(const json& value, MountDraft& into) {
  const auto hash = parse_hash(value.is_string() ? value.get<std::string>() : "");
  if (!hash) return reason_of(hash.error());
  into.volume.hash = *hash;
  return {};
}

const FormField<MountDraft> mount_fields[] = {
    {"source", [](const json& v, MountDraft& d) { return read_mount_path(v, d.mount.source); }},
    {"path", [](const json& v, MountDraft& d) { return read_mount_path(v, d.mount.path); }},
    {"dataset", [](const json& v, MountDraft& d) { return read_word(v, d.mount.dataset); }},
    {"writable", [](const json& v, MountDraft& d) { return read_flag(v, d.mount.writable); }},
    {"file", [](const json& v, MountDraft& d) { return read_flag(v, d.mount.is_file); }},
    {"own_path", [](const json& v, MountDraft& d) { return read_flag(v, d.mount.is_own_path); }},
    {"part", [](const json& v, MountDraft& d) { return read_flag(v, d.mount.is_part); }},
    {"copied", [](const json& v, MountDraft& d) { return read_flag(v, d.mount.is_copied); }},
    {"stays", [](const json& v, MountDraft& d) { return read_flag(v, d.mount.stays); }},
    {"volume", read_mount_volume},
    {"bytes", [](const json& v, MountDraft& d) { return read_count(v, d.volume.bytes, std::uint64_t{1} << 50); }},
};

Complaint complete_mount(Mount& mount, const std::vector<Mount>& earlier) {
  if (mount.path.empty()) mount.path = mount.source;
  if (mount.path.empty()) return in_field("path", ReasonCode::must_be_given);
  mount.is_own_path = mount.dataset.empty() && (mount.is_own_path || mount.path == mount.source);
  mount.is_copied = mount.has_own_files() && (mount.is_copied || mount.writable);
  if (mount.source.empty() ? mount.writable || !parse_dataset_choice(mount.dataset) : !mount.dataset.empty())
    return {ReasonCode::mount_inconsistent, {{"path", mount.path}}};
  if (std::ranges::count(earlier, mount.path, &Mount::path) == 0) return {};
  return {ReasonCode::mount_path_twice, {{"path", mount.path}}};
}

}  // namespace

nlohmann::ordered_json mounts_json(const JobRequest& request) {
  auto list = nlohmann::ordered_json::array();
  for (const auto& mount : request.home->mounts) {
    nlohmann::ordered_json item{
        {"path", mount.path},    {"writable", mount.writable}, {"file", mount.is_file}, {"own_path", mount.is_own_path},
        {"part", mount.is_part}, {"copied", mount.is_copied},  {"stays", mount.stays}};
    item[mount.dataset.empty() ? "source" : "dataset"] = mount.dataset.empty() ? mount.source : mount.dataset;
    for (const auto& volume : request.volumes) {
      if (!is_mount_volume(volume) || volume.mount != mount.path) continue;
      item["bytes"] = volume.bytes;
      if (!volume.hash.is_zero()) item["volume"] = to_hex(volume.hash);
    }
    list.push_back(std::move(item));
  }
  return list;
}

Reason read_mounts(const json& value, JobRequest& into) {
  if (value.size() > mounts_per_job_max) return {ReasonCode::mounts_too_many, {{"most", mounts_per_job_max}}};
  return read_list(value, [&](const json& item) {
    MountDraft draft;
    auto complaint = read_form(item, draft, mount_fields);
    if (complaint.empty()) complaint = complete_mount(draft.mount, into.home->mounts);
    draft.volume.mount = draft.mount.path;
    if (draft.mount.is_volume()) into.volumes.push_back(std::move(draft.volume));
    into.home.edit().mounts.push_back(std::move(draft.mount));
    return complaint;
  });
}

}  // namespace hansa::gateway
