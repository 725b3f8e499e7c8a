#include "src/files/manifest_check.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <string>

#include "hansa/types/reason.hpp"
#include "src/files/files.hpp"
#include "src/files/folder_changes.hpp"
#include "src/files/paths.hpp"

namespace hansa::staging {
namespace {

using EntriesByPath = std::map<std::string, const ManifestEntry*>;

// The checks below say only what is wrong with an entry; this names it.
Error refused_entry(const ManifestEntry& entry, const Status& checked) {
  return refusal({ReasonCode::entry_refused, {{"path", shown_path(entry.path)}, {"why", reason_of(checked.error())}}});
}

// These get another place than their paths say. A link that only descends stays inside wherever that is.
Status check_home_entry(const ManifestEntry& entry, const BundleLimits& limits) {
  if (entry.kind != EntryKind::link || check_path(entry.target, limits.path_bytes_max).ok()) return success();
  return refusal({ReasonCode::entry_leaves_folder, {{"target", shown_path(entry.target)}}});
}

Status check_name(const ManifestEntry& entry, const BundleLimits& limits, BundleUse use) {
  const auto plain = check_path(entry.path, limits.path_bytes_max);
  if (!plain.ok()) return plain;
  if (use == BundleUse::outputs && entry.path.starts_with(home_entries)) return check_home_entry(entry, limits);
  const bool stream = use == BundleUse::outputs && entry.kind == EntryKind::file &&
                      (entry.path == stdout_entry || entry.path == stderr_entry);
  if (is_reserved(entry.path) && !stream) return refusal(ReasonCode::entry_reserved);
  return success();
}

bool is_known_kind(EntryKind kind) {
  return kind == EntryKind::file || kind == EntryKind::folder || kind == EntryKind::link;
}

Status check_content(const ManifestEntry& entry) {
  if (entry.kind != EntryKind::file && (entry.size_bytes != 0 || !entry.chunks.empty())) {
    return refusal(ReasonCode::entry_with_content);
  }
  if (entry.kind != EntryKind::link && !entry.target.empty()) {
    return refusal(ReasonCode::entry_with_target);
  }
  if (entry.chunks.size() != chunk_count(entry.size_bytes)) {
    return refusal(ReasonCode::entry_size_wrong);
  }
  return success();
}

Status check_alone(const ManifestEntry& entry, const BundleLimits& limits, BundleUse use) {
  if (!is_known_kind(entry.kind)) return refusal(ReasonCode::entry_kind_unknown);
  if (auto named = check_name(entry, limits, use); !named.ok()) return named;
  return check_content(entry);
}

// Whatever an entry lies in is a folder, named or not.
Status check_parents(const ManifestEntry& entry, const EntriesByPath& entries) {
  for (auto parent = parent_of(entry.path); !parent.empty(); parent = parent_of(parent)) {
    const auto found = entries.find(parent);
    if (found != entries.end() && found->second->kind != EntryKind::folder) {
      return refusal({ReasonCode::entry_below_file, {{"path", shown_path(parent)}}});
    }
  }
  return success();
}

// Links that lead to links cost a look-up each; a manifest made to waste our time is refused.
constexpr std::size_t link_steps_max = 1'000'000;

Status check_link(const ManifestEntry& entry, const EntriesByPath& entries, std::size_t& steps) {
  if (entry.kind != EntryKind::link) return success();
  if (steps > link_steps_max) return refusal(ReasonCode::too_many_links);
  const auto lookup = [&](const std::string& path) -> std::optional<std::string> {
    ++steps;
    const auto found = entries.find(path);
    if (found == entries.end() || found->second->kind != EntryKind::link) return std::nullopt;
    return found->second->target;
  };
  if (link_stays_inside(entry.path, entry.target, lookup)) return success();
  return refusal({ReasonCode::entry_leaves_folder, {{"target", shown_path(entry.target)}}});
}

Status named_twice() {
  return refusal(ReasonCode::entry_named_twice);
}

// As MissingResult::why has it.
Status as_why(const Status& checked) {
  if (checked.ok()) return checked;
  return refusal(quoting(ReasonCode::file_refused, "why", reason_of(checked.error())));
}

}  // namespace

std::uint64_t chunk_count(std::uint64_t size_bytes) {
  return size_bytes / chunk_bytes_max + (size_bytes % chunk_bytes_max == 0 ? 0 : 1);
}

std::uint64_t chunk_size(std::uint64_t size_bytes, std::size_t index) {
  return std::min(chunk_bytes_max, size_bytes - index * chunk_bytes_max);
}

Status check_manifest(const Manifest& manifest, const BundleLimits& limits, BundleUse use) {
  if (manifest.entries.size() > limits.entries_max) {
    return refusal(
        {ReasonCode::bundle_too_many_entries, {{"count", manifest.entries.size()}, {"most", limits.entries_max}}});
  }
  EntriesByPath entries;
  std::uint64_t room = limits.bytes_max;
  for (const auto& entry : manifest.entries) {
    if (auto sound = check_alone(entry, limits, use); !sound.ok()) return refused_entry(entry, sound);
    if (entry.size_bytes > room) {
      return refusal({ReasonCode::bundle_too_large, {{"most_bytes", limits.bytes_max}}});
    }
    room -= entry.size_bytes;
    if (!entries.emplace(entry.path, &entry).second) return refused_entry(entry, named_twice());
  }
  std::size_t steps = 0;
  for (const auto& entry : manifest.entries) {
    if (auto placed = check_parents(entry, entries); !placed.ok()) return refused_entry(entry, placed);
    if (auto inside = check_link(entry, entries, steps); !inside.ok()) return refused_entry(entry, inside);
  }
  return success();
}

std::vector<MissingResult> leave_out_unsound(Manifest& manifest, const BundleLimits& limits, BundleUse use) {
  std::vector<MissingResult> left_out;
  std::vector<ManifestEntry*> sound;
  for (auto& entry : manifest.entries) sound.push_back(&entry);
  EntriesByPath entries;  // those of them that were checked alone
  // Leaves out what `check` refuses; true when there was something.
  const auto sift = [&](const auto& check) {
    return std::erase_if(sound, [&](const ManifestEntry* entry) {
             const Status checked = check(*entry);
             if (checked.ok()) return false;
             left_out.push_back({entry->path, reason_of(checked.error())});
             note_left_out(manifest.changes, entry->path);
             const auto place = entries.find(entry->path);
             if (place != entries.end() && place->second == entry) entries.erase(place);
             return true;
           }) > 0;
  };
  std::uint64_t room = limits.bytes_max;
  sift([&](const ManifestEntry& entry) -> Status {
    if (entries.size() >= limits.entries_max) {
      return refusal({ReasonCode::too_many_files, {{"most", limits.entries_max}}});
    }
    if (entry.size_bytes > room) {
      return refusal({ReasonCode::file_too_large, {{"most_bytes", limits.bytes_max}}});
    }
    if (auto alone = check_alone(entry, limits, use); !alone.ok()) return as_why(alone);
    if (!entries.emplace(entry.path, &entry).second) return as_why(named_twice());
    room -= entry.size_bytes;
    return success();
  });
  sift([&](const ManifestEntry& entry) { return as_why(check_parents(entry, entries)); });
  std::size_t steps = 0;
  // Another link may lead elsewhere when one on its way is gone.
  while (sift([&](const ManifestEntry& entry) { return as_why(check_link(entry, entries, steps)); })) {
  }
  if (left_out.empty()) return left_out;
  Manifest rest{.shared_chunks = std::move(manifest.shared_chunks), .changes = std::move(manifest.changes)};
  for (auto* entry : sound) rest.entries.push_back(std::move(*entry));
  manifest = std::move(rest);
  return left_out;
}

}  // namespace hansa::staging
