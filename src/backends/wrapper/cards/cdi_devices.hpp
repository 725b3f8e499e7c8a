// A run's accelerators in its image. Each node reads its own specifications, since its driver may differ.
#pragma once

#include <string>

#include "src/backends/shared/run/run_spec.hpp"

namespace hansa {

// Adds what the devices `numbers` ("0,3") need to the spec's drivers and environment. Empty, or what is wrong.
std::string add_cdi_devices(const std::string& numbers, RunSpec& spec);

}  // namespace hansa
