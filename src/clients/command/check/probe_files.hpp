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

  // Makes the folder the current one, so that neither a hansa.toml nor any file of the user goes with the jobs.
  Status enter();
  // Returns an image that holds only this machine's C library. The first call builds it.
  Result<std::string> small_image();

 private:
  std::filesystem::path folder_;
  std::optional<Result<std::string>> image_;
};

}  // namespace hansa::client
