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
  Fd file;                  // kept open, so that an upgrade of the file does not change what pods get
  std::uint64_t bytes = 0;  // the length that is needed to run it, without what only a debugger reads
  std::string hash;         // the hash of those bytes
};

struct PodPrograms {
  std::string loader;  // hansa-loader in base64
  std::string loader_hash;
  std::vector<PodProgram> fetched;  // hansa-pod is the last: the job's container waits for it
};

// Opens the programs in `folder`/`architecture`, or if that does not exist, those beside `shim`.
Result<PodPrograms> open_programs(const std::string& folder, const std::string& shim, const std::string& architecture);

}  // namespace hansa::kubernetes
