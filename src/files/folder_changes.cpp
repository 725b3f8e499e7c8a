#include "src/files/folder_changes.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <map>
#include <set>
#include <sstream>

#include "src/base/os/file_identity.hpp"
#include "src/base/os/input_mark.hpp"
#include "src/files/links_and_holes.hpp"
#include "src/files/names_beneath.hpp"
#include "src/files/pack.hpp"
#include "src/files/paths.hpp"

namespace hansa::staging {
namespace {

struct FileStamp {
  std::string identity;
  std::string changed;  // ctime, which no program can set back

  bool operator==(const FileStamp&) const = default;
};

FileStamp stamp_at(int folder, const std::string& path) {
  const Fd file = open_beneath(folder, path, O_PATH);
  struct stat facts {};
  if (::fstat(file.get(), &facts) != 0) return {};
  return {file_identity(file.get()),
          std::to_string(facts.st_ctim.tv_sec) + "." + std::to_string(facts.st_ctim.tv_nsec)};
}

std::map<std::uint32_t, std::set<std::string>> names_by_link_group(const std::vector<ManifestEntry>& entries) {
  std::map<std::uint32_t, std::set<std::string>> names;
  for (const auto& entry : entries) {
    if (entry.link_group != 0) names[entry.link_group].insert(entry.path);
  }
  return names;
}

class CopyComparison {
 public:
  CopyComparison(int folder, const Manifest& sent, const std::string& layout, const std::vector<ManifestEntry>& found)
      : folder_(folder), has_marks_(layout == layout_of_marks) {
    for (const auto& entry : sent.entries) sent_[entry.path] = &entry;
    read_layout(layout);
    auto names_sent = names_by_link_group(sent.entries);
    for (const auto& [group, names] : names_by_link_group(found)) {
      const auto was = sent_.find(*names.begin());
      if (was != sent_.end() && names_sent[was->second->link_group] == names) intact_groups_.insert(group);
    }
  }

  // Equal size and mtime do not prove a file unchanged: the job may have swapped two files that agree in both.
  bool is_unchanged(const ManifestEntry& now) const {
    const auto known = sent_.find(now.path);
    if (known == sent_.end() || known->second->kind != now.kind) return false;
    const auto& was = *known->second;
    if (now.kind == EntryKind::link) return was.target == now.target;
    if (mode_laid_out(was, true) != now.mode) return false;
    if (now.kind == EntryKind::folder) return true;
    const bool has_same_names = now.link_group == 0 ? was.link_group == 0 : intact_groups_.contains(now.link_group);
    if (was.size_bytes != now.size_bytes || was.modified_ns != now.modified_ns || !has_same_names) return false;
    const auto stamp = stamps_.find(now.path);
    return (stamp != stamps_.end() && stamp->second == stamp_at(folder_, now.path)) || has_content_of(was);
  }

  // The file's path when it was sent; empty for a new file. Without file identities, only equal paths can match.
  std::string sent_as(const ManifestEntry& now) const {
    if (has_marks_) return attribute_of(open_to_read(now.path).get(), input_mark).value_or("");
    if (const auto path = paths_.find(stamp_at(folder_, now.path).identity); path != paths_.end()) return path->second;
    const auto was = sent_.find(now.path);
    return paths_.empty() && was != sent_.end() && was->second->link_group == 0 && now.link_group == 0 ? now.path : "";
  }

 private:
  void read_layout(const std::string& layout) {
    std::istringstream fields(layout);
    const auto next = [&](std::string& field) { return !std::getline(fields, field, '\0').fail(); };
    FileStamp stamp;
    for (std::string path; next(path) && next(stamp.identity) && next(stamp.changed);) {
      if (stamp.identity.empty()) continue;
      stamps_.emplace(path, stamp);
      paths_.emplace(stamp.identity, path);
    }
  }

  Fd open_to_read(const std::string& path) const {
    return open_beneath(folder_, path, O_RDONLY | O_NONBLOCK | O_NOCTTY);
  }

  bool has_content_of(const ManifestEntry& was) const {
    const Fd file = open_to_read(was.path);
    ManifestEntry read;
    NullSink nowhere;
    return pack_file(file.get(), read, nowhere) && read.chunks == was.chunks;
  }

  int folder_;
  bool has_marks_;
  std::map<std::string, const ManifestEntry*> sent_;
  std::map<std::string, FileStamp> stamps_;   // by path
  std::map<std::string, std::string> paths_;  // by identity
  std::set<std::uint32_t> intact_groups_;
};

// Looks up each missing path again, because the walk that made `found` may have ended early.
std::vector<std::string> deleted_paths(int folder, const Manifest& sent, const std::vector<ManifestEntry>& found) {
  std::set<std::string_view> there;
  for (const auto& entry : found) there.insert(entry.path);
  std::vector<std::string> deleted;
  for (const auto& entry : sent.entries) {
    if (there.contains(entry.path)) continue;
    const NameBeneath name(folder, entry.path);
    struct stat facts {};
    if (name.valid() && ::fstatat(name.folder(), name.last(), &facts, AT_SYMLINK_NOFOLLOW) == 0) continue;
    if (errno == ENOENT || errno == ENOTDIR || errno == ELOOP) deleted.push_back(entry.path);
  }
  return deleted;
}

}  // namespace

std::string describe_layout(int folder, const Manifest& inputs) {
  std::string layout;
  for (const auto& entry : inputs.entries) {
    if (entry.kind != EntryKind::file) continue;
    const auto stamp = stamp_at(folder, entry.path);
    for (const auto* field : {&entry.path, &stamp.identity, &stamp.changed}) layout.append(*field).push_back('\0');
  }
  return layout + "\n";
}

FolderChanges find_changes(int folder, const Manifest& sent, const std::string& layout,
                           std::vector<ManifestEntry>& found) {
  FolderChanges changes{.is_listed = true, .deleted = deleted_paths(folder, sent, found)};
  if (layout.empty() && !changes.deleted.empty()) note_left_out(changes, "");
  find_links_and_holes(folder, found);
  const CopyComparison comparison(folder, sent, layout, found);
  std::erase_if(found, [&](const ManifestEntry& entry) { return comparison.is_unchanged(entry); });
  for (const auto& entry : found) {
    if (entry.kind != EntryKind::file) continue;
    if (auto path = comparison.sent_as(entry); !path.empty()) changes.sent_as.emplace(entry.path, std::move(path));
  }
  return changes;
}

void note_left_out(FolderChanges& changes, const std::string& path) {
  constexpr std::size_t named_max = 50;
  auto& paths = changes.left_out;
  if (!changes.is_listed || is_reserved(path) || paths.size() > named_max) return;
  paths.push_back(paths.size() < named_max && check_path(path, BundleLimits().path_bytes_max) ? path : "");
}

}  // namespace hansa::staging
