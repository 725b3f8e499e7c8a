// The states of a job by Slurm's words for them, long and short.
#pragma once

#include <string>
#include <string_view>

#include "hansa/types/result.hpp"

namespace hansa::client {

// "PENDING" as "PD"; a word of either kind, in capitals or not, as "PENDING", or empty.
std::string_view compact_state(std::string_view state);
std::string_view full_state(std::string_view word);
// "pd,RUNNING" as "PENDING,RUNNING".
Result<std::string> full_states(std::string_view list);
Error no_state(std::string_view word);

}  // namespace hansa::client
