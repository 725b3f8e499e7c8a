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
  std::size_t tasks = 1;              // the size of the array; only one of its tasks was watched
  std::size_t paths_min = 1;          // how many used paths a folder must hold before it replaces them
  std::function<bool(const std::string&)> may_be_mounted;
};

// Returns the paths to mount, which cover all of `used.whole`. A listed folder that is too large is left out.
std::set<std::string> group_into_mounts(const UsedPaths& used);

// Whether the folder holds more bytes or more files than given. It stops counting as soon as that is known.
bool holds_more_than(const std::string& folder, std::uint64_t bytes, std::uint64_t files);

bool has_path_below(const std::set<std::string>& paths, const std::string& folder);

}  // namespace hansa::client
