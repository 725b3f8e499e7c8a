// `hansa simulate`: from its options to what it prints.
#pragma once

#include <string>
#include <vector>

namespace hansa::replay {

// Returns the exit code.
int run_command(const std::vector<std::string>& words);

}  // namespace hansa::replay
