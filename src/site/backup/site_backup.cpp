#include "src/site/backup/site_backup.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <vector>

#include "hansa/types/utf8.hpp"
#include "messages/site_files.hpp"
#include "protocol/admission/documents.hpp"
#include "src/base/keys/secret_file.hpp"
#include "src/site/backup/backup_names.hpp"
#include "src/site/backup/bulk_files.hpp"
#include "src/site/backup/checksum.hpp"
#include "src/site/config/inventory.hpp"
#include "src/site/config/policy_verdict.hpp"
#include "src/site/config/site_config.hpp"
#include "src/site/history/history_store.hpp"
#include "src/site/store/backup_file.hpp"
#include "src/site/store/journal_place.hpp"
#include "src/site/store/platform_store.hpp"
#include "src/site/store/sqlite_store.hpp"

namespace hansa {
namespace {

namespace fs = std::filesystem;

constexpr const char* config_name = "hansad.toml";
constexpr const char* slurm_pools_name = "slurm-pools";  // with slurm.runs, that file outlives the state folder

struct SiteFile {
  const char* name;
  std::string path;
  bool is_secret = false;
  bool is_needed = false;
};

std::vector<SiteFile> files_of(const SiteConfig& config) {
  return {{config_name, config.folder + "/" + config_name, false, true},
          {"policy.toml", config.policy},
          {"prices.toml", config.state + "/prices.toml"},
          // What a cluster's pools are called and which pools they came from: prices and rules go by these names.
          {"kubernetes-pool-names.json", config.state + "/kubernetes-pool-names.json"},
          {"kubernetes-pool-origins.json", config.state + "/kubernetes-pool-origins.json"},
          {slurm_pools_name, config.state + "/runs/.pools"},
          {"identity.key", config.keys.identity, true, true},
          {"transport.key", config.keys.transport, true, true},
          {"sign_outs", config.state + "/sign_outs", true},
          {"service_keys", config.state + "/service_keys", true},
          {"revocations", config.state + "/revocations", true},
          {"oidc.secret", config.platform.oidc.client_secret_file, true},
          {"oidc-device.secret", config.platform.oidc.device_client_secret_file, true},
          {"api.token", config.api_token, true},
          {platform::store_file_name, config.state + "/" + platform::store_file_name, true},
          {history::file_name, config.state + "/" + history::file_name, true},
          {"tokens", config.tokens, true}};
}

Result<std::string> read_whole(const std::string& path) {
  std::ifstream in(path, std::ios::binary);
  std::string bytes{std::istreambuf_iterator<char>(in), {}};
  if (in.is_open() && !in.bad()) return bytes;
  return internal_error({ReasonCode::site_file_forbidden, {{"path", path}, {"error", std::strerror(errno)}}});
}

// A damaged history file is copied byte for byte, so that it does not make the whole backup fail.
Result<std::string> read_history(const std::string& path) {
  auto store = history::HistoryStore::open(path, 0);
  auto bytes = store ? store->snapshot() : store.error();
  return !bytes && bytes.error().kind == ErrorKind::corrupt ? read_whole(path) : bytes;
}

Result<std::string> read_site_file(const SiteFile& file) {
  if (std::string_view(file.name) == history::file_name) return read_history(file.path);
  if (std::string_view(file.name) != platform::store_file_name) return read_whole(file.path);
  const auto store = platform::PlatformStore::open(file.path);
  return store ? (*store)->snapshot() : store.error();
}

Status write_plain(const std::string& path, const std::string& bytes) {
  std::ofstream out(path, std::ios::binary);
  out << bytes;
  out.close();
  return out ? success()
             : Status(internal_error(
                   {ReasonCode::site_file_not_written, {{"path", path}, {"error", std::strerror(errno)}}}));
}

bool is_taken(const std::string& path) {
  std::error_code ignored;
  return fs::is_directory(path, ignored) ? !fs::is_empty(path, ignored) : fs::exists(path, ignored);
}

// Tracks the files that a restore writes, and removes them at destruction unless keep() was called.
class Restore {
 public:
  ~Restore() {
    std::error_code ignored;
    for (const auto& path : written_) fs::remove_all(path, ignored);
  }

