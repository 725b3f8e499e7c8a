#include "src/site/backup/bulk_files.hpp"

#include <sys/file.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>

#include "messages/site_files.hpp"
#include "protocol/wire/codec.hpp"
#include "src/base/os/replace_file.hpp"
#include "src/files/files.hpp"
#include "src/site/backup/backup_names.hpp"
#include "src/site/backup/template_files.hpp"
#include "src/site/staging/store/holders.hpp"
#include "src/site/staging/store/manifest_book.hpp"

namespace hansa {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view state_entry = "state/", list_entry = "list/", template_entry = "list/template/";
constexpr const char* inputs_entry = "list/inputs";

Result<std::unique_ptr<staging::ChunkStore>> open_unlimited(const std::string& folder) {
  return staging::ChunkStore::open(folder, {.bytes_max = 1ull << 62, .grace = Duration{0}, .clock = {}});
}

void add_hash(BackupEntry& list, const ContentHash& hash) {
  list.bytes.append(hash.bytes.begin(), hash.bytes.end());
}

std::vector<ContentHash> hashes_in(const BackupEntry& list) {
  std::vector<ContentHash> hashes(list.name.starts_with(list_entry) ? list.bytes.size() / sizeof(ContentHash) : 0);
  for (std::size_t i = 0; i < hashes.size(); ++i)
    std::copy_n(&list.bytes[i * sizeof(ContentHash)], sizeof(ContentHash), hashes[i].bytes.begin());
  return hashes;
}

std::vector<std::string> names_below(const std::string& path) {
  const auto folder = staging::open_folder(path);
  return folder ? staging::names_in(folder->get()) : std::vector<std::string>();
}

// Adds the file to `entries` and returns its bytes, which are empty if the running site has just removed the file.
Result<std::string> save_small_file(const std::string& state, const std::string& path, BulkFiles::Entries& entries) {
  auto bytes = staging::read_file(state + "/" + path, 1u << 30);
  if (bytes) entries.push_back({std::string(state_entry) + path, *bytes});
  if (!bytes && bytes.error().kind == ErrorKind::not_found) return std::string();
  return bytes;
}

// Adds the volume hashes of all versions that a .dataset file lists. dataset_catalogue.cpp writes that file.
void add_versions(const std::string& text, std::set<std::string>& volumes) {
  std::istringstream words(text);
  for (std::string word; words >> word;) {
    if (parse_hash(word)) volumes.insert(word);
  }
}

Status write_with_folder(const fs::path& path, std::string_view bytes) {
  if (const auto made = staging::make_folder(path.parent_path()); !made) return made.error();
  if (replace_file(path, bytes, {})) return success();
  return staging::file_error(ReasonCode::path_not_written, path.string(), errno);
}

}  // namespace

std::vector<ContentHash> chunks_named_by(const std::vector<BackupEntry>& entries) {
  std::set<ContentHash> all;
  for (const auto& entry : entries) {
    for (const auto& hash : hashes_in(entry)) all.insert(hash);
  }
  return {all.begin(), all.end()};
}

