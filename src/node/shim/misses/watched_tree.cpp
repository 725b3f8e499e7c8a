#include "src/node/shim/misses/watched_tree.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <filesystem>

#include "hansa/types/mount_path.hpp"
#include "src/node/shim/limits/folder_copy.hpp"

namespace hansa {
namespace {

std::string path_through_proc(const Fd& folder) {
  return "/proc/self/fd/" + std::to_string(folder.get());
}

// Returns 0 if the entry is missing. It follows no link, because the job can plant links and this process may be
// root's.
mode_t type_beneath(const Fd& top, const std::string& path) {
  Fd parent;
  int folder = top.get();
  std::size_t begin = 1;
  for (auto end = path.find('/', begin); end != std::string::npos; end = path.find('/', begin)) {
    parent = Fd(::openat(folder, path.substr(begin, end - begin).c_str(), O_PATH | O_DIRECTORY | O_NOFOLLOW));
    folder = parent.get();
    begin = end + 1;
  }
  struct stat facts {};
  return ::fstatat(folder, &path[begin], &facts, AT_SYMLINK_NOFOLLOW) == 0 ? facts.st_mode & S_IFMT : 0;
}

}  // namespace

WatchedTree::WatchedTree(const RunSpec& spec, HigherLayers layers) : spec_(spec), layers_(std::move(layers)) {
  for (const auto& name : spec.misses.shown) show_with_parents(name);
  if (is_writable()) note_first_entries();
  if (layers_.top != "~") return;
  shown_.insert("");
  for (const auto& link : spec.mounts.home_links) first_entries_.try_emplace(link.path, Entry::file);
}

// The root is left out: a listing there shows the machine's own folders, which differ between any two machines.
void WatchedTree::show_with_parents(const std::string& name) {
  if (!(name + "/").starts_with(layers_.top + "/")) return;
  if (!layers_.top.empty()) shown_.insert("");
  for (auto path = name.substr(layers_.top.size()); !path.empty(); path.resize(path.rfind('/'))) shown_.insert(path);
}

void WatchedTree::note_first_entries() {
  const auto top = path_through_proc(layers_.upper);
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator entry(top, error), end; !error && entry != end;
       entry.increment(error)) {
    const bool is_folder = !entry->is_symlink(error) && entry->is_directory(error);
    first_entries_.emplace(entry->path().native().substr(top.size()), is_folder ? Entry::folder : Entry::file);
  }
}

WatchedTree::Entry WatchedTree::entry_at(const std::string& path) const {
  if (const auto first = first_entries_.find(path); first != first_entries_.end()) return first->second;
  // The overlay stops at a link in a higher layer, so the parents of this path are no links.
  if (struct stat facts{};
      layers_.fixed.valid() && ::fstatat(layers_.fixed.get(), &path[1], &facts, AT_SYMLINK_NOFOLLOW) == 0)
    return S_ISDIR(facts.st_mode) ? Entry::folder : Entry::file;
  return shown_.contains(path) ? Entry::folder : Entry::missing;
}

// The overlay asks nothing about the inside of a folder that the job has made. Programs such as Matplotlib make their
// folder in ~/.config and then look for their settings in it, so that folder itself counts as a miss.
bool WatchedTree::was_made(const std::string& path) const {
  const mode_t type = is_writable() ? type_beneath(layers_.upper, path) : 0;
  if (layers_.kind == HigherLayers::folder) return type != 0;
  return type == S_IFDIR && !path.starts_with("/.config/");
}

// A folder of the published system is as it is at home, unless it was published as an empty mount point, like /mnt.
bool WatchedTree::lacks_entries(const std::string& path) const {
  if (!shown_.contains(path)) return false;
  std::error_code missing;
  return layers_.kind != HigherLayers::system ||
         std::filesystem::is_empty(path_through_proc(layers_.fixed) + path, missing) || missing;
}

std::string WatchedTree::name_in_list(const std::string& path) const {
  auto name = layers_.top + path;
  for (const auto& mount : spec_.misses.copied) {
    if (path_is_within(name, mount.source)) return mount.path + name.substr(mount.source.size());
  }
  return name == "~" ? "~/" : name;
}

void WatchedTree::keep_home() const {
  struct stat top {};
  if (layers_.kind != HigherLayers::home_in_memory || ::fstat(layers_.upper.get(), &top) != 0) return;
  FolderCopy({}, 0).add(path_through_proc(layers_.upper) + "/.", spec_.home_folder, {top.st_uid, top.st_gid});
  ::rmdir((spec_.home_folder + cache_in_home).c_str());  // it stays if the job has used it
}

// A shown folder in the home gets the mode that it would have if the job had made it.
mode_t WatchedTree::folder_mode() const {
  return ACCESSPERMS & ~(is_writable() ? spec_.launch.umask.value_or(022) : 022);
}

}  // namespace hansa
