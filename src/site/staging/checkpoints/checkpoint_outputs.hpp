// Compatibility with release 0.1.0, which transfers a checkpoint as part of the run's outputs.
#pragma once

#include <string>

#include "src/site/staging/context.hpp"
#include "src/site/staging/results/collect.hpp"

namespace hansa::staging {

// At the host. A 0.1.0 origin resumes from whatever is in the folder, so the outputs get the whole state or none of it.
Status add_to_outputs(const Context& context, const std::string& folder, const Manifest& state, Collected& found);

// At the origin: takes the checkpoint of a 0.1.0 host from the outputs below `folder`. Empty if the run wrote none.
Result<Manifest> state_in_outputs(ChunkStore& chunks, const std::string& folder, const ContentHash& outputs);

}  // namespace hansa::staging
