// The check of a file that `hansa bill export` wrote: {"bill": …, "charges": […]}. It needs no daemon and no secret.
#pragma once

#include <istream>
#include <string>
#include <vector>

#include "hansa/types/result.hpp"

namespace hansa::billing {

// Checks the signatures, the chain of charges, their sum, and that each readable field says what was signed. The owner
// of each of `keys` must have signed the bill. Gives lines for people. Holds one charge in memory at a time.
Result<std::vector<std::string>> verify_bill(std::istream& file, const std::vector<std::string>& keys);

}  // namespace hansa::billing
