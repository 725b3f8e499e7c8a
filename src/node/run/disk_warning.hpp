// How a daemon that measures disk space has a session warned: an empty file lies in the run's control folder while the
// session is above its limit. The session is ended when that file has grown old.
#pragma once

#include <chrono>

namespace hansa {

inline constexpr const char* disk_warning_file = "over-disk-limit";
inline constexpr std::chrono::seconds disk_warning_time{120};

}  // namespace hansa
