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
  // Leaves out a relative path, and all that is in it.
  std::function<bool(const std::string& path, bool is_folder)> ignores = {};
  // For a folder that a job wrote: `folder` lies below this open one, and no link is ever followed.
  int root = -1;
  std::function<Status()> may_go_on = {};  // asked about each entry that is not left out
  // A job may be writing: each file is taken as it is when it is read. Sockets and pipes are left out, and nothing
  // else.
  bool is_home = false;

  Fd open(const std::string& path, int flags) const;
  // After a call that failed: whether the entry has gone or changed its kind, and may do so.
  bool has_vanished() const;
};

using VisitVolumeEntry = std::function<Status(VolumeEntry entry, const struct stat& facts)>;

// Stops at the first error.
Status walk_volume(const VolumeSource& source, const VisitVolumeEntry& visit);

}  // namespace hansa::staging
