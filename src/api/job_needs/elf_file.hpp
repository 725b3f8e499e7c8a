// What a compiled program or library asks of the machine. Only its headers are read.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace hansa::client {

struct ElfFile {
  std::string architecture;
  unsigned glibc_minor = 0;  // it needs version 2.N of the C library; 0: any
  std::vector<std::string> libraries = {};
  std::vector<std::string> library_folders = {};  // its run path; "." stands for the folder of the file
};

// Returns nothing unless the file is an ELF file for a known 64-bit processor.
std::optional<ElfFile> read_elf(const std::string& path);

// True for names such as "libx.so" and "libx.so.1".
bool is_library_name(const std::string& path);

}  // namespace hansa::client
