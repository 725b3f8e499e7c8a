#pragma once

#include <limits.h>
#include <unistd.h>

#include <string>

namespace hansa {

// The name includes the domain if gethostname() gives one. Empty on failure.
inline std::string machine_name() {
  char name[HOST_NAME_MAX + 1] = {};
  return ::gethostname(name, HOST_NAME_MAX) == 0 ? name : "";
}

}  // namespace hansa
