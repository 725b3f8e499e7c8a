// The files in a folder of automatic backups, and which of them stay.
//
//   SITE-20261218T093000Z.backup   a backup, named by its time in UTC
//   SITE.files/                    the chunks that all backups of the site share
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "hansa/types/time.hpp"

namespace hansa {

struct DatedBackup {
  std::string site;
  WallTime made;
  std::string path;
};

std::string backup_name(const std::string& site, WallTime made);
std::string shared_files_in(const std::string& folder, const std::string& site);
// Sorted oldest first. An empty `site` means the backups of all sites.
std::vector<DatedBackup> backups_in(const std::string& folder, const std::string& site);
// The backups to delete. These stay: the newest six, the first of each hour of the last day, the first of each of the
// last `keep_days` days, and any that is dated in the future, because then a clock was wrong.
std::vector<DatedBackup> surplus_backups(std::vector<DatedBackup> oldest_first, WallTime now, std::uint32_t keep_days);

}  // namespace hansa
