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

// A spec's `containerEdits`. Hooks are not run: links and library folders are read from the hooks' arguments instead.
struct CdiEdits {
  std::vector<Bind> binds;
  std::vector<std::string> environment;  // "NAME=value"
  std::vector<std::string> library_folders;
  std::vector<gid_t> groups;

  void add(const CdiEdits& more);  // skips duplicates
};

struct CdiSpec {
  std::string kind;
  CdiEdits common;
  std::map<std::string, CdiEdits> devices;
  std::string problem;  // not empty: the text is no specification
};

// Accepts JSON and YAML.
CdiSpec parse_cdi(std::string_view text);

}  // namespace hansa
