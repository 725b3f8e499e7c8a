#include "src/node/shim/root/mount_tree.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <deque>
#include <filesystem>

#include "hansa/types/mount_path.hpp"

namespace hansa {
namespace {

// A rebuilt folder with more entries gets links instead of mounts, because bubblewrap slows down with each mount.
constexpr std::size_t mounted_entries_max = 64;
constexpr int links_followed_max = 40;

std::string folder_above(const std::string& path) {
  return path.substr(0, path.rfind('/'));
}

mode_t type_at(const std::string& path) {
  struct stat facts {};
  return !path.empty() && ::lstat(path.c_str(), &facts) == 0 ? facts.st_mode & S_IFMT : 0;
}

bool can_enter(const std::string& folder) {
  return type_at(folder) == S_IFDIR && type_at(folder + "/.") == S_IFDIR;
}

// An existing mount point is fine: the tasks of a step all create the same ones in the job's own folders.
bool make_mount_point(const std::string& path, bool is_folder) {
  if (is_folder) return ::mkdir(path.c_str(), 0755) == 0 || errno == EEXIST;
  return Fd(::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644)).valid() || errno == EEXIST;
}

}  // namespace

MountTree::MountTree(const std::string& root, std::vector<std::string> own) : root_(root), own_(std::move(own)) {
  nodes_[""] = {root == "/" ? Bind::writable : Bind::read_only, root};
}

void MountTree::write_to_root(std::string closed) {
  is_layer_ = true;
  closed_ = std::move(closed);
  nodes_[""].kind = Bind::writable;
}

bool MountTree::is_in_layer(const std::string& folder) const {
  return is_layer_ && path_is_within(source_of(folder), root_);
}

MountTree::Nodes::const_iterator MountTree::around(std::string path) const {
  while (!nodes_.contains(path)) path = folder_above(path);
  return nodes_.find(path);
}

std::string MountTree::source_of(const std::string& path) const {
  const auto& [top, node] = *around(path);
  if (node.source.empty() || node.kind == Bind::link) return {};
  return (node.source == "/" && path != top ? "" : node.source) + path.substr(top.size());
}

std::string MountTree::link_at(const std::string& path) const {
  if (const auto found = nodes_.find(path); found != nodes_.end())
    return found->second.kind == Bind::link ? found->second.source : "";
  const auto source = source_of(path);
  std::error_code error;
  return source.empty() ? "" : std::filesystem::read_symlink(source, error);
}

std::string MountTree::resolved(const std::string& path) const {
  const std::filesystem::path whole(path);
  std::deque<std::string> parts(whole.begin(), whole.end());
  std::string walked;
  for (int links = 0; !parts.empty(); parts.pop_front()) {
    const auto part = parts.front();
    if (part.starts_with('/') || part == "..") walked = part == ".." ? folder_above(walked) : "";
    if (part.starts_with('/') || part == ".." || part == "." || part.empty()) continue;
    const std::filesystem::path target = link_at(walked.append("/").append(part));
    if (target.empty()) continue;
    if (++links > links_followed_max) return walked;
    walked = folder_above(walked);
    parts.insert(parts.begin() + 1, target.begin(), target.end());
  }
  return walked;
}

bool MountTree::is_own(const std::string& folder) const {
  const auto source = source_of(folder);
  std::error_code error;
  return std::any_of(own_.begin(), own_.end(), [&](const std::string& own) {
    return path_is_within(source, own) || (!source.empty() && std::filesystem::equivalent(source, own, error));
  });
}

// Mounts the folder at a hidden path, as the target of links. An image is mounted whole there, because its programs
// find their libraries relative to their real paths.
std::string MountTree::alias_of(const Node& folder) {
  rebuild("");
  const bool is_of_image = root_ != "/" && path_is_within(folder.source, root_);
  const auto top = is_of_image ? "/.image" : "/.host-" + std::to_string(nodes_.size());
  nodes_[top] = {folder.kind, is_of_image ? root_ : folder.source};
  return is_of_image ? top + folder.source.substr(root_.size()) : top;
}

std::vector<std::filesystem::directory_entry> MountTree::entries_of(const std::string& source) const {
  std::vector<std::filesystem::directory_entry> entries;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(source, error), end; entry != end; entry.increment(error))
    entries.push_back(*entry);
  if (!error) return entries;
  for (const auto& path : kept_) {
    const auto entry = path.substr(0, path.find('/', source.size() + 1));
    if (path.size() > source.size() + 1 && path_is_within(path, source) && type_at(entry) != 0)
      entries.emplace_back(entry, error);
  }
  return entries;
}

