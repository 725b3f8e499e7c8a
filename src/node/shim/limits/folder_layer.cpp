#include "src/node/shim/limits/folder_layer.hpp"

#include <fcntl.h>
#include <sys/mount.h>

#include <algorithm>
#include <array>
#include <filesystem>

#include "src/node/shim/image/image_layer.hpp"

namespace hansa {
namespace {

// Names on the guest's disk.
constexpr const char* upper_layer = "/changes";
constexpr const char* overlay_parts = "/overlay";  // the lower layers' mount points, and the kernel's own work folder
constexpr const char* copy_stamp = "/copied";      // exists only if the layer was copied

bool rename_folder(const std::string& from, const std::string& to) {
  return ::rename(from.c_str(), to.c_str()) == 0;
}

// Makes a folder whose ctime is later than that of every file so far. That may take one tick of the kernel's clock.
bool make_later_stamp(const std::string& path) {
  struct stat first {};
  if (::mkdir(path.c_str(), 0700) != 0 || ::stat(path.c_str(), &first) != 0) return false;
  for (auto now = first; is_same_time(now.st_ctim, first.st_ctim); ::usleep(1'000)) {
    if (::chmod(path.c_str(), 0700) != 0 || ::stat(path.c_str(), &now) != 0) return false;
  }
  return true;
}

// The kernel marks a folder that both layers have, and its parent, at the first lookup. That changes their ctimes. If
// it happened during the job, tar would fail with "file changed as we read it".
void look_up_own_folders(const std::string& upper, const std::string& work) {
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator entry(upper, error), end; !error && entry != end;
       entry.increment(error)) {
    struct stat facts {};
    if (!entry->is_symlink(error) && entry->is_directory(error))
      ::lstat((work + entry->path().native().substr(upper.size())).c_str(), &facts);
  }
}

// Keeps the mtime of the parent of `to`, since that is a result too.
bool copy_moved(FolderCopy& copy, const std::string& from, const std::string& to, FolderCopy::Owner owner) {
  const auto parent = to.substr(0, to.rfind('/'));
  struct stat facts {};
  if (::lstat(parent.c_str(), &facts) != 0 || !copy.add(from, to, owner)) return false;
  const std::array times{facts.st_atim, facts.st_mtim};
  return ::utimensat(AT_FDCWD, parent.c_str(), times.data(), AT_SYMLINK_NOFOLLOW) == 0;
}

}  // namespace

// The job must never start with a part of its inputs, so a record that can't be read is an error.
bool FolderLayer::lay_beneath(const std::string& own, const std::string& work, int root, const MissLayer& misses) {
  if (!record_ && LayerRecord::exists_beside(spec_.work_folder)) return errno = EIO, false;
  const auto upper = disk_ + upper_layer;
  if (record_) {
    if (::access(record_->layer.c_str(), F_OK) != 0 || !rename_folder(own, upper)) return false;
    shares_files_ = mount_overlay(work, root, record_->layer, misses);
    if (shares_files_) return true;
    ::rmdir(work.c_str());
    if (!rename_folder(upper, own) || !copy_layer(own)) return false;
  }
  return misses.exists() ? rename_folder(own, upper) && mount_overlay(work, root, "", misses)
                         : rename_folder(own, work);
}

// The paths go through /proc, since a comma or a colon in them would end an option. redirect_dir lets the job rename
// the layer's folders, and xino gives all its files one device number. Without `volatile`, the job's fsync() still
// counts.
bool FolderLayer::mount_overlay(const std::string& work, int root, const std::string& layer, const MissLayer& misses) {
  const auto parts = disk_ + overlay_parts;
  for (const auto& folder : {work, parts, parts + "/layer", parts + "/misses", parts + "/work"})
    ::mkdir(folder.c_str(), 0700);
  const auto top = "/proc/self/fd/" + std::to_string(root);
  std::string lower;
  if (!layer.empty()) {
    if (!mount_as_owned_by_job(spec_, layer, parts + "/layer")) return false;
    lower = top + overlay_parts + "/layer";
  }
  if (misses.exists()) {
    const HigherLayers higher{HigherLayers::folder, ".", open_folder(layer), open_folder(disk_ + upper_layer)};
    if (!misses.mount(higher, parts + "/misses")) return false;
    lower += (lower.empty() ? "" : ":") + top + overlay_parts + "/misses";
  }
  const auto options = "lowerdir=" + lower + ",upperdir=" + top + upper_layer + ",workdir=" + top + overlay_parts +
                       "/work,redirect_dir=on,xino=on,index=off,metacopy=off";
  if (::mount("overlay", work.c_str(), "overlay", MS_NOSUID | MS_NODEV, options.c_str()) != 0) return false;
  overlay_ = open_folder(work);
  look_up_own_folders(disk_ + upper_layer, work);
  return true;
}

bool FolderLayer::copy_layer(const std::string& folder) {
  return copy_.add(record_->layer, folder, {spec_.uid, spec_.gid}) && make_later_stamp(disk_ + copy_stamp);
}

bool FolderLayer::take_apart(const std::string& work) const {
  if (::access((disk_ + upper_layer).c_str(), F_OK) != 0) return true;
  ::umount2(work.c_str(), MNT_DETACH);
  return rename_folder(disk_ + upper_layer, work);
}

// Each step can be repeated by the process that recovers the disk of a killed wrapper.
bool FolderLayer::copy_back(const std::string& left) {
  const auto& work = spec_.work_folder;
  if (!record_ || ::access(left.c_str(), F_OK) != 0) return copy_.copy_back(left, work);
  const auto changes = find_changes(left);
  list(changes);
  if (!changes) return copy_.copy_back(left, work);
  for (const auto& path : changes->untouched) copy_.skip(work + path);
  return copy_.copy_back(left, work) && std::ranges::all_of(changes->moved, [&](const auto& paths) {
           return copy_moved(copy_, record_->layer + paths.first, work + paths.second, {spec_.uid, spec_.gid});
         });
}

std::optional<LayerChanges> FolderLayer::find_changes(const std::string& left) const {
  struct stat stamp {};
  if (::stat((disk_ + copy_stamp).c_str(), &stamp) != 0) return changes_in_upper_layer(record_->layer, left);
  return changes_in_copy_of_layer(record_->layer, left, stamp.st_ctim);
}

// If the changes can't be listed, the record goes. The results then count as incomplete, and delete nothing at home.
void FolderLayer::list(const std::optional<LayerChanges>& changes) {
  if (!changes) return LayerRecord::remove_beside(spec_.work_folder);
  for (const auto& path : changes->touched) record_->listed.insert(path.substr(1));
  if (!changes->touched.empty() && !record_->write_beside(spec_.work_folder))
    LayerRecord::remove_beside(spec_.work_folder);
}

}  // namespace hansa
