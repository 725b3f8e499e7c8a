// How long before its time limit a session is warned.
#pragma once

#include <algorithm>
#include <cstdint>

namespace hansa {

// Ten minutes, or a third of the time limit if that is less.
inline std::int64_t session_notice_ms(std::int64_t time_ms) {
  return std::min<std::int64_t>(time_ms / 3, 600'000);
}

}  // namespace hansa
