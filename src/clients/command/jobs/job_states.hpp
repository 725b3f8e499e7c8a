// Converts between Slurm's long and short names of job states.
#pragma once

#include <string>
#include <string_view>

#include "hansa/types/result.hpp"

namespace hansa::client {

// compact_state() turns "PENDING" into "PD". full_state() takes either form in any case; it is empty if unknown.
std::string_view compact_state(std::string_view state);
std::string_view full_state(std::string_view word);
// Turns a list such as "pd,RUNNING" into "PENDING,RUNNING".
Result<std::string> full_states(std::string_view list);
Error no_state(std::string_view word);

}  // namespace hansa::client
