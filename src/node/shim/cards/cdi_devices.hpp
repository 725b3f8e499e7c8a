// The edits of the Container Device Interface in a run's image.
#pragma once

#include <string>

#include "src/node/accelerators/cdi_spec.hpp"
#include "src/node/run/run_spec.hpp"

namespace hansa {

// Adds them to the spec's drivers and environment.
void add_to_image(const CdiEdits& edits, RunSpec& spec);

// For cards that Hansa does not find on the node, and knows by their `numbers` alone: "0,3". Empty, or what is wrong.
std::string add_cdi_devices(const std::string& numbers, RunSpec& spec);

}  // namespace hansa
