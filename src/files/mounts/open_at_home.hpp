// Read-only mounts that protect files only from other sites. At home, the job may write to them as it did without.
#pragma once

namespace hansa::staging {

// The job's variable with the real paths of these mounts' sources, one on each line.
inline constexpr const char* open_at_home_variable = "HANSA_OPEN_AT_HOME";

}  // namespace hansa::staging
