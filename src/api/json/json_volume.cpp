#include "src/api/json/json_volume.hpp"

#include <filesystem>

#include "messages/requests.hpp"
#include "src/api/json/json_fields.hpp"

namespace hansa::gateway {
namespace {

Complaint read_volume_kind(const json& value, Volume& volume) {
  if (value != "image" && value != "environment")
    return {ReasonCode::must_be_one_of, {{"words", "image, environment"}}};
  volume.kind = value == "image" ? VolumeKind::image : VolumeKind::environment;
  return {};
}

Complaint read_volume_hash(const json& value, Volume& volume) {
  if (!value.is_string()) return ReasonCode::must_be_text;
  const auto hash = parse_hash(value.get_ref<const std::string&>());
  if (!hash) return reason_of(hash.error());
  volume.hash = *hash;
  return {};
}

const FormField<Volume> volume_fields[] = {
    {"kind", read_volume_kind},
    {"hash", read_volume_hash},
    {"name", [](const json& v, Volume& into) { return read_word(v, into.name, 1'024); }},
    {"mount", [](const json& v, Volume& into) { return read_word(v, into.mount, 1'024); }},
    {"model", [](const json& v, Volume& into) { return read_word(v, into.model); }},
    {"architecture", [](const json& v, Volume& into) { return read_word(v, into.architecture); }},
    {"bytes", [](const json& v, Volume& into) { return read_count(v, into.bytes, std::uint64_t{1} << 50); }},
};

Complaint check_volume(const Volume& volume) {
  if (volume.kind == VolumeKind::dataset) return in_field("kind", ReasonCode::must_be_given);
  const auto& path = volume.mount;
  const bool is_plain = path.starts_with('/') && std::filesystem::path(path).lexically_normal().string() == path;
  if (volume.kind != VolumeKind::environment || is_plain) return {};
  return in_field("mount", ReasonCode::must_be_plain_absolute_path);
}

}  // namespace

nlohmann::ordered_json volume_json(const Volume& volume) {
  nlohmann::ordered_json out{{"kind", to_word(volume.kind)}, {"hash", to_hex(volume.hash)}, {"bytes", volume.bytes}};
  if (!volume.name.empty()) out["name"] = volume.name;
  if (!volume.mount.empty()) out["mount"] = volume.mount;
  if (!volume.model.empty()) out["model"] = volume.model;
  if (!volume.architecture.empty()) out["architecture"] = volume.architecture;
  if (volume.version != 0) out["version"] = volume.version;
  return out;
}

Reason read_volumes(const json& value, std::vector<Volume>& into) {
  constexpr auto most = volumes_per_job_max / 2;  // the other half is reserved for data sets
  if (value.is_array() && value.size() > most) return {ReasonCode::must_have_fewer, {{"most", most}}};
  return read_list(value, [&](const json& item) {
    auto complaint = read_form(item, into.emplace_back(), volume_fields);
    return complaint.empty() ? check_volume(into.back()) : complaint;
  });
}

}  // namespace hansa::gateway
