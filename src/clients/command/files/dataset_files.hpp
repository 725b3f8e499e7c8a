// Uploads a folder of this machine as the files of a data set.
#pragma once

#include <string>

#include "hansa/types/volume.hpp"
#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

// Obeys .hansaignore, and leaves out files with keys where the site asks for that. It says what it has left out.
Result<Volume> send_dataset_folder(Daemon& daemon, const std::string& folder);

}  // namespace hansa::client
