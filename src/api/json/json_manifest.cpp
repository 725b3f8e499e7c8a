#include "src/api/json/json_manifest.hpp"

#include <cstdio>
#include <cstdlib>
#include <nlohmann/json.hpp>

#include "hansa/types/utf8.hpp"
#include "messages/transfers.hpp"
#include "src/api/json/file_time_text.hpp"
#include "src/api/json/json_common.hpp"

namespace hansa::gateway {
namespace {

using nlohmann::json;

constexpr std::size_t manifest_items_max = 65'536;
constexpr std::size_t path_bytes_max = 4'096;

std::string_view kind_name(EntryKind kind) {
  switch (kind) {
    case EntryKind::file:
      return "file";
    case EntryKind::folder:
      return "folder";
    case EntryKind::link:
      return "link";
  }
  return "file";
}

Error bad(std::string_view path, const Reason& what) {
  return usage_error({ReasonCode::manifest_entry_invalid, {{"path", cut_to_bytes(path, 200)}, {"why", what}}});
}

bool read_kind(const json& value, EntryKind& kind) {
  if (!value.is_string()) return false;
  for (const auto known : {EntryKind::file, EntryKind::folder, EntryKind::link}) {
    if (value.get_ref<const std::string&>() != kind_name(known)) continue;
    kind = known;
    return true;
  }
  return false;
}

bool read_mode(const json& value, std::uint32_t& mode) {
  if (!value.is_string()) return false;
  const auto& text = value.get_ref<const std::string&>();
  char* end = nullptr;
  const auto number = std::strtoul(text.c_str(), &end, 8);
  mode = static_cast<std::uint32_t>(number);
  return !text.empty() && *end == '\0' && number <= 0777;
}

Status read_chunks(const json& value, ManifestEntry& entry) {
  if (!value.is_array() || value.size() > manifest_items_max)
    return bad(entry.path, ReasonCode::manifest_chunks_invalid);
  for (const auto& item : value) {
    if (!item.is_string()) return bad(entry.path, ReasonCode::manifest_chunks_invalid);
    auto hash = parse_hash(item.get_ref<const std::string&>());
    if (!hash) return bad(entry.path, reason_of(hash.error()));
    entry.chunks.push_back(*hash);
  }
  return success();
}

Status read_field(const std::string& key, const json& value, ManifestEntry& entry) {
  if (key == "path") return success();
  if (key == "kind")
    return read_kind(value, entry.kind) ? success() : bad(entry.path, ReasonCode::manifest_kind_invalid);
  if (key == "mode")
    return read_mode(value, entry.mode) ? success() : bad(entry.path, ReasonCode::manifest_mode_invalid);
  if (key == "chunks") return read_chunks(value, entry);
  if (key == "size_bytes") {
    if (!value.is_number_unsigned()) return bad(entry.path, ReasonCode::manifest_size_invalid);
    entry.size_bytes = value.get<std::uint64_t>();
    return success();
  }
  if (key == "target") {
    if (!value.is_string()) return bad(entry.path, ReasonCode::manifest_target_invalid);
    entry.target = value.get<std::string>();
    if (entry.target.size() > path_bytes_max) return bad(entry.path, ReasonCode::manifest_target_too_long);
    return success();
  }
  return bad(entry.path, {ReasonCode::manifest_field_unknown, {{"name", cut_to_bytes(key, 40)}}});
}

Result<ManifestEntry> read_entry(const json& value) {
  const auto path = value.is_object() ? value.find("path") : value.end();
  if (!value.is_object() || path == value.end() || !path->is_string()) {
    return usage_error(ReasonCode::manifest_path_missing);
  }
  ManifestEntry entry{.path = path->get<std::string>()};
  if (entry.path.empty() || entry.path.size() > path_bytes_max)
    return bad(entry.path, ReasonCode::manifest_path_invalid);
  for (const auto& [key, item] : value.items()) {
    if (auto read = read_field(key, item, entry); !read) return read.error();
  }
  const auto chunks_needed = (entry.size_bytes + chunk_bytes_max - 1) / chunk_bytes_max;
  if (entry.kind == EntryKind::file && chunks_needed != entry.chunks.size()) {
    return bad(entry.path, ReasonCode::manifest_chunk_count_wrong);
  }
  return entry;
}

Status read_times(const json& value, Manifest& manifest) {
  const auto times = value.find("modified");
  if (times == value.end()) return success();
  if (!times->is_array() || times->size() != manifest.entries.size())
    return usage_error(ReasonCode::manifest_times_invalid);
  for (std::size_t i = 0; i < times->size(); ++i) {
    const auto& time = (*times)[i];
    if (time.is_null()) continue;
    auto& entry = manifest.entries[i];
    entry.modified_ns = parse_file_time(time.is_string() ? time.get_ref<const std::string&>() : "");
    if (!entry.modified_ns) return bad(entry.path, ReasonCode::manifest_time_invalid);
  }
  return success();
}

// Beside the entries, as the times are: release 0.1.0 refuses unknown fields within one.
Status read_shared(const json& value, Manifest& manifest) {
  const auto shared = value.find("shared");
  if (shared == value.end()) return success();
  const auto wrong = [] { return usage_error(ReasonCode::manifest_shared_invalid); };
  if (!shared->is_array() || shared->size() > manifest_items_max) return wrong();
  for (const auto& item : *shared) {
    if (!item.is_object() || !item.contains("chunk") || !item.contains("entries") || !item.contains("offsets"))
      return wrong();
    const auto hash = parse_hash(item["chunk"].is_string() ? item["chunk"].get<std::string>() : "");
    const auto &entries = item["entries"], &offsets = item["offsets"];
    if (!hash || !entries.is_array() || !offsets.is_array() || entries.size() != offsets.size()) return wrong();
    manifest.shared_chunks.push_back(*hash);
    for (std::size_t i = 0; i < entries.size(); ++i) {
      if (!entries[i].is_number_unsigned() || entries[i].get<std::uint64_t>() >= manifest.entries.size())
        return wrong();
      if (!offsets[i].is_number_unsigned() || offsets[i].get<std::uint64_t>() > chunk_bytes_max) return wrong();
      auto& entry = manifest.entries[entries[i].get<std::size_t>()];
      entry.shared_chunk = static_cast<std::uint32_t>(manifest.shared_chunks.size());
      entry.shared_offset = offsets[i].get<std::uint32_t>();
    }
  }
  return success();
}

nlohmann::ordered_json shared_json(const Manifest& manifest) {
  const auto none = nlohmann::ordered_json::array();
  auto list = none;
  for (const auto& hash : manifest.shared_chunks)
    list.push_back({{"chunk", to_hex(hash)}, {"entries", none}, {"offsets", none}});
  for (std::size_t i = 0; i < manifest.entries.size(); ++i) {
    const auto& entry = manifest.entries[i];
    if (!manifest.is_shared(entry)) continue;
    list[entry.shared_chunk - 1]["entries"].push_back(i);
    list[entry.shared_chunk - 1]["offsets"].push_back(entry.shared_offset);
  }
  return list;
}

// What only a merge needs.
void add_merge_facts(const Manifest& manifest, nlohmann::ordered_json& out) {
  for (const auto& entry : manifest.entries) {
    if (entry.link_group != 0 || entry.has_holes)
      out["special"].push_back({{"path", entry.path}, {"link_group", entry.link_group}, {"holes", entry.has_holes}});
  }
  const auto& changes = manifest.changes;
  if (!changes.is_listed) return;
  const std::vector<std::pair<std::string, std::string>> sent_as(changes.sent_as.begin(), changes.sent_as.end());
  out["changes"] = {{"deleted", changes.deleted}, {"left_out", changes.left_out}, {"sent_as", sent_as}};
}

Status read_merge_facts(const json& value, Manifest& manifest) try {
  std::map<std::string, std::pair<std::uint32_t, bool>> special;
  for (const auto& item : value.value("special", json::array()))
    special[item.at("path").get<std::string>()] = {item.at("link_group").get<std::uint32_t>(),
                                                   item.at("holes").get<bool>()};
  for (auto& entry : manifest.entries) {
    if (special.contains(entry.path)) std::tie(entry.link_group, entry.has_holes) = special[entry.path];
  }
  if (!value.contains("changes")) return success();
  auto& changes = manifest.changes = {.is_listed = true};
  value["changes"].at("deleted").get_to(changes.deleted);
  value["changes"].at("left_out").get_to(changes.left_out);
  for (const auto& pair : value["changes"].at("sent_as"))
    changes.sent_as.insert(pair.get<std::pair<std::string, std::string>>());
  return success();
} catch (const json::exception&) {
  return usage_error(ReasonCode::manifest_malformed);
}

}  // namespace

nlohmann::ordered_json manifest_json(const Manifest& manifest) {
  auto entries = nlohmann::ordered_json::array();
  auto times = nlohmann::ordered_json::array();
  bool has_times = false;
  for (const auto& entry : manifest.entries) {
    char mode[16];
    std::snprintf(mode, sizeof mode, "%04o", entry.mode);
    nlohmann::ordered_json item{{"path", entry.path}, {"kind", kind_name(entry.kind)}, {"mode", mode}};
    if (entry.kind == EntryKind::link) item["target"] = entry.target;
    if (entry.kind == EntryKind::file) {
      item["size_bytes"] = entry.size_bytes;
      auto& chunks = item["chunks"] = nlohmann::ordered_json::array();
      for (const auto& hash : entry.chunks) chunks.push_back(to_hex(hash));
    }
    entries.push_back(std::move(item));
    has_times = has_times || entry.modified_ns;
    times.push_back(entry.modified_ns ? nlohmann::ordered_json(format_file_time(*entry.modified_ns)) : nullptr);
  }
  nlohmann::ordered_json out{{"size_bytes", manifest.size_bytes()}, {"entries", std::move(entries)}};
  if (has_times) out["modified"] = std::move(times);
  if (!manifest.shared_chunks.empty()) out["shared"] = shared_json(manifest);
  add_merge_facts(manifest, out);
  return out;
}

Result<Manifest> read_manifest(const json& value) {
  const auto entries = value.is_object() ? value.find("entries") : value.end();
  if (!value.is_object() || entries == value.end() || !entries->is_array()) {
    return usage_error(ReasonCode::manifest_malformed);
  }
  if (entries->size() > manifest_items_max) return usage_error(ReasonCode::manifest_too_long);
  Manifest manifest;
  for (const auto& item : *entries) {
    auto entry = read_entry(item);
    if (!entry) return entry.error();
    manifest.entries.push_back(std::move(*entry));
  }
  if (auto read = read_times(value, manifest); !read) return read.error();
  if (auto read = read_shared(value, manifest); !read) return read.error();
  if (auto read = read_merge_facts(value, manifest); !read) return read.error();
  return manifest;
}

}  // namespace hansa::gateway
