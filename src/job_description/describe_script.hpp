// What a script alone asks for, without this process's variables and files: the answer to POST /v1/scripts.
#pragma once

#include <string>

#include "hansa/types/result.hpp"

namespace hansa::client {

Result<std::string> describe_script(std::string text);

}  // namespace hansa::client
