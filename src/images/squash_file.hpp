// Images that are one squashfs: enroot's .sqsh, and Apptainer's .sif, which has a table of contents before it.
//
// The submitter turns one into an OCI image of one layer, so that hosts have one kind of image to check and unpack.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "src/images/fetch.hpp"

namespace hansa::images {

// Where the root file system lies in a file with this beginning.
Result<std::uint64_t> squashfs_offset(std::string_view beginning);

// Of enroot's /etc/environment, as NAME=VALUE.
std::vector<std::string> variables_of_enroot(const std::string& text);

// Reads only its headers. Returns the bytes of the file system.
Result<std::uint64_t> check_squash_file(const Reference& file);

// Blocks. Makes the folder `layout`, and uses its name with "-root" meanwhile. Equal files give equal layouts.
Status convert_squash_file(const Reference& file, const std::string& layout, const FetchOptions& options);

// "linux/amd64"
std::string platform_of_this_machine();

}  // namespace hansa::images