// /dev always gets links: /dev/ptmx does not work as a mount of its own.
void MountTree::rebuild(const std::string& folder) {
  const Node before{around(folder)->second.kind, source_of(folder)};
  if (before.source.empty()) return;
  std::vector<std::string> names;
  std::error_code unused;
  for (const auto& entry : entries_of(before.source)) {
    auto name = "/" + entry.path().filename().string();
    if (entry.is_symlink(unused)) {
      nodes_.try_emplace(folder + name, Node{Bind::link, std::filesystem::read_symlink(entry, unused)});
    } else {
      names.push_back(std::move(name));
    }
  }
  const bool takes_links = !folder.empty() && (names.size() > mounted_entries_max || folder == "/dev");
  const auto alias = takes_links ? alias_of(before) : "";
  for (const auto& name : names)
    nodes_.try_emplace(folder + name, Node{before.kind, source_of(folder + name), takes_links ? alias + name : ""});
  const bool can_write = ::faccessat(AT_FDCWD, before.source.c_str(), W_OK, AT_EACCESS) == 0;
  nodes_[folder] = {can_write ? before.kind : Bind::read_only};
}

// Prepares the parent for a new entry at `path`. A folder of the job is never rebuilt: writes to it would be lost.
bool MountTree::make_room(const std::string& path) {
  const auto above = folder_above(path);
  if (std::error_code error; is_in_layer(above)) {
    std::filesystem::remove_all(source_of(above) + path.substr(above.size()), error);
    return !error;
  }
  if (is_own(above)) return type_at(source_of(path)) == 0;
  rebuild(above);
  return true;
}

bool MountTree::make_folder(const std::string& path) {
  const auto source = source_of(path);
  if (can_enter(source) || (nodes_.contains(path) && nodes_.at(path).source.empty())) return true;
  const auto target = resolved(path);
  const auto node = can_enter(source_of(target)) ? Node{around(target)->second.kind, source_of(target)} : Node{};
  if (type_at(source) != S_IFDIR && !make_room(path)) return false;
  if (node.source.empty() && !nodes_.contains(path) && path != closed_ && is_in_layer(path))
    return make_mount_point(source, true);
  nodes_[path] = node;
  return true;
}

bool MountTree::has(const Bind& wanted) const {
  if (wanted.kind == Bind::link) return link_at(wanted.path) == wanted.source;
  return around(wanted.path)->second.kind == wanted.kind && source_of(wanted.path) == wanted.source;
}

bool MountTree::add(const Bind& wanted) {
  const auto& path = wanted.path;
  for (auto slash = path.find('/', 1); slash != std::string::npos; slash = path.find('/', slash + 1)) {
    if (!make_folder(path.substr(0, slash))) return false;
  }
  if (has(wanted)) return true;
  const auto there = type_at(source_of(path));
  const bool is_folder = wanted.kind == Bind::empty || type_at(wanted.source) == S_IFDIR;
  const bool fits = wanted.kind != Bind::link && there != 0 && there != S_IFLNK && (there == S_IFDIR) == is_folder;
  if (!fits && !make_room(path)) return false;
  nodes_.erase(nodes_.lower_bound(path + '/'), nodes_.lower_bound(path + char{'/' + 1}));
  nodes_[path] = wanted.kind == Bind::empty ? Node{} : Node{wanted.kind, wanted.source};
  return true;
}

bool MountTree::has_nodes_within(const std::string& folder) const {
  const auto next = nodes_.lower_bound(folder + "/");
  return next != nodes_.end() && path_is_within(next->first, folder);
}

std::optional<std::vector<Bind>> MountTree::build(const std::string& scratch) const {
  std::vector<Bind> mounts;
  std::map<std::string, std::string> made;  // new folders, and where they are
  for (const auto& [path, node] : nodes_) {
    const auto above = folder_above(path);
    const bool is_in_new = made.contains(above);
    const auto point = (is_in_new ? made.at(above) : source_of(above)) + path.substr(above.size());
    if (node.kind == Bind::link || (!node.alias.empty() && !has_nodes_within(path))) {
      const auto& target = node.kind == Bind::link ? node.source : node.alias;
      if (!target.empty() && ::symlink(target.c_str(), point.c_str()) != 0) return std::nullopt;
      continue;
    }
    const bool is_new = node.source.empty();
    if (!path.empty() && type_at(point) == 0 && !make_mount_point(point, is_new || type_at(node.source) == S_IFDIR))
      return std::nullopt;
    const bool needs_mount = !is_new || !is_in_new || nodes_.at(above).kind != node.kind;
    if (is_new) made[path] = needs_mount ? scratch + "/" + std::to_string(mounts.size()) : point;
    if (is_new && needs_mount && !make_mount_point(made[path], true)) return std::nullopt;
    if (needs_mount) mounts.push_back({node.kind, is_new ? made[path] : node.source, path.empty() ? "/" : path});
  }
  return mounts;
}

}  // namespace hansa
