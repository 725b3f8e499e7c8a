// Which inputs a host takes. A checkpoint among them has limits of its own: as many files again, and the disk.
#pragma once

#include "hansa/ports/staging.hpp"
#include "src/site/staging/context.hpp"

namespace hansa::staging {

// For all files together, from those that the site has for other inputs than a checkpoint.
BundleLimits limits_of_inputs(BundleLimits limits, const FetchInputs& command);

// Makes room for those of a guest in its party's share. `missing` are the chunks that are still to come.
Status reserve_inputs(const Context& context, const FetchInputs& command, const Manifest& inputs,
                      const std::vector<ContentHash>& missing);
// They are all here.
void count_inputs(const Context& context, const FetchInputs& command, const Manifest& inputs);

// Checks the files, and makes room for the checkpoint among them.
Status admit_inputs(const Context& context, const FetchInputs& command, const Manifest& inputs);

}  // namespace hansa::staging
