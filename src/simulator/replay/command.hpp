// `hansa simulate`: from its options to what it prints.
#pragma once

#include <string>
#include <vector>

namespace hansa::replay {

int run_command(const std::vector<std::string>& words);

}  // namespace hansa::replay
