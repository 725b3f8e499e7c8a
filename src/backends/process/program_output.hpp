// Asks another program, which may hang.
#pragma once

#include <chrono>
#include <string>
#include <vector>

namespace hansa {

// The first MiB of its standard output. Empty if it can't be started, or is killed because it took too long.
std::string printed_by(const std::vector<std::string>& words, std::chrono::milliseconds patience);

}  // namespace hansa
