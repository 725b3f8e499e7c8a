// A small file without a name, which disappears when its last descriptor is closed.
#pragma once

#include <fcntl.h>
#include <sys/mman.h>

#include <cstdlib>
#include <string>

#include "src/base/os/fd.hpp"

namespace hansa {

// Falls back to an unlinked temporary file, because Linux before 3.17 lacks memfd_create().
inline Fd make_nameless_file() {
  Fd file(::memfd_create("hansa", MFD_CLOEXEC));
  const char* const own_folder = std::getenv("TMPDIR");
  for (const char* folder : {"/dev/shm", "/tmp", own_folder}) {
    if (file.valid() || folder == nullptr) break;
    auto path = std::string(folder) + "/hansa-XXXXXX";
    file = Fd(::mkostemp(path.data(), O_CLOEXEC));
    if (file.valid()) ::unlink(path.c_str());
  }
  return file;
}

}  // namespace hansa
