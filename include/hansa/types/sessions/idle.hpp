// Sessions stop when they are idle (LaunchOptions::idle_s).
#pragma once

#include <cstdint>

namespace hansa {

inline constexpr const char* idle_stop_label = "hansa:idle-stop";
inline constexpr std::uint32_t usual_idle_s = 1'800;

}  // namespace hansa
