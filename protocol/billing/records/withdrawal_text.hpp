// The reason of the correction by which a restored host takes back a second charge for one run (B25a).
#pragma once

#include <string_view>

namespace hansa::billing {

// Origins know such a correction by this text and do not book it. So it is protocol, and no person may give it.
inline constexpr std::string_view withdrawal_text = "charged again after a restore";

}  // namespace hansa::billing
