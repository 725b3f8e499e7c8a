// Images that are one squashfs: enroot's .sqsh, and Apptainer's .sif, which has a table of contents before it.
//
// The command or the origin converts such a file to a one-layer OCI image, so that hosts handle only one format.
#pragma once

#include <sys/types.h>

#include <string>
#include <string_view>
#include <vector>

#include "src/files/images/fetch.hpp"

namespace hansa::images {

// The byte offset of the root file system in a .sqsh or .sif file, given the file's first bytes.
Result<std::uint64_t> squashfs_offset(std::string_view beginning);

// Parses the text of an enroot image's /etc/environment into NAME=VALUE strings.
std::vector<std::string> variables_of_enroot(const std::string& text);

// Checks the file by its headers alone, and returns the size of its file system in bytes.
Result<std::uint64_t> check_squash_file(const Reference& file);

// Where unsquashfs runs and creates the folder "root", and as which user. A relative image path starts at `folder`.
struct Extractor {
  std::string folder;
  uid_t user = 0;  // 0: as this process
};

// Both functions block, and write the image as an OCI layout into the folder `layout`. Equal files give equal layouts.
Status convert_squashfs(const std::string& path, const std::string& layout, const FetchOptions& options,
                        const Extractor& extractor);
Status convert_squash_file(const Reference& file, const std::string& layout, const FetchOptions& options);

// In OCI's spelling: "linux/amd64" or "linux/arm64".
std::string platform_of_this_machine();

}  // namespace hansa::images