Result<BulkFiles> BulkFiles::open(const std::string& folder, const SiteName& site) {
  BulkFiles files;
  files.folder_ = shared_files_in(folder, site.value);
  if (const auto made = staging::make_folder(files.folder_); !made) return made.error();
  files.lock_ = Fd(::open((files.folder_ + "/lock").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  ::flock(files.lock_.get(), LOCK_EX);  // may fail: a read-only folder needs no lock
  auto chunks = open_unlimited(files.folder_);
  if (!chunks) return chunks.error();
  files.chunks_ = std::move(*chunks);
  return files;
}

// --- Saving ----------------------------------------------------------------------------------------------------------

Result<BulkFiles::Entries> BulkFiles::save(const SiteConfig& config, const StoredState& journal) {
  Entries entries;
  auto saved = config.backup.inputs ? save_inputs(config.state, journal, entries) : success();
  if (saved) saved = save_volumes(config, journal, entries);
  if (saved && config.backup.templates) saved = save_templates(config.platform.templates, entries);
  auto hashes = chunks_named_by(entries);
  std::erase_if(hashes, [&](const ContentHash& hash) { return !chunks_->has(hash); });
  if (saved) saved = chunks_->sync(hashes);
  if (!saved) return saved.error();
  return entries;
}

Status BulkFiles::save_chunk(const std::string& path, const ContentHash& hash, BackupEntry& list) {
  if (!chunks_->has(hash)) {
    const auto frame = staging::read_file(path, 2 * chunk_bytes_max);
    if (!frame && frame.error().kind == ErrorKind::not_found) return success();
    const auto put = frame ? chunks_->put_frame(hash, *frame) : frame.error();
    if (frame && !put && put.error().kind != ErrorKind::corrupt) return put.error();
  }
  add_hash(list, hash);
  return success();
}

Status BulkFiles::save_inputs(const std::string& state, const StoredState& journal, Entries& entries) {
  std::set<std::string> wanted;
  for (const auto& job : journal.jobs) {
    if (std::holds_alternative<Ended>(job.state)) continue;
    const JobId array{.store = job.id.store, .number = job.id.number};
    wanted.insert({staging::job_inputs_holder(job.id), staging::job_inputs_holder(array),
                   staging::checkpoint_copy_holder(job.id)});
  }
  std::set<ContentHash> hashes;
  for (const auto& name : names_below(state + "/bundles")) {
    if (!wanted.contains(fs::path(name).stem())) continue;
    const auto encoded = save_small_file(state, "bundles/" + name, entries);
    if (!encoded) return encoded.error();
    const auto manifest = decode_long_manifest(*encoded);
    if (!manifest) continue;
    hashes.insert(staging::chunk_hash(*encoded));
    for (const auto& hash : staging::chunks_of(*manifest)) hashes.insert(hash);
  }
  auto& list = entries.emplace_back(BackupEntry{inputs_entry, ""});
  for (const auto& hash : hashes) {
    if (auto saved = save_chunk(staging::chunk_file_in(state + "/chunks", hash), hash, list); !saved) return saved;
  }
  return success();
}

Status BulkFiles::save_volumes(const SiteConfig& config, const StoredState& journal, Entries& entries) {
  std::set<std::string> of_jobs;
  for (const auto& job : journal.jobs) {
    if (!config.backup.inputs || std::holds_alternative<Ended>(job.state)) continue;
    for (const auto& volume : job.request->volumes) of_jobs.insert(to_hex(volume.hash));
  }
  for (const auto& user : names_below(config.state + "/volumes")) {
    const auto folder = "volumes/" + user + "/";
    std::set<std::string> wanted;
    for (const auto& name : names_below(config.state + "/" + folder)) {
      if (of_jobs.contains(name)) wanted.insert(name);
      if (!config.backup.datasets || !name.ends_with(".dataset")) continue;
      const auto text = save_small_file(config.state, folder + name, entries);
      if (!text) return text.error();
      add_versions(*text, wanted);
    }
    for (const auto& volume : wanted) {
      if (auto saved = save_volume(config.state, folder + volume, entries); !saved) return saved;
    }
  }
  return success();
}

// The running site may delete the volume meanwhile, and then removes its file `about` first. So `about` is read last:
// if it still exists, the copy has all chunks.
Status BulkFiles::save_volume(const std::string& state, const std::string& volume, Entries& entries) {
  const auto folder = fs::path(state) / volume;
  BackupEntry list{std::string(list_entry) + volume, ""};
  for (const auto& name : names_below(folder)) {
    const auto hash = parse_hash(name);
    if (auto saved = hash ? save_chunk(folder / name, *hash, list) : success(); !saved) return saved;
  }
  if (const auto key = save_small_file(state, volume + "/key", entries); !key) return key.error();
  const auto about = save_small_file(state, volume + "/about", entries);
  if (!about) return about.error();
  if (!about->empty()) entries.push_back(std::move(list));
  return success();
}

Status BulkFiles::save_templates(const std::string& catalogue, Entries& entries) {
  if (catalogue.empty()) return success();
  std::string buffer(chunk_bytes_max, '\0');
  for (const auto& name : files_of_templates(catalogue)) {
    const auto path = fs::path(catalogue).parent_path() / name;
    auto& list = entries.emplace_back(BackupEntry{std::string(template_entry) + name, ""});
    std::ifstream file;
    if (std::error_code unknown; fs::is_regular_file(path, unknown)) file.open(path, std::ios::binary);
    while (file.read(buffer.data(), std::ssize(buffer)).gcount() > 0) {
      const std::string_view piece(buffer.data(), static_cast<std::size_t>(file.gcount()));
      const auto hash = staging::chunk_hash(piece);
      if (auto put = chunks_->put_bytes(hash, piece); !put) return put;
      add_hash(list, hash);
    }
    if (!file.is_open() || file.bad()) add_hash(list, ContentHash{});  // counts as missing
  }
  return success();
}

void BulkFiles::keep_only(const std::vector<std::string>& backups) {
  if (chunks_->totals().chunks == 0) return;
  for (const auto& backup : backups) {
    const auto entries = read_backup(backup);
    if (!entries) return;
    chunks_->hold(chunks_named_by(*entries));
  }
  chunks_->collect_garbage();
}

// --- Checking and restoring ------------------------------------------------------------------------------------------

void BulkFiles::read_all(const Entries& entries) {
  for (const auto& hash : chunks_named_by(entries)) {
    if (!chunks_->read_frame(hash)) unreadable_.insert(hash);
  }
}

std::size_t BulkFiles::count_missing(const std::vector<ContentHash>& hashes) const {
  return static_cast<std::size_t>(std::ranges::count_if(hashes, [this](const auto& hash) { return !has(hash); }));
}

Status BulkFiles::check_complete(const std::string& backup, const Entries& entries) {
  const auto missing = count_missing(chunks_named_by(entries));
  if (missing == 0) return success();
  return corrupt({ReasonCode::backup_lacks_chunks, {{"path", backup}, {"count", missing}, {"folder", folder_}}});
}

Status BulkFiles::restore(const Entries& entries, const SiteConfig& config) {
  read_all(entries);
  for (const auto kind : {state_entry, list_entry}) {
    for (const auto& entry : entries) {
      if (auto done = entry.name.starts_with(kind) ? restore_entry(entry, config) : success(); !done) return done;
    }
  }
  const Fd state(::open(config.state.c_str(), O_RDONLY | O_CLOEXEC));
  if (::syncfs(state.get()) == 0) return success();
  return staging::file_error(ReasonCode::path_not_written, config.state, errno);
}

Status BulkFiles::restore_entry(const BackupEntry& entry, const SiteConfig& config) {
  const auto& name = entry.name;
  if (name == inputs_entry) return restore_inputs(config.state, hashes_in(entry));
  if (name.starts_with(template_entry)) {
    return restore_template(fs::path(config.platform.templates).parent_path() / name.substr(template_entry.size()),
                            hashes_in(entry));
  }
  const auto path = config.state + name.substr(name.find('/'));
  return name.starts_with(state_entry) ? write_with_folder(path, entry.bytes) : restore_volume(path, hashes_in(entry));
}

Status BulkFiles::restore_inputs(const std::string& state, const std::vector<ContentHash>& hashes) {
  for (const auto& hash : hashes) {
    if (!has(hash)) continue;
    const auto frame = chunks_->load(hash);
    if (!frame) return frame.error();
    if (auto written = write_with_folder(staging::chunk_file_in(state + "/chunks", hash), *frame); !written)
      return written;
  }
  return success();
}

// Restores a volume's chunks. If one is missing, removes the file `about`, which marks a volume as complete.
Status BulkFiles::restore_volume(const std::string& folder, const std::vector<ContentHash>& hashes) {
  for (const auto& hash : hashes) {
    if (!has(hash)) {
      ::unlink((folder + "/about").c_str());
      continue;
    }
    const auto chunk = fs::path(folder).parent_path() / "chunks" / to_hex(hash);
    if (!fs::exists(chunk)) {
      const auto frame = chunks_->load(hash);
      if (!frame) return frame.error();
      if (auto written = write_with_folder(chunk, *frame); !written) return written;
    }
    if (::link(chunk.c_str(), (folder / chunk.filename()).c_str()) != 0)
      return staging::file_error(ReasonCode::path_not_created, folder, errno);
  }
  return success();
}

Status BulkFiles::restore_template(const std::string& path, const std::vector<ContentHash>& hashes) {
  if (fs::exists(path) || count_missing(hashes) > 0) return success();
  std::error_code ignored;
  fs::create_directories(fs::path(path).parent_path(), ignored);
  const bool is_written = replacing::replace(path, {.is_synced = true}, [&](int file) {
    return std::ranges::all_of(hashes, [&](const ContentHash& hash) {
      const auto bytes = chunks_->read(hash);
      return bytes && write_all(file, *bytes);
    });
  });
  return is_written ? success() : Status(staging::file_error(ReasonCode::path_not_written, path, errno));
}

}  // namespace hansa
