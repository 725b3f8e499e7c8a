// Finds the entries of a volume in a folder: in the order of their names, each folder before what it holds.
//
// An environment keeps all its links. A data set keeps those that stay inside, and takes what the others lead to,
// because no host has that. An image has neither links nor times.
#pragma once

#include <sys/stat.h>

#include <functional>
#include <string>

#include "hansa/types/volume.hpp"
#include "src/base/os/fd.hpp"
#include "src/files/volumes/volume_list.hpp"

namespace hansa::staging {

struct VolumeSource {
  VolumeKind kind = VolumeKind::dataset;
  std::string folder;
  // Called with a relative path. True leaves out that path and everything below it.
  std::function<bool(const std::string& path, bool is_folder)> ignores = {};
  // For a folder that a job wrote: `folder` lies below this open one, and no link is ever followed.
  int root = -1;
  std::function<Status()> may_go_on = {};  // called for each entry that is not ignored; an error ends the walk
  // Set for a home folder, which a job may be writing to: files may change or vanish. Sockets and pipes are skipped.
  bool is_home = false;

  Fd open(const std::string& path, int flags) const;
  // Call this after a failed system call. True if errno says that the entry is gone or replaced, and `is_home` is set.
  bool has_vanished() const;
};

using VisitVolumeEntry = std::function<Status(VolumeEntry entry, const struct stat& facts)>;

Status walk_volume(const VolumeSource& source, const VisitVolumeEntry& visit);

}  // namespace hansa::staging
