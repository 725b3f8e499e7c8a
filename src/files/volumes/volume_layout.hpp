// VolumeLayout: writes the files of a volume into an empty folder, part by part, readable by all and writable by none.
//
// A link may lead anywhere, because only jobs follow it. Each entry is created anew, by its last name, in a folder that
// this layout has made and still holds open. So no list can write through a link.
#pragma once

#include <sys/types.h>

#include <string>
#include <vector>

#include "hansa/types/volume.hpp"
#include "src/base/os/fd.hpp"
#include "src/files/volumes/file_content.hpp"

namespace hansa::staging {

class VolumeLayout {
 public:
  // For an image, links are refused and folders stay writable, because the daemon itself reads and removes its files.
  VolumeLayout(Fd folder, VolumeKind kind, ReadChunk read);
  ~VolumeLayout();

  // Call this before the first add() to make a user's own copy, which is writable and has the modes of `umask`.
  void leave_writable(mode_t umask) { mode_ = 0777 & ~umask; }
  // A callback that may create a file as a hard link to an equal one, and then returns true. Set it before add().
  using LinkFile = std::function<bool(const VolumeEntry&, const FileContent&, int folder, const char* name)>;
  void share_files(LinkFile link) { link_ = std::move(link); }
  Status add(const VolumePart& part);

 private:
  struct OpenFolder {
    std::string path;
    Fd fd;
  };
  void close_folder();
  Status create(const VolumeEntry& entry, const FileContent& content);
  Status write_content(int file, const VolumeEntry& entry, const FileContent& content);

  const bool is_image_;
  const ReadChunk read_;
  mode_t mode_ = 0555;
  std::vector<OpenFolder> open_;  // from the top down
  LinkFile link_;
  const SizedChunk* last_read_ = nullptr;  // in the part that is being added
  std::string chunk_;                      // its bytes
};

}  // namespace hansa::staging
