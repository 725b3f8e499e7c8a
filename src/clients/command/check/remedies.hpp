#pragma once

#include <string>

#include "src/clients/command/check/probe_run.hpp"

namespace hansa::client {

// What an operator can do about a failed probe; empty if unknown. `runtime` is the probe's first argument, like "cuda".
std::string remedy_for(const ProbeResult& failure, const std::string& runtime, bool is_in_image);

}  // namespace hansa::client
