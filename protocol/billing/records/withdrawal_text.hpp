// The reason of the correction by which a restored host takes back a second charge for one run (B25a).
#pragma once

#include <string_view>

namespace hansa::billing {

// Origins recognise the correction by this text and do not book it. So the text is protocol, and no user may enter it.
inline constexpr std::string_view withdrawal_text = "charged again after a restore";

}  // namespace hansa::billing