  Status refuse_existing(const SiteConfig& config) const {
    if (is_taken(config.state) && !is_taken(config.folder + "/" + config_name))
      return refusal({ReasonCode::state_without_site, {{"folder", config.folder}, {"path", config.state}}});
    auto paths = std::vector{config.state};
    for (const auto& file : files_of(config)) paths.push_back(file.path);
    const auto taken = std::find_if(paths.begin(), paths.end(), is_taken);
    if (taken == paths.end()) return success();
    return refusal({ReasonCode::restore_target_exists, {{"path", *taken}}});
  }
  Status write(const SiteFile& file, const std::string& bytes) {
    written_.push_back(file.path);
    return file.is_secret ? write_secret_file(file.path, bytes) : write_plain(file.path, bytes);
  }
  // Mode 0711: other accounts can reach a job's folder below the state folder, but can't list anything on the way.
  Status make_state_folder(const std::string& path) {
    if (fs::is_directory(path)) return success();
    std::error_code failed;
    fs::create_directories(fs::path(path).parent_path(), failed);
    if (::mkdir(path.c_str(), 0711) != 0)
      return internal_error({ReasonCode::restore_folder_not_made, {{"path", path}, {"error", std::strerror(errno)}}});
    written_.push_back(path);
    return success();
  }
  void add(const std::string& path) { written_.push_back(path); }
  void keep() { written_.clear(); }

