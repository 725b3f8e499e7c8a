// GuestDisk: a file system of its own for all that a guest writes, so that the kernel bounds it.
//
// The disk has the layout of the run's folder: work, tmp, and the logs in control. Only the wrapper and its job have it
// mounted, so it does not depend on the daemon and can't outlast the run. The daemon reads it through `live_link`.
// Before the wrapper writes the status, the results are back in the run's folder and the loop file is gone.
#pragma once

#include <string>
#include <string_view>

#include "src/node/run/run_spec.hpp"
#include "src/node/shim/limits/folder_copy.hpp"
#include "src/node/shim/limits/folder_layer.hpp"

namespace hansa {

class GuestDisk {
 public:
  explicit GuestDisk(const RunSpec& spec);
  ~GuestDisk() { leave(); }

  // Does nothing for a run that has no such disk.
  Reason enter(const MissLayer& misses);
  // Copies the results to the run's folder, once the job is dead. Returns false if the host's full disk lost them.
  bool leave();
  // Whether leave() may take noticeable time.
  bool holds_much() const;
  // The folder for the job's logs on this disk, or -1 if the run has no such disk and logs to its control folder.
  int logs_folder() const { return logs_.get(); }
  // Empty while the job has room.
  Reason why_full() const;
  // Whether data was lost because the host's disk was full: the loop file's writes fail after the job's have succeeded.
  bool has_lost_writes();
  // Takes over the disk of a wrapper that was killed.
  void recover();

 private:
  std::string make();
  std::string mount();
  bool fill(const MissLayer& misses);
  bool bring_back();

  const RunSpec& spec_;
  const std::string run_;      // the run's folder
  const std::string mounted_;  // the disk's mount point
  FolderCopy copy_;
  FolderLayer layer_{spec_, mounted_, copy_};
  Fd root_;
  Fd logs_;
  bool has_results_ = false;
  bool has_left_ = false;
  bool has_lost_writes_ = false;
  std::int64_t complaints_ = 0;
  std::uint64_t free_bytes_min_ = 0;
};

// hansa-shim --recover-disk CONTROL-FOLDER
inline constexpr std::string_view recover_disk_option = "--recover-disk";
int recover_guest_disk(const char* control_path);

}  // namespace hansa
