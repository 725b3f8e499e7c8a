// Images that are one squashfs: enroot's .sqsh, and Apptainer's .sif, which has a table of contents before it.
//
// The command or the origin turns one into an OCI image of one layer, so that hosts have one kind of image to check and
// unpack.
#pragma once

#include <sys/types.h>

#include <string>
#include <string_view>
#include <vector>

#include "src/files/images/fetch.hpp"

namespace hansa::images {

// Where the root file system lies in a file with this beginning.
Result<std::uint64_t> squashfs_offset(std::string_view beginning);

// Of enroot's /etc/environment, as NAME=VALUE.
std::vector<std::string> variables_of_enroot(const std::string& text);

// Reads only its headers. Returns the bytes of the file system.
Result<std::uint64_t> check_squash_file(const Reference& file);

// Where unsquashfs starts and makes the folder "root", and as which user. A relative path starts there too.
struct Extractor {
  std::string folder;
  uid_t user = 0;  // 0: as this process
};

// These block, and make the folder `layout`. Equal files give equal layouts.
Status convert_squashfs(const std::string& path, const std::string& layout, const FetchOptions& options,
                        const Extractor& extractor);
Status convert_squash_file(const Reference& file, const std::string& layout, const FetchOptions& options);

// "linux/amd64"
std::string platform_of_this_machine();

}  // namespace hansa::images
