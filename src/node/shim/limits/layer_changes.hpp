// Finds out what a job did to the files of a layer (src/base/os/layer_record.hpp). Nothing of the job may be alive.
//
// No link is followed. Paths start with a slash, and are relative to the layer or to the job's folder.
#pragma once

#include <ctime>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace hansa {

struct LayerChanges {
  // The layer's paths that the job may have changed, replaced, renamed or deleted.
  std::vector<std::string> touched;
  // In an overlay: the layer's files and folders that lie in a renamed folder, each with its new path.
  std::vector<std::pair<std::string, std::string>> moved;
  // In a copy: the layer's files that are as they were.
  std::vector<std::string> untouched;
};

// Reads the upper layer of an overlay that was mounted with redirect_dir=on, and with neither index nor metacopy. Its
// time depends on the number of changes, and not on the size of the layer. Returns nullopt after an error.
std::optional<LayerChanges> changes_in_upper_layer(const std::string& layer, const std::string& upper);

// Compares a whole copy with the layer. Each file of the copy had an earlier ctime than `copied` when the job started.
std::optional<LayerChanges> changes_in_copy_of_layer(const std::string& layer, const std::string& copy,
                                                     const timespec& copied);

}  // namespace hansa
