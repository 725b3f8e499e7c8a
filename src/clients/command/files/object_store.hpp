// Object stores and other remotes, through the user's own rclone. Its keys never reach a daemon.
#pragma once

#include <sys/types.h>

#include <memory>
#include <string>
#include <vector>

#include "src/base/os/fd.hpp"
#include "src/files/volumes/volume_walk.hpp"

namespace hansa::client {

Error rclone_not_started(int error);

// A remote location, and a temporary folder for its files. The folder is removed when this object or process ends.
class RemoteFolder {
 public:
  // Null if `word` names a local folder.
  static Result<std::unique_ptr<RemoteFolder>> named(const std::string& word);

  ~RemoteFolder();
  Status make_local_folder();

  const std::string& name() const { return name_; }  // without the keys that a connection string may hold
  const std::string& local() const { return local_; }

  Status download(const staging::VolumeLimits& limits) const;
  Status upload() const;  // deletes nothing

 private:
  Status check_size(const staging::VolumeLimits& limits) const;
  Status copy(std::vector<std::string> words) const;

  std::string name_;
  std::string remote_;  // as rclone spells it
  std::string local_;
  Fd in_use_;  // the cleaner removes the folder when no process has this pipe open
  pid_t cleaner_ = -1;
};

}  // namespace hansa::client
