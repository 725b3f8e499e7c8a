// Where a host may show a folder that a job brings: at the path that it has at its origin, but never over a folder of
// the system or the site. Paths are compared as text; the wrapper asks again once it has followed the links.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace hansa {

// A site announces what it can mount.
inline constexpr const char* mounts_folder_label = "hansa:same-path";
inline constexpr const char* mounts_environments_label = "hansa:environments";
inline constexpr const char* mounts_images_label = "hansa:images";

// Where each run of a job that hands its files on sees its folder, since programs note paths in their checkpoints.
inline constexpr const char* handed_on_folder = "/hansa-job";

// The temporary home has links to what was brought from the user's home. Their targets begin so, and they are no
// results.
inline constexpr std::string_view home_link_mark = "/./";

// Also true for the folder itself.
bool path_is_within(std::string_view path, std::string_view folder);

// No host mounts there. That includes any text but an absolute path in its shortest form.
bool is_system_path(std::string_view path);

// `site_folders` are neither covered nor mounted in. `shared_folders` are not covered.
bool may_mount_at(std::string_view path, const std::vector<std::string>& site_folders,
                  const std::vector<std::string>& shared_folders);

// For a user's mount. An image has no system of the host to protect.
bool may_show_mount_at(std::string_view path, bool in_image, const std::vector<std::string>& site_folders = {},
                       const std::vector<std::string>& shared_folders = {});

}  // namespace hansa
