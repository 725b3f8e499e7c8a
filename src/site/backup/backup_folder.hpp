// Adds a backup to the folder of automatic backups, and deletes the old ones that are no longer kept.
#pragma once

#include <string>

#include "src/site/backup/site_backup.hpp"

namespace hansa {

// An empty `folder` means backup.folder. A backup has its name only once it is whole and on disk.
Result<BackedUp> add_backup(const std::string& config_path, std::string folder, WallTime now);

// Returns `path` if it is a file, or the newest backup in it if it is a folder. An empty `path` means backup.folder.
Result<std::string> find_backup(const std::string& path, const std::string& config_path);

}  // namespace hansa
