// Links that name a file of their own folder by its absolute path, as common frameworks write them
// (ckpt/latest -> /home/ann/run/ckpt/epoch9): elsewhere only a relative target leads to the same file.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "hansa/types/bundle.hpp"

namespace hansa::staging {

// The relative target that leads from the link `entry_path` of `folder` to where the absolute `target` leads. Nothing
// when that lies outside of the folder, or when `target` is not absolute. `entry_path` passes no link. Only the text
// counts: nothing is looked up on disk.
std::optional<std::string> relative_target(const std::string& folder, const std::string& entry_path,
                                           const std::string& target);

// All such links among the entries that were found in `folder`, by its path as given or by its real one.
void make_own_links_relative(const std::string& folder, std::vector<ManifestEntry>& found);

}  // namespace hansa::staging
