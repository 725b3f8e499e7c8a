// An answer of the API as readable lines: what is at its default is left out, so that a change shows where it is.
#pragma once

#include <string>

#include "hansa/types/api.hpp"

namespace hansa::test {

std::string as_text(const ApiReply& reply);

}  // namespace hansa::test
