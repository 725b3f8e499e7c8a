// Which inputs a host accepts. A checkpoint may add as many files as the inputs may have, and any size that fits.
#pragma once

#include "hansa/ports/staging.hpp"
#include "src/site/staging/context.hpp"

namespace hansa::staging {

// Widens the site's input limits so that they also cover the command's checkpoint, if it has one.
BundleLimits limits_of_inputs(BundleLimits limits, const FetchInputs& command);

// Reserves room for a guest's inputs in its party's share of the store. `missing` are the chunks still to come.
Status reserve_inputs(const Context& context, const FetchInputs& command, const Manifest& inputs,
                      const std::vector<ContentHash>& missing);
// Counts a guest's inputs against its party's share. Call it once all of them have arrived.
void count_inputs(const Context& context, const FetchInputs& command, const Manifest& inputs);

// Checks the files, and makes room for the checkpoint among them.
Status admit_inputs(const Context& context, const FetchInputs& command, const Manifest& inputs);

}  // namespace hansa::staging
