// Gives proposed mounts a sensible size: one for a folder of clips, but none for all of a group's storage.
//
// A folder takes the place of the paths in it unless it holds much more than they do. Files that are named like a used
// one count as used, since the next frame or the next task will want them.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>

namespace hansa::client {

struct UsedPaths {
  std::set<std::string> whole;        // files, and folders of which all is needed
  std::set<std::string> listed = {};  // folders of which only the names were read
  std::size_t tasks = 1;              // of the array of which one task used them
  std::size_t paths_min = 1;          // so many must lie in a folder before it takes their place
  std::function<bool(const std::string&)> may_be_mounted;
};

// Paths that hold all of `whole`. A listed folder that is too large is left out.
std::set<std::string> group_into_mounts(const UsedPaths& used);

// Stops counting at the limits.
bool holds_more_than(const std::string& folder, std::uint64_t bytes, std::uint64_t files);

// Whether one of the paths lies below the folder.
bool has_path_below(const std::set<std::string>& paths, const std::string& folder);

}  // namespace hansa::client
