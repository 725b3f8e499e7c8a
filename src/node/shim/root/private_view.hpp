// PrivateView: the files that a job sees, in a mount namespace of its own.
//
// Problem: jobs of one site share a user, so that file permissions keep none of them from another's files; and where
// the daemon is no root, they share its user too and could read its keys. Idea: layers of mounts, the outermost folder
// first. A layer covers a folder, or shows something below a cover again, so the innermost layer of a path decides.
//
// Invariants: (1) nothing is allocated between vfork and exec: all paths are put together before; (2) what is mounted
// is gone with the job's last process; (3) the wrapper keeps seeing everything.
#pragma once

#include <sys/types.h>

#include <optional>
#include <string>
#include <vector>

#include "hansa/types/reason.hpp"

namespace hansa {

struct ViewLayer {
  // Of two layers with one path, the one that is first here counts.
  enum Kind {
    hidden,     // empty and read-only
    in_memory,  // a new tmpfs, with `source` as its options
    replaced,   // by the folder or file `source`
    shown,
    read_only,
    users_entry,  // shown if possible. Its user may exchange it at any time, so a link is not followed
  };
  Kind kind = hidden;
  std::string path;
  std::string source = {};
};

// A copy of a device that belongs to the job's user. Only root can make one.
struct DeviceCopy {
  std::string path;
  dev_t device = 0;
  uid_t owner = 0;
};

struct ViewChoice {
  std::vector<ViewLayer> layers = {};              // those whose path does not exist are left out
  std::vector<std::string> read_only_mounts = {};  // of the machine
  bool own_ipc = false;
  bool own_proc = false;     // for a job in a PID namespace
  bool own_devices = false;  // /dev is hidden, and gets terminals and the usual links
  std::vector<DeviceCopy> device_copies = {};
};

class PrivateView {
 public:
  explicit PrivateView(ViewChoice choice);

  bool empty() const { return mounts_.empty(); }
  // In the process that will be the job, as root or in its user namespace. The step that failed, with errno.
  std::optional<ReasonId> enter() const;

  // Empty when this process may give a job such a view, else why not, found out by trying it in a child.
  static std::string why_not_here();

 private:
  struct Mount : ViewLayer {
    bool is_folder = true;
    bool is_alias = false;                  // a second name for `source` as the view has it
    std::vector<std::string> folders = {};  // to be made for it, the outermost first
    mutable int held = -1;                  // its source, opened before anything covers it
  };
  const Mount* around(const std::string& path) const;
  void add(Mount mount);
  static bool hold_source(const Mount& mount);
  static std::optional<ReasonId> apply(const Mount& mount);

  ViewChoice choice_;
  std::vector<Mount> mounts_;
};

}  // namespace hansa
