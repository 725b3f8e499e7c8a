#include "hansa/types/mount_path.hpp"

#include <algorithm>
#include <array>

namespace hansa {
namespace {

constexpr std::array system_trees{"/bin",     "/boot",     "/dev",     "/etc",     "/lib",      "/lib32", "/lib64",
                                  "/libx32",  "/proc",     "/run",     "/sbin",    "/sys",      "/usr",   "/var/cache",
                                  "/var/lib", "/var/lock", "/var/log", "/var/run", "/var/spool"};
// Users keep their own folders below these system folders.
constexpr std::array system_parents{"/home", "/media", "/mnt", "/opt", "/root", "/srv", "/tmp", "/var/tmp"};

bool is_shortest_absolute(std::string_view path) {
  constexpr std::size_t bytes_max = 2'048;  // leaves room within PATH_MAX for the prefix that the wrapper adds
  if (!path.starts_with('/') || path.size() > bytes_max || path.contains('\0')) return false;
  const auto closed = std::string(path) + "/";
  const auto has = [&](const char* part) { return closed.contains(part); };
  return !has("//") && !has("/./") && !has("/../");
}

template <class Folders>
bool covers_any(std::string_view path, const Folders& folders) {
  return std::any_of(folders.begin(), folders.end(), [&](std::string_view each) { return path_is_within(each, path); });
}

template <class Folders>
bool overlaps_any(std::string_view path, const Folders& folders) {
  return covers_any(path, folders) ||
         std::any_of(folders.begin(), folders.end(), [&](std::string_view each) { return path_is_within(path, each); });
}

}  // namespace

bool path_is_within(std::string_view path, std::string_view folder) {
  if (folder.empty()) return false;
  if (folder.ends_with('/')) folder.remove_suffix(1);
  return path.starts_with(folder) && (path.size() == folder.size() || path[folder.size()] == '/');
}

bool is_system_path(std::string_view path) {
  return !is_shortest_absolute(path) || overlaps_any(path, system_trees) || covers_any(path, system_parents);
}

bool may_mount_at(std::string_view path, const std::vector<std::string>& site_folders,
                  const std::vector<std::string>& shared_folders) {
  return !is_system_path(path) && !overlaps_any(path, site_folders) && !covers_any(path, shared_folders);
}

bool may_show_mount_at(std::string_view path, bool in_image, const std::vector<std::string>& site_folders,
                       const std::vector<std::string>& shared_folders) {
  constexpr std::array of_kernel{"/dev", "/proc", "/sys"};
  constexpr std::array of_wrapper{"/etc/passwd", "/tmp", "/var/tmp"};
  if (!is_shortest_absolute(path) || overlaps_any(path, site_folders)) return false;
  if (in_image) return !overlaps_any(path, of_kernel) && !covers_any(path, of_wrapper);
  return (path == "/mnt" || path == "/media" || !is_system_path(path)) && !covers_any(path, shared_folders);
}

}  // namespace hansa
