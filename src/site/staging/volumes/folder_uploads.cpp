// UserVolumes: folders that arrive in pieces. All state is in the file system, so an upload outlasts the daemon.
//
//   drafts/NAME.u/files/KEY       what has arrived of a file; it only grows
//   drafts/NAME.u/SELECTION.d/    a hard link for each whole file of that selection, under its path
//   drafts/NAME@SELECTION.done    the hash of the volume, for a client that missed the last answer
#include <fcntl.h>

#include <filesystem>

#include "src/base/os/replace_file.hpp"
#include "src/files/chunk.hpp"
#include "src/files/file_time.hpp"
#include "src/files/files.hpp"
#include "src/files/paths.hpp"
#include "src/site/staging/volumes/disk_space.hpp"
#include "src/site/staging/volumes/user_volumes.hpp"

namespace hansa::staging {
namespace {

std::string key_of_piece(const FilePiece& piece) {
  return to_hex(chunk_hash(std::to_string(piece.size) + " " + std::to_string(piece.modified_ms) + " " + piece.path));
}

std::uint64_t bytes_arrived(const std::string& file) {
  struct stat facts {};
  return ::stat(file.c_str(), &facts) == 0 ? static_cast<std::uint64_t>(facts.st_size) : 0;
}

// The part of a piece that extends the file. It is empty for a repeated piece, and for one that would leave a gap.
std::string_view new_bytes_of(const FilePiece& piece, std::uint64_t arrived) {
  if (piece.offset > arrived || piece.offset + piece.bytes.size() <= arrived) return {};
  return piece.bytes.substr(arrived - piece.offset);
}

}  // namespace

Result<std::uint64_t> UserVolumes::write_piece(const UploadName& upload, const FilePiece& piece) {
  if (auto plain = check_volume_path(piece.path); !plain) return plain.error();
  std::unique_lock lock(mutex_);
  mark_used(upload_folder(upload.dataset));
  const auto file = upload_folder(upload.dataset) + "/files/" + key_of_piece(piece);
  const auto before = bytes_arrived(file);
  const auto bytes = new_bytes_of(piece, before);
  const auto arrived = before + bytes.size();
  if (bytes.empty() && arrived < piece.size) return arrived;
  const auto overhead = arrived == piece.size ? split_path(piece.path).size() * file_overhead_bytes : 0;
  if (auto reserved = reserve(bytes.size() + overhead, true); !reserved) return reserved.error();
  (void)make_folder(parent_of(file));
  const Fd fd(::open(file.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
  if (!fd.valid() || !write_all(fd.get(), bytes)) return file_error(ReasonCode::path_not_written, piece.path, errno);
  if (auto linked = arrived == piece.size ? select_file(upload, piece, file) : success(); !linked)
    return linked.error();
  lock.unlock();
  if (!bytes.empty() && ::fdatasync(fd.get()) != 0) return file_error(ReasonCode::path_not_synced, piece.path, errno);
  return arrived;
}

// Links a complete file into the selection. One that is already there stays untouched: a worker may be reading it.
Status UserVolumes::select_file(const UploadName& upload, const FilePiece& piece, const std::string& file) const {
  const auto selected = selection_folder(upload) + "/" + piece.path;
  if (std::error_code absent; std::filesystem::equivalent(file, selected, absent)) return success();
  set_link_modified(AT_FDCWD, file, piece.modified_ms * 1'000'000);
  (void)make_folder(parent_of(selected));
  if (::link(file.c_str(), selected.c_str()) == 0) return success();
  const bool is_conflict = errno == EEXIST || errno == ENOTDIR;
  const auto error = file_error(ReasonCode::path_not_created, piece.path, errno);
  return is_conflict ? refusal(reason_of(error)) : error;
}

std::map<std::string, std::uint64_t> UserVolumes::unfinished_uploads() const {
  std::map<std::string, std::uint64_t> uploads;
  for_each_name(folder_ + "/drafts", [&](const std::string& name) {
    if (!name.ends_with(".u")) return;
    const auto dataset = name.substr(0, name.size() - 2);
    const auto files = upload_folder(dataset) + "/files/";
    for_each_name(files, [&](const std::string& key) { uploads[dataset] += bytes_arrived(files + key); });
  });
  return uploads;
}

void UserVolumes::drop_upload(const std::string& dataset) {
  const std::lock_guard lock(mutex_);
  remove_volume_tree(upload_folder(dataset));
  are_drafts_counted_ = false;
}

void UserVolumes::close_upload(const UploadName& upload, const ContentHash& volume) {
  replace_file(receipt_path(upload), to_hex(volume), {.is_synced = true});
  drop_upload(upload.dataset);
}

Result<ContentHash> UserVolumes::volume_of(const UploadName& upload) const {
  const auto text = read_file(receipt_path(upload), file_overhead_bytes);
  const auto hash = text ? parse_hash(*text) : text.error();
  return !hash || has(*hash) ? hash : volume_gone(*hash);
}

}  // namespace hansa::staging
