// The folder of automatic backups: one more is added, and old ones are thinned out.
#pragma once

#include <string>

#include "src/site/backup/site_backup.hpp"

namespace hansa {

// An empty `folder` means backup.folder. A backup has its name only once it is whole and on disk.
Result<BackedUp> add_backup(const std::string& config_path, std::string folder, WallTime now);

// A file as it is, or the newest backup in a folder. An empty `path` means backup.folder.
Result<std::string> find_backup(const std::string& path, const std::string& config_path);

}  // namespace hansa
