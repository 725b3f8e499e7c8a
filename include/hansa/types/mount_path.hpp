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

// A job that passes its files on to its next run sees its folder here at every host, since checkpoints contain paths.
inline constexpr const char* handed_on_folder = "/hansa-job";

// A job's temporary home has links to what was brought from the user's home. Their targets begin with this mark, so
// that they are not collected as results.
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
