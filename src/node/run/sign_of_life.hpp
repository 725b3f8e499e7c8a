// When a run's wrapper was last alive. A wrapper that is killed writes no status, and its daemon may find that out
// hours later: those hours are not run time.
#pragma once

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <cstdint>

namespace hansa {

inline constexpr int sign_of_life_every_ms = 1'000;

// Touches the file `claim`, which works on a full disk too. Under a batch system the file `pulse` is renewed instead.
inline void give_sign_of_life(int control_folder) {
  ::utimensat(control_folder, "claim", nullptr, AT_SYMLINK_NOFOLLOW);
}

// The wall time of the last sign of life. It is always after `started_ms`, and otherwise capped at `latest_ms`.
inline std::int64_t last_sign_of_life_ms(int control_folder, std::int64_t started_ms, std::int64_t latest_ms) {
  std::int64_t last = 0;
  for (const char* name : {"claim", "pulse"}) {
    struct stat file {};
    if (::fstatat(control_folder, name, &file, AT_SYMLINK_NOFOLLOW) == 0)
      last = std::max<std::int64_t>(last, file.st_mtim.tv_sec * 1'000 + file.st_mtim.tv_nsec / 1'000'000);
  }
  return std::max(started_ms + 1, std::min(last, latest_ms));
}

}  // namespace hansa
