// Which inputs a host takes. A checkpoint among them has limits of its own: as many files again, and the disk.
#pragma once

#include "hansa/ports/staging.hpp"
#include "src/staging/context.hpp"

namespace hansa::staging {

// For all files together, from those that the site has for other inputs than a checkpoint.
BundleLimits limits_of_inputs(BundleLimits limits, const FetchInputs& command);

// Checks the files, and makes room for the checkpoint among them.
Status admit_inputs(const Context& context, const FetchInputs& command, const Manifest& inputs);

}  // namespace hansa::staging
