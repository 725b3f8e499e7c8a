// A state of a job's checkpoint folder among the outputs of its run, where release 0.1.0 puts it and looks for it.
#pragma once

#include <string>

#include "src/site/staging/context.hpp"
#include "src/site/staging/results/collect.hpp"

namespace hansa::staging {

// At the host. Such an origin goes on from whatever lies in the folder. So the state is there as a whole, or nothing of
// it.
Status add_to_outputs(const Context& context, const std::string& folder, const Manifest& state, Collected& found);

// At the origin, for a host that names no state: the files in the folder. Empty when the run had written none.
Result<Manifest> state_in_outputs(ChunkStore& chunks, const std::string& folder, const ContentHash& outputs);

}  // namespace hansa::staging
