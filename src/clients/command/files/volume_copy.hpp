#pragma once

#include <string>

#include "hansa/types/ids.hpp"
#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

// Downloads one of the caller's volumes into `folder`, which must be empty or absent.
Status copy_volume(Daemon& daemon, const ContentHash& volume, const std::string& folder);

}  // namespace hansa::client
