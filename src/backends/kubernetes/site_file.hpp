// What a Kubernetes site keeps beside its runs, so that its pods find it again after a restart.
#pragma once

#include <cstdint>
#include <string>

#include "hansa/types/result.hpp"

namespace hansa::kubernetes {

struct SiteFile {
  std::string key;  // each pod's secret is made from it; empty: the folder is new
  std::uint16_t port = 0;
  std::string address = {};  // the address at which pods dial the daemon

  static SiteFile read(const std::string& runs_folder);
  Status write(const std::string& runs_folder) const;
};

}  // namespace hansa::kubernetes
