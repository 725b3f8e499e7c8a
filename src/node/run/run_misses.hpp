// What a wrapper needs to list the files that its job looks for in vain (src/base/os/miss_list.hpp). A part of its
// spec.
#pragma once

#include <string>
#include <vector>

#include "src/node/run/run_mounts.hpp"

namespace hansa {

struct RunMisses {
  bool are_listed = false;
  // Folders that exist for the job, with their parents, although it has none of their files. Each is absolute, or
  // begins with "~/" for the temporary home folder.
  std::vector<std::string> shown{};
  // Folders of the work folder that hold a mount's files. `source` begins with "./", and `path` is the path at home.
  std::vector<Bind> copied{};

  void add_to(FieldText& out) const;
  static RunMisses from(const FieldText& in);
};

}  // namespace hansa
