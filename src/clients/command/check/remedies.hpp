// What an operator can do about a failure of the probe.
#pragma once

#include <string>

#include "src/clients/command/check/probe_run.hpp"

namespace hansa::client {

// `runtime` is the probe's first argument. Empty if nothing is known.
std::string remedy_for(const ProbeResult& failure, const std::string& runtime, bool is_in_image);

}  // namespace hansa::client
