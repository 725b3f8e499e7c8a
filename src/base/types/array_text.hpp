// The text of a job array, checked without listing its tasks.
#pragma once

#include <string_view>

#include "hansa/types/result.hpp"

namespace hansa {

// Reports the same errors as parse_array(), but takes no longer for a million tasks than for one.
Status check_array_text(std::string_view text);

}  // namespace hansa
