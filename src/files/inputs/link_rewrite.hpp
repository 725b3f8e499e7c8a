// Links that name a file of their own folder by its absolute path, as common frameworks write them
// (ckpt/latest -> /home/ann/run/ckpt/epoch9): elsewhere only a relative target leads to the same file.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "hansa/types/bundle.hpp"

namespace hansa::staging {

// For the link at `entry_path` in `folder`, returns the relative form of its absolute `target`. Returns nullopt if
// `target` is relative or outside the folder. Nothing is looked up on disk, so `entry_path` must pass through no link.
std::optional<std::string> relative_target(const std::string& folder, const std::string& entry_path,
                                           const std::string& target);

// Applies relative_target() to each link in `found`. A target may name `folder` as given or by its real path.
void make_own_links_relative(const std::string& folder, std::vector<ManifestEntry>& found);

}  // namespace hansa::staging
