// What a script alone asks for, without this process's variables and files: the answer to POST /v1/scripts.
#pragma once

#include <string>

#include "hansa/types/result.hpp"

namespace hansa::client {

// Refuses a script if parsing its directives could take more memory than `memory_bytes`.
Result<std::string> describe_script(std::size_t memory_bytes, std::string text);

}  // namespace hansa::client
