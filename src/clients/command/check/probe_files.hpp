// ProbeFiles: a temporary folder with the probe, from which `hansa check` submits its jobs.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "hansa/types/result.hpp"
#include "src/node/accelerators/card_probe.hpp"

namespace hansa::client {

class ProbeFiles {
 public:
  ProbeFiles() = default;
  ProbeFiles(const ProbeFiles&) = delete;
  ProbeFiles& operator=(const ProbeFiles&) = delete;
  ~ProbeFiles();

  // Makes it this process's current folder, so that no project's file or other file of the user goes with the jobs.
  Status enter();
  // For --image: this machine's C library and nothing else. It is built when it is first needed.
  Result<std::string> small_image();

 private:
  std::filesystem::path folder_;
  std::optional<Result<std::string>> image_;
};

}  // namespace hansa::client
