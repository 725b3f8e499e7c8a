#include "src/files/volumes/volume_layout.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include "src/files/file_time.hpp"
#include "src/files/files.hpp"
#include "src/files/links_and_holes.hpp"
#include "src/files/paths.hpp"

namespace hansa::staging {

VolumeLayout::VolumeLayout(Fd folder, VolumeKind kind, ReadChunk read)
    : is_image_(kind == VolumeKind::image), read_(std::move(read)) {
  open_.push_back({"", std::move(folder)});
}

VolumeLayout::~VolumeLayout() {
  while (!open_.empty()) close_folder();
}

void VolumeLayout::close_folder() {
  const bool is_users_folder = open_.size() == 1 && (mode_ & S_IWUSR) != 0;
  if (!is_users_folder) ::fchmod(open_.back().fd.get(), is_image_ ? 0755 : mode_);
  open_.pop_back();
}

Status VolumeLayout::add(const VolumePart& part) {
  last_read_ = nullptr;
  const auto contents = contents_of(part);
  for (auto content = contents.begin(); const auto& entry : part.entries) {
    const auto parent = parent_of(entry.path);
    while (open_.size() > 1 && open_.back().path != parent) close_folder();
    if (open_.back().path != parent || (is_image_ && entry.kind == EntryKind::link)) return invalid_volume();
    if (auto created = create(entry, *content++); !created) return created;
  }
  return success();
}

Status VolumeLayout::create(const VolumeEntry& entry, const FileContent& content) {
  const int parent = open_.back().fd.get();
  const char* name = entry.path.c_str() + (entry.path.rfind('/') + 1);
  const auto failed = [&] {
    return errno == EEXIST ? invalid_volume() : file_error(ReasonCode::path_not_created, entry.path, errno);
  };
  if (entry.kind == EntryKind::link) return ::symlinkat(entry.target.c_str(), parent, name) == 0 ? success() : failed();
  if (link_ && entry.bytes > 0 && link_(entry, content, parent, name)) return success();
  const bool is_folder = entry.kind == EntryKind::folder;
  if (is_folder && ::mkdirat(parent, name, 0700) != 0) return failed();
  const int flags = is_folder ? O_RDONLY | O_DIRECTORY : O_WRONLY | O_CREAT | O_EXCL;
  Fd made(::openat(parent, name, flags | O_NOFOLLOW | O_CLOEXEC, 0600));
  if (!made.valid()) return failed();
  if (is_folder) {
    open_.push_back({entry.path, std::move(made)});
    return success();
  }
  if (auto written = write_content(made.get(), entry, content); !written) return written;
  set_modified(made.get(), entry.modified_ns);
  return ::fchmod(made.get(), entry.is_executable ? mode_ : mode_ & 0666) == 0 && ::close(made.release()) == 0
             ? success()
             : failed();
}

Status VolumeLayout::write_content(int file, const VolumeEntry& entry, const FileContent& content) {
  auto left = entry.bytes;
  for (const auto& chunk : content.chunks) {
    if (std::exchange(last_read_, &chunk) != &chunk) {
      auto bytes = read_(chunk.hash);
      if (!bytes) return bytes.error();
      if (bytes->size() != chunk.bytes) return invalid_volume();
      chunk_ = std::move(*bytes);
    }
    const auto piece = std::string_view(chunk_).substr(left == entry.bytes ? content.offset : 0, left);
    if (!write_with_holes(file, piece)) return file_error(ReasonCode::path_not_written, entry.path, errno);
    left -= piece.size();
  }
  return success();
}

}  // namespace hansa::staging
