// RunTree: the files of a run as its job left them.
//
// After a run on a layer, the work folder lacks the inputs that the job did not change (src/base/os/layer_record.hpp).
// They are read from the layer for as long as the cache keeps it.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "src/base/os/layer_record.hpp"
#include "src/files/files.hpp"

namespace hansa::staging {

class RunTree {
 public:
  // The entries of one folder, which may come from both the work folder and the layer.
  struct Entries {
    Fd in_work, in_layer;
    std::map<std::string, int> parents;  // by each entry's name: the one of the two folders that holds it
    int error = 0;                       // the errno, if neither could be opened
  };

  // With an empty path, the tree has no files.
  static Result<RunTree> open(const std::string& work_folder);

  const std::string& path() const { return path_; }
  bool has_lost_layer() const { return record_ && !layer_.valid(); }
  // The open work folder or layer, whichever has the file.
  int root_of(const std::string& file) const;
  Entries entries_of(const std::string& folder) const;

 private:
  std::string path_;
  std::optional<LayerRecord> record_;
  Fd work_, layer_;
};

}  // namespace hansa::staging
