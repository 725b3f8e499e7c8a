// One specification of the Container Device Interface: what a vendor's devices need inside a container.
#pragma once

#include <sys/types.h>

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "src/node/run/run_mounts.hpp"

namespace hansa {

inline constexpr std::size_t cdi_bytes_max = 1u << 20;

// Hooks are not run. Those that make links or name folders of libraries are read from their arguments.
struct CdiEdits {
  std::vector<Bind> binds;
  std::vector<std::string> environment;  // "NAME=value"
  std::vector<std::string> library_folders;
  std::vector<gid_t> groups;

  void add(const CdiEdits& more);  // without what it has already
};

struct CdiSpec {
  std::string kind;
  CdiEdits common;
  std::map<std::string, CdiEdits> devices;
  std::string problem;  // not empty: the text is no specification
};

// JSON or YAML.
CdiSpec parse_cdi(std::string_view text);

}  // namespace hansa
