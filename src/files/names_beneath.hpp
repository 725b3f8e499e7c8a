// Links, renames and unlinks below a folder, without following symbolic links. On failure: false with errno set.
#pragma once

#include <fcntl.h>
#include <unistd.h>

#include <cstdio>
#include <string>

#include "src/files/beneath.hpp"
#include "src/files/paths.hpp"

namespace hansa::staging {

// A path as the *at() calls take it: its open folder, and its last part. An empty path is the folder itself.
class NameBeneath {
 public:
  NameBeneath(int root, const std::string& path)
      : last_(path.empty() ? "." : path.substr(path.rfind('/') + 1)),
        folder_(open_beneath(root, path.find('/') == path.npos ? "." : parent_of(path), O_PATH | O_DIRECTORY)) {}

  bool valid() const { return folder_.valid(); }
  int folder() const { return folder_.get(); }
  const char* last() const { return last_.c_str(); }

 private:
  std::string last_;
  Fd folder_;
};

inline bool link_beneath(int root, const std::string& existing, const std::string& path) {
  const NameBeneath from(root, existing), to(root, path);
  return from.valid() && to.valid() && ::linkat(from.folder(), from.last(), to.folder(), to.last(), 0) == 0;
}

inline bool rename_beneath(int root, const std::string& existing, const std::string& path, unsigned flags = 0) {
  const NameBeneath from(root, existing), to(root, path);
  return from.valid() && to.valid() && ::renameat2(from.folder(), from.last(), to.folder(), to.last(), flags) == 0;
}

inline bool unlink_beneath(int root, const std::string& path, int flags = 0) {
  const NameBeneath name(root, path);
  return name.valid() && ::unlinkat(name.folder(), name.last(), flags) == 0;
}

}  // namespace hansa::staging
