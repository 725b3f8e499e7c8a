// Data sets, inputs and templates in a backup. Their chunks lie beside it, in a chunk store that all backups share.
//
// The backup itself has these entries; a list is a row of 32-byte hashes:
//   state/PATH                 a small file of the state folder: a manifest, a data set's versions, a volume's size
//   list/inputs                the chunks of those manifests
//   list/volumes/USER/VOLUME   the chunks of a volume
//   list/template/PATH         the chunks of a file of the catalogue, in order
#pragma once

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "src/base/os/fd.hpp"
#include "src/site/config/site_config.hpp"
#include "src/site/staging/store/chunk_store.hpp"
#include "src/site/store/backup_file.hpp"

namespace hansa {

std::vector<ContentHash> chunks_named_by(const std::vector<BackupEntry>& entries);

class BulkFiles {
 public:
  using Entries = std::vector<BackupEntry>;

  // `folder` holds the backups. Waits while another process has locked this site's chunks there.
  static Result<BulkFiles> open(const std::string& folder, const SiteName& site);

  // Copies and syncs the new chunks of the data that the [backup] settings select. Damaged chunks are left out.
  Result<Entries> save(const SiteConfig& config, const StoredState& journal);
  // Writes the backup's files to the site. Skips those that lack a chunk, and never overwrites a template's file.
  Status restore(const Entries& entries, const SiteConfig& config);
  // Reads every chunk, and removes damaged ones for the next backup to copy again. Unreadable ones count as missing.
  void read_all(const Entries& entries);
  Status check_complete(const std::string& backup, const Entries& entries);
  // Removes the chunks that none of these backups names. Removes nothing if one of the backups can't be read.
  void keep_only(const std::vector<std::string>& backups);

 private:
  bool has(const ContentHash& hash) const { return chunks_->has(hash) && !unreadable_.contains(hash); }
  std::size_t count_missing(const std::vector<ContentHash>& hashes) const;
  Status save_chunk(const std::string& path, const ContentHash& hash, BackupEntry& list);
  Status save_inputs(const std::string& state, const StoredState& journal, Entries& entries);
  Status save_volumes(const SiteConfig& config, const StoredState& journal, Entries& entries);
  Status save_volume(const std::string& state, const std::string& volume, Entries& entries);
  Status save_templates(const std::string& catalogue, Entries& entries);
  Status restore_entry(const BackupEntry& entry, const SiteConfig& config);
  Status restore_inputs(const std::string& state, const std::vector<ContentHash>& hashes);
  Status restore_volume(const std::string& folder, const std::vector<ContentHash>& hashes);
  Status restore_template(const std::string& path, const std::vector<ContentHash>& hashes);

  std::string folder_;
  Fd lock_;
  std::unique_ptr<staging::ChunkStore> chunks_;
  std::set<ContentHash> unreadable_;
};

}  // namespace hansa
