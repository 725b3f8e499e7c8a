// `hansa backup` and `hansa restore`: a whole site in one file, and back.
//
// A backup holds the journal, the configuration, the policy, the keys and the tokens. It holds no results, folders of
// runs or audit log. For data sets, inputs and templates see bulk_files.hpp. The site may be running while it is made.
#pragma once

#include <cstdint>
#include <string>

#include "hansa/types/result.hpp"
#include "hansa/types/time.hpp"
#include "src/site/backup/state_kinds.hpp"
#include "src/site/store/backup_file.hpp"

namespace hansa {

struct BackedUp {
  std::string site;
  std::string file;
  std::uint64_t bytes = 0;
};
Result<BackedUp> back_up_site(const std::string& config_path, const std::string& file, WallTime now,
                              const EntriesFor& more = {});

// verify_backup() restores a backup into a temporary folder, opens its files as a daemon does, and reads every chunk.
struct VerifiedBackup {
  std::string site;
  WallTime made;
  std::size_t jobs = 0;
  std::size_t chunks = 0;
  BackupParts parts;
};
Result<VerifiedBackup> verify_backup(const std::string& file);

// restore_site() writes each file where the backup's configuration says, relative to `folder`. It fails if one exists.
struct Restored {
  std::string site;
  std::string folder;
  BackupParts parts;
  Status complete = success();  // a missing chunk does not stop the restore
};
Result<Restored> restore_site(const std::string& file, const std::string& folder);

// Records that the state folder was moved here, not copied, so that it keeps its store id. The site must be down.
Status accept_moved_site(const std::string& folder);
// Lets a restored site start again after it stopped because its original was still running. The site must be down.
Status release_held_site(const std::string& folder);

}  // namespace hansa
