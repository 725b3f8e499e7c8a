// Downloads a volume of the caller.
#pragma once

#include <string>

#include "hansa/types/ids.hpp"
#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

// Into a folder that is empty or not there.
Status copy_volume(Daemon& daemon, const ContentHash& volume, const std::string& folder);

}  // namespace hansa::client
