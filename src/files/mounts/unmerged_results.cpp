#include "src/files/mounts/unmerged_results.hpp"

#include <algorithm>

#include "messages/mounts.hpp"
#include "src/files/chunk.hpp"
#include "src/files/files.hpp"
#include "src/files/folder_changes.hpp"
#include "src/files/merge/file_blocks.hpp"
#include "src/files/merge/target_folder.hpp"
#include "src/files/paths.hpp"
#include "src/files/shared_chunks.hpp"

namespace hansa::staging {
namespace {

using EntriesOfCopy = std::map<std::string, ManifestEntry>;

EntriesOfCopy entries_by_path(const Manifest& manifest) {
  EntriesOfCopy entries;
  for (const auto& entry : manifest.entries) entries[entry.path] = entry;
  return entries;
}

const ManifestEntry* entry_in_copy(const EntriesOfCopy& entries, const std::string& path) {
  const auto found = entries.find(path);
  return found == entries.end() ? nullptr : &found->second;
}

bool is_same_version(const ManifestEntry* a, const ManifestEntry* b) {
  return a == nullptr || b == nullptr ? a == b : same_content(*a, *b);
}

Manifest sound_manifest(const EntriesOfCopy& entries, std::vector<ContentHash> shared_chunks) {
  Manifest manifest{.shared_chunks = std::move(shared_chunks)};
  for (const auto& each : entries) manifest.entries.push_back(each.second);
  leave_out_unsound(manifest, {.bytes_max = UINT64_MAX, .entries_max = SIZE_MAX}, BundleUse::outputs);
  return manifest;
}

}  // namespace

Manifest results_of_both(const Manifest& earlier, const Manifest& later) {
  std::set<std::string> deleted(later.changes.deleted.begin(), later.changes.deleted.end());
  auto all = earlier;
  std::erase_if(all.entries, [&](const ManifestEntry& entry) { return deleted.contains(entry.path); });
  for (auto& entry : all.entries) entry.link_group = 0;
  append_entries(later, all);
  all = sound_manifest(entries_by_path(all), all.shared_chunks);
  all.changes = {.is_listed = later.changes.is_listed, .left_out = later.changes.left_out};
  for (const auto& path : earlier.changes.left_out) note_left_out(all.changes, path);
  deleted.insert(earlier.changes.deleted.begin(), earlier.changes.deleted.end());
  std::set<std::string> replaced = deleted;
  for (const auto* run : {&earlier, &later}) {
    for (const auto& entry : run->entries) {
      const auto sent = run->changes.sent_as.find(entry.path);
      if (sent == run->changes.sent_as.end() || sent->second != entry.path) replaced.insert(entry.path);
    }
  }
  for (const auto& entry : all.entries) {
    deleted.erase(entry.path);
    if (!replaced.contains(entry.path)) all.changes.sent_as.emplace(entry.path, entry.path);
  }
  all.changes.deleted.assign(deleted.begin(), deleted.end());
  return all;
}

LaterInputs::LaterInputs(const JobHome& home, const Manifest& inputs, ChunkSource& source, ChunkSink& sink)
    : roots_(roots_of(home)),
      source_(source),
      sink_(sink),
      entries_(entries_by_path(inputs)),
      shared_chunks_(inputs.shared_chunks) {}

Status LaterInputs::add_job(const EarlierJob& earlier) {
  for (const auto& root : roots_of(earlier.home)) {
    if (!root.mount.writable) continue;
    const auto sent = entries_by_path(part_of(earlier.sent, root));
    const auto results = adopt(earlier.results, root);
    std::map<std::string, const ManifestEntry*> left;
    for (const auto& path : results.changes.deleted) left[path] = nullptr;
    for (const auto& entry : results.entries) left[entry.path] = &entry;
    for (const auto& [path, entry] : left) {
      const auto fits = change(place_of(root, path), entry_in_copy(sent, path), entry);
      if (!fits) return fits.error();
      if (!*fits) return refusal({ReasonCode::earlier_jobs_conflict, {{"path", in_quotes(path)}}});
    }
  }
  return success();
}

void LaterInputs::add_own_runs(const Manifest& results) {
  for (const auto& root : roots_) {
    if (!root.mount.writable) continue;
    const auto part = adopt(results, root);
    for (const auto& path : part.changes.deleted) put(place_of(root, path), nullptr);
    for (const auto& entry : part.entries) put(place_of(root, entry.path), &entry);
  }
}

Manifest LaterInputs::manifest() const {
  auto inputs = sound_manifest(entries_, shared_chunks_);
  for (const auto& [path, entry] : entries_) {
    if (is_reserved(path)) inputs.entries.push_back(entry);  // keeps a checkpoint's list of files
  }
  return inputs;
}

std::string LaterInputs::place_of(const FileRoot& root, const std::string& path) const {
  const auto source = join_paths(root.folder(), path);
  const auto* holder = root_holding(roots_, source);
  if (holder == nullptr || !holder->mount.is_copied || holder->relative(source).empty()) return {};
  const auto place = join_paths(holder->place, holder->relative(source));
  return is_reserved(place) ? "" : place;
}

// Returns the results within `root`, after appending their shared chunks to `shared_chunks_` and renumbering them.
Manifest LaterInputs::adopt(const Manifest& results, const FileRoot& root) {
  const auto part = part_of(results, root);
  Manifest adopted{.shared_chunks = std::move(shared_chunks_), .changes = part.changes};
  append_entries(part, adopted);
  shared_chunks_ = std::exchange(adopted.shared_chunks, {});
  return adopted;
}

void LaterInputs::put(const std::string& place, const ManifestEntry* entry) {
  if (place.empty()) return;
  if (!is_same_version(entry_in_copy(entries_, place), entry)) changed_.insert(place);
  entries_.erase(place);
  if (entry == nullptr) return;
  auto& copy = entries_[place] = *entry;
  copy.path = place;
  copy.link_group = 0;
}

Result<bool> LaterInputs::change(const std::string& place, const ManifestEntry* sent, const ManifestEntry* left) {
  const auto* now = entry_in_copy(entries_, place);
  if (is_same_version(now, sent)) return put(place, left), true;
  if (!changed_.contains(place) || is_same_version(sent, left)) return true;
  const auto is_file = [](const ManifestEntry* entry) { return entry != nullptr && entry->kind == EntryKind::file; };
  if (is_file(now) && is_file(sent) && is_file(left)) {
    if (auto added = add_lines(entries_.at(place), *sent, *left); !added || *added) return added;
  }
  return is_same_version(now, left);
}

// Appends to `file` the lines that `left` has beyond `sent`. False unless `file` and `left` are each `sent` plus lines.
Result<bool> LaterInputs::add_lines(ManifestEntry& file, const ManifestEntry& sent, const ManifestEntry& left) {
  constexpr std::uint64_t bytes_in_memory_max = 256ull << 20;
  EntryReader reader(source_);
  reader.add({.entries = {file, left}, .shared_chunks = shared_chunks_});
  if (left.size_bytes > bytes_in_memory_max || !only_adds_lines(sent, reader.blocks(left)) ||
      !only_adds_lines(sent, reader.blocks(file)))
    return false;
  const auto text = reader.whole(left);
  auto longer = text ? reader.with_lines(file, std::string_view(*text).substr(sent.size_bytes)) : text.error();
  if (!longer) return longer.error();
  for (auto index = file.size_bytes / chunk_bytes_max; index < longer->chunks.size(); ++index) {
    const auto block = reader.blocks(*longer)(index);
    if (const auto stored = block ? sink_.put(longer->chunks[index], *block) : block.error(); !stored)
      return stored.error();
  }
  file = std::move(*longer);
  file.shared_chunk = file.shared_offset = 0;
  return true;
}

}  // namespace hansa::staging
