#include "src/site/staging/workspaces/workspace_folder.hpp"

#include <fcntl.h>
#include <sys/sendfile.h>

#include "hansa/types/sessions/workspace_copy.hpp"
#include "messages/transfers.hpp"
#include "src/files/beneath.hpp"
#include "src/files/file_time.hpp"
#include "src/files/files.hpp"
#include "src/site/staging/volumes/disk_space.hpp"
#include "src/site/staging/workspaces/copy_changes.hpp"

namespace hansa::staging {
namespace {

// The marker of a complete copy of the workspace. It names the run, as the inputs may hold an earlier run's marker.
std::string mark_of_whole_copy(const RunKey& run) {
  return workspace_folder + ("/" + file_name(run));
}

// On failure, returns false with errno set.
bool copy_with_holes(int from, int to, std::uint64_t bytes) {
  for (off_t at = 0; (at = ::lseek(from, at, SEEK_DATA)) >= 0;) {
    const auto end = ::lseek(from, at, SEEK_HOLE);
    if (end < 0 || ::lseek(to, at, SEEK_SET) < 0) return false;
    while (at < end) {
      if (::sendfile(to, from, &at, static_cast<std::size_t>(end - at)) <= 0) return false;
    }
  }
  return errno == ENXIO && ::ftruncate(to, static_cast<off_t>(bytes)) == 0;
}

// An earlier call made the entry's folder, so its path has no symlink. On failure, returns false with errno set.
bool copy_workspace_entry(const VolumeSource& source, const VolumeEntry& entry, int home) {
  const char* path = entry.path.c_str();
  if (entry.kind == EntryKind::folder) return ::mkdirat(home, path, 0700) == 0;
  if (entry.kind == EntryKind::link) return ::symlinkat(entry.target.c_str(), home, path) == 0;
  const Fd from = source.open(source.folder + "/" + entry.path, O_RDONLY);
  Fd to = open_beneath(home, entry.path, O_WRONLY | O_CREAT | O_EXCL, entry.is_executable ? 0700 : 0600);
  if (!from.valid() || !to.valid() || !copy_with_holes(from.get(), to.get(), entry.bytes)) return false;
  set_modified(to.get(), entry.modified_ns);
  return ::close(to.release()) == 0;
}

}  // namespace

bool has_whole_copy(int work, const RunKey& run) {
  return open_beneath(work, mark_of_whole_copy(run), O_PATH | O_DIRECTORY).valid();
}

Status lay_out_workspace(const Volume& volume, const std::string& cached, const std::string& work, const RunKey& run,
                         const std::atomic<bool>& cancelled) {
  const auto root = open_folder(work);
  if (!root) return root.error();
  if (has_whole_copy(root->get(), run)) return success();
  ::unlinkat(root->get(), workspace_folder, 0);
  remove_volume_tree(work + "/" + workspace_folder);
  const auto home = make_folder(work + "/" + workspace_files);
  if (!home) return home.error();
  const VolumeSource source{.kind = VolumeKind::environment, .folder = cached, .is_home = true};
  auto copied = walk_volume(source, [&](const VolumeEntry& entry, const struct stat&) -> Status {
    if (cancelled) return internal_error(ReasonCode::transfer_cancelled);
    if (copy_workspace_entry(source, entry, home->get())) return success();
    return file_error(ReasonCode::path_not_written, entry.path, errno);
  });
  if (copied && is_workspace_copy(volume)) copied = note_copied_files(root->get());
  for (const auto& path : {std::string(workspace_cover), mark_of_whole_copy(run)}) {
    if (copied && ::mkdirat(root->get(), path.c_str(), 0700) != 0)
      copied = file_error(ReasonCode::path_not_created, path, errno);
  }
  return copied;
}

Result<ContentHash> WorkspacePacker::pack(const Result<std::string>& work, const RunKey& run,
                                          const VolumeLimits& limits, UserVolumes& store) {
  const auto root = work ? open_folder(*work) : work.error();
  if (!root) return root.error();
  if (!has_whole_copy(root->get(), run)) return ContentHash{};
  UserVolumesSink sink(store, [this](std::uint64_t) -> Status {
    return cancelled ? internal_error(ReasonCode::transfer_cancelled) : success();
  });
  auto hash = pack_volume({.folder = workspace_files, .root = root->get(), .is_home = true}, limits, sink, known);
  // Fail if the host began to delete the work folder, which it renames first. The save would otherwise lack files.
  struct stat opened {
  }, named{};
  if (::fstat(root->get(), &opened) != 0 || ::stat(work->c_str(), &named) != 0 || opened.st_dev != named.st_dev ||
      opened.st_ino != named.st_ino)
    hash = internal_error(about_file(workspace_files, ReasonCode::file_changed));
  const auto volume = hash ? store.commit(*hash) : hash.error();
  if (volume) return hash;
  known.clear();
  return volume.error();
}

}  // namespace hansa::staging
