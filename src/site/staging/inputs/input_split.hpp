// Divides a run's inputs into a layer, which runs can share, and the files that each run gets for itself.
//
// After a run on a layer, its folder holds only its own files and its changes. So a run owns whatever is read whole
// then: its checkpoint, its output data sets, and inputs that are named as results. It also owns hard links, which an
// overlay would break, and symbolic links, which the host checks before it mounts anything. Last, it owns what
// common programs would find changed on an overlay: databases, and the folders at the top without their contents.
#pragma once

#include <optional>

#include "hansa/ports/staging.hpp"

namespace hansa::staging {

struct InputSplit {
  Manifest layer;  // has only folders, and files with one name
  Manifest own;    // has the folders above its entries too
  // False if the job might notice an overlay. It then gets a copy of the layer's files.
  bool may_overlay = false;
};

// Returns nullopt if the layer would be so small that a copy is cheaper. It does not read `payload.inputs`.
std::optional<InputSplit> split_inputs(const Manifest& inputs, const JobPayload& payload, const FetchInputs& command);

}  // namespace hansa::staging
