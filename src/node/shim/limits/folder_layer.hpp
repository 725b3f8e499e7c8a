// FolderLayer: shows a guest the inputs that it shares with other runs (src/base/os/layer_record.hpp).
//
// The job's folder is an overlay. Its upper layer lies on the guest's disk, and starts with the run's own inputs. If
// the kernel refuses the overlay, the layer is copied to that disk instead. Either way only the changes are copied
// back. A run that lists its misses always gets an overlay, with a miss layer as its lowest layer.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "src/base/os/layer_record.hpp"
#include "src/node/run/run_spec.hpp"
#include "src/node/shim/limits/folder_copy.hpp"
#include "src/node/shim/limits/layer_changes.hpp"
#include "src/node/shim/misses/miss_layer.hpp"

namespace hansa {

// A wrapper that knows layers answers `hansa-shim --takes-layers` by printing that option.
inline constexpr std::string_view takes_layers_option = "--takes-layers";

// Methods that return false leave the cause in errno.
class FolderLayer {
 public:
  // `disk` is the mount point of the guest's disk. Without a record, the run has no layer.
  FolderLayer(const RunSpec& spec, const std::string& disk, FolderCopy& copy)
      : spec_(spec), disk_(disk), copy_(copy), record_(LayerRecord::read_beside(spec.work_folder)) {}

  // The size of the layer, which the disk must be able to hold too.
  std::uint64_t bytes() const { return record_ ? record_->bytes : 0; }
  std::uint64_t files() const { return record_ ? record_->files : 0; }
  // What an overlay needs beyond the job's limit, since it copies a shared file before the job's first change to it.
  std::uint64_t spare_bytes() const { return shares_files_ ? bytes() : 0; }

  // Turns `own`, the copy of the run's work folder, into the job's whole folder at `work`. `root` is the open disk.
  bool lay_beneath(const std::string& own, const std::string& work, int root, const MissLayer& misses);
  // After the job: puts an overlay's upper layer in the place of `work`.
  bool take_apart(const std::string& work) const;
  // Copies `left`, the job's folder after take_apart(), to the run's work folder, and lists the changes in the record.
  bool copy_back(const std::string& left);

 private:
  // `layer` is empty if the upper layer has all of the inputs.
  bool mount_overlay(const std::string& work, int root, const std::string& layer, const MissLayer& misses);
  bool copy_layer(const std::string& folder);
  std::optional<LayerChanges> find_changes(const std::string& left) const;
  void list(const std::optional<LayerChanges>& changes);

  const RunSpec& spec_;
  const std::string& disk_;
  FolderCopy& copy_;
  std::optional<LayerRecord> record_;
  bool shares_files_ = false;  // the layer lies beneath the overlay, and was not copied
  Fd overlay_;  // an overlay syncs the disk when it ends, so it is kept until the job's files are deleted there
};

}  // namespace hansa
