// How early a session is told that its time ends.
#pragma once

#include <algorithm>
#include <cstdint>

namespace hansa {

// Ten minutes, or a third of a shorter time.
inline std::int64_t session_notice_ms(std::int64_t time_ms) {
  return std::min<std::int64_t>(time_ms / 3, 600'000);
}

}  // namespace hansa
