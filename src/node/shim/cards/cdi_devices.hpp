// The edits of the Container Device Interface in a run's image.
#pragma once

#include <string>

#include "src/node/accelerators/cdi_spec.hpp"
#include "src/node/run/run_spec.hpp"

namespace hansa {

void add_to_image(const CdiEdits& edits, RunSpec& spec);

// For cards that Hansa can't find on the node: adds their CDI entries by `numbers` ("0,3"). Returns an error, or "".
std::string add_cdi_devices(const std::string& numbers, RunSpec& spec);

}  // namespace hansa
