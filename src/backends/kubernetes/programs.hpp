// The programs that the pods of one architecture get from the daemon.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "hansa/types/result.hpp"
#include "src/base/os/fd.hpp"

namespace hansa::kubernetes {

struct PodProgram {
  std::string name;
  Fd file;                  // stays what it is while an upgrade replaces its name
  std::uint64_t bytes = 0;  // that it needs to run: without what only a debugger reads
  std::string hash;         // of those
};

struct PodPrograms {
  std::string loader;  // in base64
  std::string loader_hash;
  std::vector<PodProgram> fetched;  // hansa-pod is the last: the job's container waits for it
};

// From FOLDER/ARCHITECTURE, or else from beside the wrapper.
Result<PodPrograms> open_programs(const std::string& folder, const std::string& shim, const std::string& architecture);

}  // namespace hansa::kubernetes
