// A backup: one file with a site's journal and the small files of its folder.
//
// It is a copy of the journal with an added table of files. It has another SQLite application id, so that no daemon
// opens it as its journal. Only its owner may read it, since the site's keys are in it.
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

// Supplies further files for the backup, which depend on the contents of the copied journal.
using EntriesFor = std::function<Result<std::vector<BackupEntry>>(const StoredState&)>;

// The site may be running. Fails if `to` exists. After any other failure, no partial file is left.
Status write_backup(const std::filesystem::path& state_folder, const std::vector<BackupEntry>& files, WallTime now,
                    const std::filesystem::path& to, const EntriesFor& more = {});

// Runs SQLite's integrity check, which reads all tables and indexes.
Status check_backup(const std::filesystem::path& backup);

Result<std::vector<BackupEntry>> read_backup(const std::filesystem::path& backup);

// Writes the journal into a folder that has none. The daemon that opens it will recognise it as a restored copy.
Status unpack_journal(const std::filesystem::path& backup, const std::filesystem::path& state_folder);

}  // namespace hansa
