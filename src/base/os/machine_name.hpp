// What this machine calls itself.
#pragma once

#include <limits.h>
#include <unistd.h>

#include <string>

namespace hansa {

// With its domain, if it names one. Empty if it can't be known.
inline std::string machine_name() {
  char name[HOST_NAME_MAX + 1] = {};
  return ::gethostname(name, HOST_NAME_MAX) == 0 ? name : "";
}

}  // namespace hansa
