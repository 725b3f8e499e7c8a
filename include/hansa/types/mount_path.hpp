// Where a host may show a folder that a job brings: at the path that it has at its origin, but never over a folder of
// the system or the site. Paths are compared as text; the wrapper checks again after resolving symbolic links.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace hansa {

// The labels by which a site announces what it can mount.
inline constexpr const char* mounts_folder_label = "hansa:same-path";
inline constexpr const char* mounts_environments_label = "hansa:environments";
inline constexpr const char* mounts_images_label = "hansa:images";

// Every host mounts a job's folder here if the job's next run continues with its files, as checkpoints contain paths.
inline constexpr const char* handed_on_folder = "/hansa-job";

// The wrapper links mounted files into a job's temporary home folder. The targets of those symbolic links begin with
// this prefix, which tells them from links that the job made and that are collected as results.
inline constexpr std::string_view home_link_mark = "/./";

// Whether `path` is `folder` or lies inside it.
bool path_is_within(std::string_view path, std::string_view folder);

// Whether no host may mount at this path. Also true for any text that is not an absolute path in its shortest form.
bool is_system_path(std::string_view path);

// A mount must not hide one of the `site_folders` or lie inside one, and must not hide one of the `shared_folders`.
bool may_mount_at(std::string_view path, const std::vector<std::string>& site_folders,
                  const std::vector<std::string>& shared_folders);

// Like may_mount_at(), for a user's mount. It allows more inside an image, which has no host system to protect.
bool may_show_mount_at(std::string_view path, bool in_image, const std::vector<std::string>& site_folders = {},
                       const std::vector<std::string>& shared_folders = {});

}  // namespace hansa
