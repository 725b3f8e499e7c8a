#include "src/site/staging/volumes/user_volumes.hpp"

#include <algorithm>
#include <fstream>

#include "messages/datasets.hpp"
#include "messages/requests.hpp"
#include "src/base/os/replace_file.hpp"
#include "src/base/os/sync_folder.hpp"
#include "src/files/chunk.hpp"
#include "src/files/files.hpp"
#include "src/files/paths.hpp"
#include "src/site/staging/volumes/disk_space.hpp"

namespace hansa::staging {
namespace {

constexpr std::uint64_t samples_per_volume = 32;
constexpr std::int64_t unfinished_upload_kept_s = 86'400;
constexpr auto upload_awaits_job = std::chrono::minutes(10);

std::string about_text(const Volume& volume) {
  auto text = std::to_string(volume.bytes) + " " + std::to_string(volume.files);
  for (const auto sample : volume.samples) text += " " + std::to_string(sample);
  return text + "\n";
}

// Picks 32 evenly spaced chunks, from which a host estimates how much of the volume it has cached.
void take_samples(const SizedChunk& chunk, std::uint64_t total, Volume& volume) {
  volume.bytes += chunk.bytes;
  while ((2 * volume.samples.size() + 1) * total < 2 * samples_per_volume * volume.bytes)
    volume.samples.push_back(sample_of(chunk.hash));
}

// What a chunk or a volume's folder counts against the quota. The folder holds only links, and the file `about`.
std::uint64_t quota_bytes_of(const std::string& path) {
  struct stat facts {};
  if (::lstat(path.c_str(), &facts) != 0) return 0;
  const auto bytes = std::max(static_cast<std::uint64_t>(facts.st_size), file_overhead_bytes);
  return S_ISDIR(facts.st_mode) ? bytes + file_overhead_bytes : bytes;
}

}  // namespace

Error volume_gone(const ContentHash& volume) {
  return not_found({ReasonCode::volume_not_stored, {{"hash", to_hex(volume).substr(0, 12)}}});
}

// --- Uploads --------------------------------------------------------------------------------------------------------

std::vector<ContentHash> UserVolumes::missing(std::vector<ContentHash> hashes) const {
  mark_used(chunks_folder());
  std::erase_if(hashes, [&](const ContentHash& hash) { return ::access(chunk_path(hash).c_str(), F_OK) == 0; });
  return hashes;
}

Status UserVolumes::put(const ContentHash& hash, std::string_view zstd) {
  if (auto opened = open_chunk(hash, zstd); !opened) return opened.error();
  const std::lock_guard lock(mutex_);
  if (missing({hash}).empty()) return success();
  if (auto reserved = reserve(zstd.size(), false); !reserved) return reserved;
  may_have_loose_chunks_ = true;
  if (replace_file(chunk_path(hash), zstd, {.draft = Draft::unique, .is_synced = true})) return success();
  are_chunks_counted_ = false;
  return file_error(ReasonCode::path_not_written, chunk_path(hash), errno);
}

Status UserVolumes::link_chunk(const ContentHash& volume, const ContentHash& hash) const {
  const auto path = folder_of(volume) + "/" + to_hex(hash);
  if (::link(chunk_path(hash).c_str(), path.c_str()) == 0 || errno == EEXIST) return success();
  return errno == ENOENT ? volume_gone(volume) : file_error(ReasonCode::path_not_created, path, errno);
}

Result<std::string> UserVolumes::link_and_read(const ContentHash& volume, const ContentHash& hash) const {
  const auto linked = link_chunk(volume, hash);
  auto chunk = linked ? read(volume, hash) : linked.error();
  if (!chunk) return chunk.error();
  return std::move(chunk->bytes);
}

Result<Volume> UserVolumes::link_chunks(const ContentHash& hash) const {
  const auto read_list = std::bind_front(&UserVolumes::link_and_read, this, hash);
  const auto index = read_index(hash, read_list);
  if (!index) return index.error();
  if (auto fits = options_.limits.check(index->bytes, index->files); !fits) return fits.error();
  if (auto fits = check_quota(index->bytes); !fits) return fits.error();
  Volume volume{.hash = hash, .files = index->files};
  const auto walked = for_each_part(*index, read_list, [&](const VolumePart& part) {
    for (const auto& chunk : part.chunks) {
      if (auto linked = link_chunk(hash, chunk.hash); !linked) return linked;
      take_samples(chunk, index->bytes, volume);
    }
    return success();
  });
  if (!walked) return walked.error();
  return volume;
}

Result<Volume> UserVolumes::commit(const ContentHash& hash) {
  if (auto known = find(hash); known || !missing({hash}).empty()) return known;
  const std::lock_guard lock(mutex_);
  const auto folder = folder_of(hash);
  count_out(folder);
  const bool is_new = ::mkdir(folder.c_str(), 0700) == 0;
  auto volume = link_chunks(hash);
  if (!volume && is_new) remove_volume_tree(folder);
  const auto written = volume ? write_about(*volume) : success();
  count_in(folder);
  return written ? volume : written.error();
}

Status UserVolumes::write_about(const Volume& volume) {
  const auto folder = folder_of(volume.hash);
  const auto about = folder + "/about";
  for (const auto& path : {about, folder, folder_, options_.store_folder}) {
    if (!sync_folder_of(path)) return file_error(ReasonCode::name_not_synced, path, errno);
  }
  if (!replace_file(about, about_text(volume), {.is_synced = true}))
    return file_error(ReasonCode::path_not_written, about, errno);
  on_whole_(*this, volume.hash);
  return success();
}

Status UserVolumes::write_draft(const std::string& name, const std::string& path, std::uint64_t offset,
                                std::string_view bytes) {
  if (auto plain = check_volume_path(path); !plain) return plain;
  const std::lock_guard lock(mutex_);
  const auto file = draft_folder(name) + "/" + path;
  struct stat facts {};
  const auto size = ::stat(file.c_str(), &facts) == 0 ? static_cast<std::uint64_t>(facts.st_size) : 0;
  if (offset > size)
    return usage_error(in_field("offset", {ReasonCode::must_be_count, {{"least", 0}, {"most", size}}}));
  if (auto reserved = reserve(bytes.size() + split_path(path).size() * file_overhead_bytes, true); !reserved)
    return reserved;
  (void)make_folder(parent_of(file));
  mark_used(draft_folder(name));
  const Fd fd(::open(file.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
  const bool is_ready = fd.valid() && ::ftruncate(fd.get(), static_cast<off_t>(offset)) == 0;
  if (is_ready && write_all(fd.get(), bytes) && ::fsync(fd.get()) == 0) return success();
  const bool is_conflict = errno == EISDIR || errno == ENOTDIR;
  const auto error = file_error(ReasonCode::path_not_written, path, errno);
  return is_conflict ? refusal(reason_of(error)) : error;
}

void UserVolumes::drop_draft(const std::string& name) {
  const std::lock_guard lock(mutex_);
  remove_volume_tree(draft_folder(name));
  are_drafts_counted_ = false;
}

// --- Reading --------------------------------------------------------------------------------------------------------

Result<Volume> UserVolumes::find(const ContentHash& hash) {
  const std::lock_guard lock(mutex_);
  std::ifstream about(folder_of(hash) + "/about");
  Volume volume{.hash = hash};
  if (!(about >> volume.bytes >> volume.files)) return volume_gone(hash);
  for (std::uint64_t sample = 0; about >> sample;) volume.samples.push_back(sample);
  mark_used(folder_of(hash));
  return volume;
}

bool UserVolumes::has(const ContentHash& volume) const {
  return ::access((folder_of(volume) + "/about").c_str(), F_OK) == 0;
}

bool UserVolumes::has_chunk(const ContentHash& volume, const ContentHash& hash) const {
  return ::access((folder_of(volume) + "/" + to_hex(hash)).c_str(), F_OK) == 0;
}

Result<StoredChunk> UserVolumes::read(const ContentHash& volume, const ContentHash& hash) const {
  const auto path = folder_of(volume) + "/" + to_hex(hash);
  auto frame = read_file(path, 2 * chunk_bytes_max);
  if (!frame) return frame.error().kind == ErrorKind::not_found ? volume_gone(volume) : frame.error();
  auto bytes = reopen_chunk(hash, *frame);
  if (bytes) return StoredChunk{std::move(*frame), std::move(*bytes)};
  if (bytes.error().kind != ErrorKind::corrupt) return bytes.error();
  for (const auto& damaged : {folder_of(volume) + "/about", path, chunk_path(hash)}) ::unlink(damaged.c_str());
  are_chunks_counted_ = false;
  return volume_gone(volume);
}

// --- The quota ------------------------------------------------------------------------------------------------------

Error UserVolumes::over_quota() const {
  return refusal({ReasonCode::volume_quota, {{"most_bytes", options_.quota_bytes}}});
}

void UserVolumes::count() {
  if (!std::exchange(are_drafts_counted_, true)) draft_bytes_ = tree_bytes(folder_ + "/drafts");
  if (are_chunks_counted_.exchange(true)) return;
  chunk_bytes_ = 0;
  for_each_name(chunks_folder(), [&](const std::string& name) { count_in(chunks_folder() + "/" + name); });
  for_each_name(folder_, [&](const std::string& name) {
    if (const auto volume = parse_hash(name)) count_in(folder_of(*volume));
  });
}

void UserVolumes::count_in(const std::string& path) {
  chunk_bytes_ += quota_bytes_of(path);
}

void UserVolumes::count_out(const std::string& path) {
  chunk_bytes_ -= std::min(chunk_bytes_, quota_bytes_of(path));
}

std::uint64_t UserVolumes::used_bytes() {
  const std::lock_guard lock(mutex_);
  count();
  return chunk_bytes_ + draft_bytes_;
}

// Checks that `bytes` more fit the user's quota, and half of the disk space that everything else leaves. Unless
// `is_draft`, uploaded files (drafts) don't count, since they turn into the new chunks. A refusal also deletes the
// chunks that belong to no volume.
Status UserVolumes::reserve(std::uint64_t bytes, bool is_draft) {
  if (auto made = make_folder(chunks_folder()); !made) return made.error();
  bytes = std::max(bytes, file_overhead_bytes);
  const auto check = [&]() -> Status {
    count();
    const auto wanted = chunk_bytes_ + (is_draft ? draft_bytes_ : 0) + bytes;
    if (wanted > options_.quota_bytes) return over_quota();
    const auto is_short = [&] { return free_disk_bytes(folder_) < options_.disk_free_min + wanted; };
    if (!is_short()) return success();
    options_.shrink_cache(wanted + file_overhead_bytes);
    if (is_short()) options_.make_room(wanted);
    return is_short() ? Status(refusal(ReasonCode::volume_disk_full)) : success();
  };
  if (!check()) {
    are_chunks_counted_ = are_drafts_counted_ = false;
    drop_unused(upload_awaits_job);
  }
  auto fits = check();
  if (fits) (is_draft ? draft_bytes_ : chunk_bytes_) += bytes;
  if (!fits) drop_loose_chunks();
  return fits;
}

// --- Garbage --------------------------------------------------------------------------------------------------------

void UserVolumes::drop_if_loose(const std::string& chunk) {
  const auto path = chunks_folder() + "/" + chunk;
  if (struct stat facts{}; ::stat(path.c_str(), &facts) != 0 || facts.st_nlink != 1) return;
  count_out(path);
  if (::unlink(path.c_str()) != 0) count_in(path);
}

void UserVolumes::drop_loose_chunks() {
  if (std::exchange(may_have_loose_chunks_, false))
    for_each_name(chunks_folder(), std::bind_front(&UserVolumes::drop_if_loose, this));
}

void UserVolumes::drop_unused(Duration unused_for) {
  std::optional<std::set<ContentHash>> needed;
  for_each_name(folder_, [&](const std::string& name) {
    const auto hash = parse_hash(name);
    if (!hash || std::chrono::seconds(seconds_unused(folder_of(*hash))) < unused_for) return;
    if (!needed) needed = needed_();
    if (needed->contains(*hash)) return;
    const auto folder = folder_of(*hash);
    count_out(folder);
    ::unlink((folder + "/about").c_str());
    for_each_name(folder, [&](const std::string& chunk) {
      ::unlink((folder + "/" + chunk).c_str());
      drop_if_loose(chunk);
    });
    if (::rmdir(folder.c_str()) != 0) count_in(folder);
  });
}

void UserVolumes::release(const ContentHash& volume) {
  const std::lock_guard lock(mutex_);
  const struct timespec long_ago[2]{};
  ::utimensat(AT_FDCWD, folder_of(volume).c_str(), long_ago, 0);
  drop_unused(std::max<Duration>(options_.retention, upload_awaits_job));
}

void UserVolumes::collect_garbage() {
  const std::lock_guard lock(mutex_);
  if (seconds_unused(chunks_folder()) > unfinished_upload_kept_s) drop_loose_chunks();
  drop_unused(std::max<Duration>(options_.retention, upload_awaits_job));
  for_each_name(folder_ + "/drafts", [&](const std::string& name) {
    if (seconds_unused(folder_ + "/drafts/" + name) <= unfinished_upload_kept_s) return;
    remove_volume_tree(folder_ + "/drafts/" + name);
    are_drafts_counted_ = false;
  });
}

}  // namespace hansa::staging
