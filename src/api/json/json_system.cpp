#include "src/api/json/json_system.hpp"

#include "hansa/types/mount_path.hpp"
#include "src/api/json/json_fields.hpp"

namespace hansa {
namespace gateway {
namespace {

// Like read_list(), without its limit: a site has more programs and modules. The size of the body limits them.
template <class Items, class ReadItem>
Complaint read_all(const json& value, Items& into, ReadItem read_item) {
  if (!value.is_array()) return ReasonCode::must_be_list;
  for (const auto& each : value) {
    typename Items::value_type item;
    if (auto complaint = read_item(each, item); !complaint.empty()) return complaint;
    into.insert(into.end(), std::move(item));
  }
  return {};
}

template <class Texts>
Complaint read_all_texts(const json& value, Texts& into) {
  return read_all(value, into, [](const json& each, std::string& text) { return read_text(each, text); });
}

Complaint read_part_hash(const json& value, SystemPart& into) {
  const auto hash = parse_hash(value.is_string() ? value.get<std::string>() : "");
  if (!hash) return reason_of(hash.error());
  into.volume.hash = *hash;
  return {};
}

const FormField<SystemPart> system_part_fields[] = {
    {"mount", [](const json& v, SystemPart& p) { return read_text(v, p.volume.mount, 2'048); }},
    {"hash", read_part_hash},
    {"compiled", [](const json& v, SystemPart& p) { return read_flag(v, p.is_compiled); }},
};

const FormField<SystemModule> system_module_fields[] = {
    {"path", [](const json& v, SystemModule& m) { return read_text(v, m.path); }},
    {"name", [](const json& v, SystemModule& m) { return read_word(v, m.name); }},
    {"stays", [](const json& v, SystemModule& m) { return read_flag(v, m.stays); }},
    {"folders", [](const json& v, SystemModule& m) { return read_texts(v, m.folders); }},
    {"loads", [](const json& v, SystemModule& m) { return read_texts(v, m.loads); }},
    {"opens", [](const json& v, SystemModule& m) { return read_texts(v, m.opens); }},
};

Complaint read_system_part(const json& value, SystemPart& into) {
  into.volume.kind = VolumeKind::environment;
  return read_form(value, into, system_part_fields);
}

Complaint read_system_module(const json& value, SystemModule& into) {
  return read_form(value, into, system_module_fields);
}

const FormField<Publication> publication_fields[] = {
    {"pool", [](const json& v, Publication& p) { return read_word(v, p.pool); }},
    {"read_in", [](const json& v, Publication& p) { return read_word(v, p.read_in); }},
    {"read_ms", [](const json& v, Publication& p) { return read_moment(v, p.read.unix_ms); }},
    {"architecture", [](const json& v, Publication& p) { return read_word(v, p.architecture); }},
    {"cpu_level", [](const json& v, Publication& p) { return read_count(v, p.cpu_level); }},
    {"parts", [](const json& v, Publication& p) { return read_all(v, p.parts, read_system_part); }},
    {"trees", [](const json& v, Publication& p) { return read_all_texts(v, p.trees); }},
    {"left_out", [](const json& v, Publication& p) { return read_all_texts(v, p.left_out); }},
    {"programs", [](const json& v, Publication& p) { return read_all_texts(v, p.programs); }},
    {"module_home", [](const json& v, Publication& p) { return read_text(v, p.module_home); }},
    {"module_paths", [](const json& v, Publication& p) { return read_texts(v, p.module_paths); }},
    {"modules", [](const json& v, Publication& p) { return read_all(v, p.modules, read_system_module); }},
    {"kept_paths", [](const json& v, Publication& p) { return read_texts(v, p.kept_paths); }},
    {"kept_modules", [](const json& v, Publication& p) { return read_texts(v, p.kept_modules); }},
    {"version", [](const json& v, Publication& p) { return read_count(v, p.version); }},
    {"series", [](const json& v, Publication& p) { return read_count(v, p.series); }},
    {"published_ms", [](const json& v, Publication& p) { return read_moment(v, p.published.unix_ms); }},
};

}  // namespace
}  // namespace gateway

nlohmann::json publication_json(const Publication& publication) {
  auto parts = nlohmann::json::array(), modules = nlohmann::json::array();
  for (const auto& [volume, is_compiled] : publication.parts)
    parts.push_back({{"mount", volume.mount}, {"hash", to_hex(volume.hash)}, {"compiled", is_compiled}});
  for (const auto& each : publication.modules) {
    modules.push_back({{"path", each.path},
                       {"name", each.name},
                       {"stays", each.stays},
                       {"folders", each.folders},
                       {"loads", each.loads},
                       {"opens", each.opens}});
  }
  return {{"pool", publication.pool},
          {"read_in", publication.read_in},
          {"read_ms", static_cast<std::uint64_t>(publication.read.unix_ms)},
          {"architecture", publication.architecture},
          {"cpu_level", publication.cpu_level},
          {"parts", std::move(parts)},
          {"trees", publication.trees},
          {"left_out", publication.left_out},
          {"programs", publication.programs},
          {"module_home", publication.module_home},
          {"module_paths", publication.module_paths},
          {"modules", std::move(modules)},
          {"kept_paths", publication.kept_paths},
          {"kept_modules", publication.kept_modules},
          {"version", publication.version},
          {"series", publication.series},
          {"published_ms", static_cast<std::uint64_t>(publication.published.unix_ms)}};
}

Reason read_publication(const nlohmann::json& value, Publication& into) {
  if (auto complaint = gateway::read_form(value, into, gateway::publication_fields); !complaint.empty())
    return complaint;
  if (into.architecture.empty()) return in_field("architecture", ReasonCode::must_be_given);
  if (into.parts.empty() || into.parts.front().volume.mount != "/") return in_field("parts", ReasonCode::must_be_given);
  const auto is_mountable = [](const SystemPart& part) { return may_show_mount_at(part.volume.mount, true); };
  return std::all_of(into.parts.begin() + 1, into.parts.end(), is_mountable)
             ? Reason()
             : in_field("parts", ReasonCode::must_be_plain_absolute_path);
}

nlohmann::ordered_json system_json(const Publication& publication) {
  std::set<std::string> modules, folders = publication.trees;
  for (const auto& each : publication.modules) {
    if (!each.stays) modules.insert(each.name);
    folders.insert(each.folders.begin(), each.folders.end());
  }
  return {{"pool", publication.pool},
          {"version", publication.version},
          {"read", format_utc(publication.read)},
          {"published", format_utc_seconds(publication.published)},
          {"architecture", publication.architecture},
          {"bytes", publication.parts.front().volume.bytes},
          {"modules", modules},
          {"folders", folders}};
}

}  // namespace hansa