 private:
  std::vector<std::string> written_;
};

Status write_site(const std::string& backup, const std::vector<BackupEntry>& entries, const SiteConfig& config,
                  Restore& restore) {
  if (auto refused = restore.refuse_existing(config); !refused) return refused;
  if (auto made = restore.make_state_folder(config.state); !made) return made;  // first: the tokens may lie in it
  for (const auto& file : files_of(config)) {
    const auto entry =
        std::find_if(entries.begin(), entries.end(), [&](const BackupEntry& each) { return each.name == file.name; });
    if (entry == entries.end()) continue;
    if (entry->name == slurm_pools_name) {
      if (auto made = restore.make_state_folder(config.state + "/runs"); !made) return made;
    }
    if (auto written = restore.write(file, entry->bytes); !written) return written;
  }
  restore.add(config.state + "/journal.db");
  return unpack_journal(backup, config.state);
}

struct OpenedBackup {
  std::vector<BackupEntry> entries;
  SiteConfig config;
  std::optional<BulkFiles> bulk;
  Status has_files = success();  // an error if the backup was copied without its chunks
};

// Relative paths in the backup's configuration are resolved against `folder`.
Result<OpenedBackup> open_for(const std::string& file, const fs::path& folder) {
  auto entries = read_backup(file);
  if (!entries) return entries.error();
  if (auto whole = check_checksum(file); !whole) return whole.error();
  const auto text = std::ranges::find(*entries, config_name, &BackupEntry::name);
  if (text == entries->end()) return corrupt({ReasonCode::backup_without_config, {{"path", file}}});
  auto config = parse_config(text_of_file(text->bytes), (folder / config_name).string());
  if (!config) return config.error();
  OpenedBackup opened{std::move(*entries), std::move(*config), std::nullopt};
  const auto chunks = chunks_named_by(opened.entries).size();
  if (chunks == 0) return opened;
  const auto beside = fs::canonical(file).parent_path();
  if (const auto files = shared_files_in(beside, opened.config.site.value); !is_taken(files)) {
    opened.has_files =
        corrupt({ReasonCode::backup_lacks_chunks, {{"path", file}, {"count", chunks}, {"folder", files}}});
    return opened;
  }
  auto bulk = BulkFiles::open(beside, opened.config.site);
  if (!bulk) return bulk.error();
  opened.bulk = std::move(*bulk);
  return opened;
}

// Only automatic backups include data sets, inputs or templates. They are recognised by their chunks or file name.
BackupParts parts_of(const OpenedBackup& backup, const std::string& file) {
  const auto path = fs::absolute(file);
  const auto automatic = backups_in(path.parent_path(), backup.config.site.value);
  const auto is_this = [&](const DatedBackup& each) { return fs::path(each.path).filename() == path.filename(); };
  if (!backup.has_files || (!backup.bulk && std::ranges::none_of(automatic, is_this))) return {};
  const auto& wanted = backup.config.backup;
  return {.datasets = wanted.datasets, .inputs = wanted.inputs, .templates = wanted.templates};
}

Result<StoredState> open_as_daemon(const SiteConfig& config) {
  if (const auto keys = load_keys(config.keys); !keys) return keys.error();
  if (const auto records = platform::PlatformStore::open(config.state + "/" + platform::store_file_name); !records)
    return records.error();
  const auto journal = SqliteStore::open(config.state, StoreId{});
  return journal ? (*journal)->load() : journal.error();
}

}  // namespace

Result<BackedUp> back_up_site(const std::string& config_path, const std::string& file, WallTime now,
                              const EntriesFor& more) {
  const auto config = load_config(config_path);
  if (!config) return config.error();
  // Refuse if the site has lost files. Such a backup would displace the good ones, and lack bans and revocations.
  if (auto whole = Inventory(*config).check(own_files_of(*config)); !whole) return whole.error();
  auto sources = *config;
  if (!fs::exists(sources.policy)) sources.policy = last_policy_path(sources);
  auto files = files_of(sources);
  files.front().path = config_path;
  std::vector<BackupEntry> entries;
  for (const auto& each : files) {
    if (!each.is_needed && !fs::exists(each.path)) continue;
    auto bytes = read_site_file(each);
    if (!bytes) return bytes.error();
    entries.push_back({each.name, std::move(*bytes)});
  }
  if (auto written = write_backup(config->state, entries, now, file, more); !written) return written.error();
  if (auto summed = append_checksum(file); !summed) {
    fs::remove(file);
    return summed.error();
  }
  return BackedUp{.site = config->site.value, .file = file, .bytes = fs::file_size(file)};
}

Result<VerifiedBackup> verify_backup(const std::string& file) {
  auto folder = (fs::temp_directory_path() / "hansa-XXXXXX").string();
  if (::mkdtemp(folder.data()) == nullptr)
    return internal_error({ReasonCode::restore_folder_not_made, {{"path", folder}, {"error", std::strerror(errno)}}});
  Restore restore;
  restore.add(folder);
  auto backup = open_for(file, folder);
  if (!backup) return backup.error();
  if (auto sound = check_backup(file); !sound) return sound.error();
  auto trial = default_config(folder);  // the backup's configuration may name absolute paths
  trial.platform.oidc.client_secret_file = folder + "/oidc.secret";
  trial.platform.oidc.device_client_secret_file = folder + "/oidc-device.secret";
  if (auto written = write_site(file, backup->entries, trial, restore); !written) return written.error();
  auto state = open_as_daemon(trial);
  if (!state) return state.error();
  if (!backup->has_files) return backup->has_files.error();
  if (backup->bulk) {
    backup->bulk->read_all(backup->entries);
    if (auto complete = backup->bulk->check_complete(file, backup->entries); !complete) return complete.error();
  }
  return VerifiedBackup{.site = backup->config.site.value,
                        .made = {std::strtoll(state->documents[documents::copied_at].c_str(), nullptr, 10)},
                        .jobs = state->jobs.size(),
                        .chunks = chunks_named_by(backup->entries).size(),
                        .parts = parts_of(*backup, file)};
}

Result<Restored> restore_site(const std::string& file, const std::string& folder) {
  auto path = fs::absolute(folder).lexically_normal();
  if (!path.has_filename()) path = path.parent_path();  // it ended in a slash
  auto backup = open_for(file, path);
  if (!backup) return backup.error();
  const auto& config = backup->config;
  std::error_code failed;
  fs::create_directories(path, failed);
  Restore restore;
  if (auto written = write_site(file, backup->entries, config, restore); !written) return written.error();
  Restored restored{.site = config.site.value,
                    .folder = path.string(),
                    .parts = parts_of(*backup, file),
                    .complete = backup->has_files};
  if (backup->bulk) {
    for (const auto* part : {"/bundles", "/chunks", "/volumes"}) restore.add(config.state + part);
    if (auto written = backup->bulk->restore(backup->entries, config); !written) return written.error();
    restored.complete = backup->bulk->check_complete(file, backup->entries);
  }
  restore.keep();
  Inventory(config).clear();
  return restored;
}

Status accept_moved_site(const std::string& folder) {
  const auto config = load_config(folder + "/" + config_name);
  return config ? accept_moved_journal(config->state) : Status(config.error());
}

Status release_held_site(const std::string& folder) {
  const auto config = load_config(folder + "/" + config_name);
  return config ? release_held_journal(config->state) : Status(config.error());
}

}  // namespace hansa
