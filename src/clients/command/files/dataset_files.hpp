#pragma once

#include <string>

#include "hansa/types/volume.hpp"
#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

// Uploads a folder as a data set. It names what it omits: files in .hansaignore, and files with keys if the site asks.
Result<Volume> send_dataset_folder(Daemon& daemon, const std::string& folder);

}  // namespace hansa::client
