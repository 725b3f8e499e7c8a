#include "src/files/mounts/mount_layout.hpp"

#include <algorithm>

#include "hansa/types/mount_path.hpp"
#include "src/files/paths.hpp"

namespace hansa::staging {
namespace {

std::optional<std::string> path_in_root(const FileRoot& root, const std::string& path, bool is_folder = false) {
  if (!root.place.empty() && !path.starts_with(root.place + "/")) return std::nullopt;
  auto within = root.place.empty() ? path : path.substr(root.place.size() + 1);
  if (is_reserved(within) || !root.holds(within, is_folder)) return std::nullopt;
  return within;
}

// Results that are missing in other roots are listed too: the job may have moved a file there from this root.
FolderChanges changes_in_root(const FolderChanges& all, const FileRoot& root) {
  FolderChanges changes{.is_listed = all.is_listed};
  for (const auto& path : all.deleted) {
    if (auto within = path_in_root(root, path)) changes.deleted.push_back(std::move(*within));
  }
  for (const auto& path : all.left_out)
    changes.left_out.push_back(path.empty() ? path : path_in_root(root, path).value_or(mounts_folder));
  for (const auto& [path, sent] : all.sent_as) {
    const auto now = path_in_root(root, path);
    const auto before = path_in_root(root, sent);
    if (now && before) changes.sent_as.emplace(*now, *before);
  }
  return changes;
}

}  // namespace

std::string FileRoot::folder() const {
  return mount.is_file ? mount.source.substr(0, std::max<std::size_t>(1, mount.source.rfind('/'))) : mount.source;
}

std::string FileRoot::relative(const std::string& absolute) const {
  const auto length = mount.is_file ? mount.source.rfind('/') : mount.source.size();
  return absolute.substr(std::min(absolute.size(), length + 1));
}

bool FileRoot::holds(const std::string& path, bool is_folder) const {
  if (mount.is_file) return !is_folder && path == relative(mount.source);
  if (place.empty() && path_is_within(path, mounts_folder)) return false;
  return std::ranges::none_of(nested, [&](const std::string& source) {
    const auto within = relative(source);
    return path_is_within(path, within) && (!is_folder || path != within);
  });
}

std::vector<FileRoot> roots_of(const JobHome& home) {
  std::vector<FileRoot> roots;
  if (home.folder_travels())
    roots.push_back({{.source = home.folder, .path = home.folder, .writable = true, .is_copied = true}, ""});
  for (std::size_t i = 0; i < home.mounts.size(); ++i) {
    if (home.mounts[i].has_own_files()) roots.push_back({home.mounts[i], join_paths(mounts_folder, std::to_string(i))});
  }
  for (auto& outer : roots) {
    for (const auto& inner : roots) {
      const auto& source = inner.mount.source;
      if (source != outer.mount.source && path_is_within(source, outer.mount.source)) outer.nested.push_back(source);
    }
  }
  return roots;
}

const FileRoot* root_holding(const std::vector<FileRoot>& roots, const std::string& source) {
  const FileRoot* innermost = nullptr;
  for (const auto& root : roots) {
    if (!path_is_within(source, root.mount.source)) continue;
    if (innermost == nullptr || root.mount.source.size() > innermost->mount.source.size()) innermost = &root;
  }
  return innermost;
}

std::optional<std::string> source_shown_at(const JobHome& home, const std::string& path) {
  Mount innermost;
  if (path_is_within(path, home.folder)) innermost = {.source = home.folder, .path = home.folder};
  for (const auto& mount : home.mounts) {
    if (path_is_within(path, mount.path) && mount.path.size() >= innermost.path.size()) innermost = mount;
  }
  if (innermost.source.empty()) return std::nullopt;
  return innermost.source + path.substr(std::min(path.size(), innermost.path.size()));
}

std::string join_paths(const std::string& folder, const std::string& path) {
  return folder.empty() || path.empty() || folder == "/" ? folder + path : folder + '/' + path;
}

bool is_of_mounts(const ManifestEntry& entry) {
  return path_is_within(entry.path, mounts_folder);
}

Manifest part_of(const Manifest& whole, const FileRoot& root) {
  Manifest part{.shared_chunks = whole.shared_chunks, .changes = changes_in_root(whole.changes, root)};
  for (const auto& entry : whole.entries) {
    if (root.mount.is_file && entry.kind != EntryKind::file) continue;
    if (auto within = path_in_root(root, entry.path, entry.kind == EntryKind::folder))
      part.entries.emplace_back(entry).path = std::move(*within);
  }
  return part;
}

}  // namespace hansa::staging
