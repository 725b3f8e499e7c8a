// A backup: one file with a site's journal and the small files of its folder.
//
// It is a copy of the journal with a table of files, and marked as another program's database: no daemon takes it for
// its journal. Only its owner may read it, since the site's keys are in it.
#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "hansa/ports/store.hpp"
#include "hansa/types/result.hpp"
#include "hansa/types/time.hpp"

namespace hansa {

struct BackupEntry {
  std::string name;
  std::string bytes;
};

// Further files, which depend on the copied journal.
using EntriesFor = std::function<Result<std::vector<BackupEntry>>(const StoredState&)>;

// The site may be running. Refused when `to` exists; nothing is left of it after a failure.
Status write_backup(const std::filesystem::path& state_folder, const std::vector<BackupEntry>& files, WallTime now,
                    const std::filesystem::path& to, const EntriesFor& more = {});

// Reads all of it, and checks its tables and indexes.
Status check_backup(const std::filesystem::path& backup);

Result<std::vector<BackupEntry>> read_backup(const std::filesystem::path& backup);

// Writes the journal into a folder that has none. The daemon that opens it takes it for the copy that it is.
Status unpack_journal(const std::filesystem::path& backup, const std::filesystem::path& state_folder);

}  // namespace hansa
