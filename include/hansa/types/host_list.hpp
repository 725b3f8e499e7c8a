// Slurm's lists of hosts: "login,node[01-03,7]".
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/result.hpp"

namespace hansa {

// Expands the list into single names, at most 100,000.
Result<std::vector<std::string>> expand_host_list(std::string_view list);
std::string compact_host_list(const std::vector<std::string>& hosts);

}  // namespace hansa
