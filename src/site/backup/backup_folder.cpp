#include "src/site/backup/backup_folder.hpp"

#include <algorithm>
#include <filesystem>

#include "messages/site_files.hpp"
#include "src/base/os/sync_folder.hpp"
#include "src/files/files.hpp"
#include "src/site/backup/backup_names.hpp"
#include "src/site/backup/bulk_files.hpp"
#include "src/site/config/inventory.hpp"

namespace hansa {
namespace {

void thin_out(const SiteConfig& config, const std::string& folder, WallTime now, BulkFiles& bulk) {
  for (const auto& old : surplus_backups(backups_in(folder, config.site.value), now, config.backup.keep_days))
    ::unlink(old.path.c_str());
  std::vector<std::string> kept;
  for (const auto& backup : backups_in(folder, config.site.value)) kept.push_back(backup.path);
  if (!kept.empty()) bulk.keep_only(kept);
}

Result<std::string> newest_in(const std::string& folder, const std::string& site) {
  const auto all = backups_in(folder, site);
  if (all.empty()) return not_found({ReasonCode::backup_folder_empty, {{"folder", folder}}});
  if (std::ranges::any_of(all, [&](const DatedBackup& each) { return each.site != all.back().site; }))
    return usage_error({ReasonCode::backup_folder_shared, {{"folder", folder}}});
  return all.back().path;
}

}  // namespace

Result<BackedUp> add_backup(const std::string& config_path, std::string folder, WallTime now) {
  const auto config = load_config(config_path);
  if (!config) return config.error();
  if (folder.empty()) folder = config->backup.folder;
  if (folder.empty()) return usage_error(ReasonCode::backup_folder_unset);
  // Check before writing: if the backup disk is not mounted, the backup would land on the site's own disk.
  const Inventory inventory(*config);
  const auto files = shared_files_in(folder, config->site.value);
  const std::vector<InventoryItem> backups{{"backups " + files, files}};
  if (!inventory.missing_among(backups).empty())
    return refusal({ReasonCode::backup_disk_gone, {{"folder", folder}, {"inventory", inventory.path()}}});
  auto bulk = BulkFiles::open(folder, config->site);
  if (!bulk) return bulk.error();
  const auto draft = folder + "/." + config->site.value + ".draft";
  for (const auto* ending : {"", "-journal"}) ::unlink((draft + ending).c_str());
  auto made =
      back_up_site(config_path, draft, now, [&](const StoredState& journal) { return bulk->save(*config, journal); });
  if (made) {
    made->file = std::filesystem::path(folder) / backup_name(made->site, now);
    if (std::rename(draft.c_str(), made->file.c_str()) != 0 || !sync_folder_of(made->file))
      return staging::file_error(ReasonCode::path_not_written, made->file, errno);
    inventory.note_present(backups);
  }
  thin_out(*config, folder, now, *bulk);  // also if the backup failed: old backups may have filled the disk
  const auto entries = made ? read_backup(made->file) : made.error();
  if (!entries) return entries.error();
  if (auto complete = bulk->check_complete(made->file, *entries); !complete) return complete.error();
  return made;
}

Result<std::string> find_backup(const std::string& path, const std::string& config_path) {
  std::error_code unknown;
  if (!path.empty())
    return std::filesystem::is_directory(path, unknown) ? newest_in(path, "") : Result<std::string>(path);
  const auto config = load_config(config_path);
  if (!config) return config.error();
  if (config->backup.folder.empty()) return usage_error(ReasonCode::backup_folder_unset);
  return newest_in(config->backup.folder, config->site.value);
}

}  // namespace hansa
