// What lies in a folder that somebody else may be writing to: found without following a link, in the order of names.
//
// Only what `wanted` selects is found. What can't travel (a device, a socket, a pipe, a name that is not UTF-8, our own
// reserved folder) is listed with one sentence instead; the caller decides whether that ends the matter.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "hansa/types/bundle.hpp"
#include "hansa/types/reason.hpp"
#include "src/files/glob.hpp"
#include "src/files/manifest_check.hpp"

namespace hansa::staging {

struct Refused {
  std::string path;
  Reason why;               // "'run/pipe' is a pipe, which a bundle can't hold"
  bool unreadable = false;  // it could travel, but the file system refuses to read it
};

struct WalkOptions {
  std::string below;  // where the folder lies in the bundle: all paths begin with it
  // Leaves out a path, and all that is in it.
  std::function<bool(const std::string& path, bool is_folder)> ignores;
};

struct WalkedTree {
  std::vector<ManifestEntry> found;  // files with the size they had, without chunks
  std::vector<Refused> refused;
  std::vector<bool> glob_used;                // by index in the globs: it selected something
  std::vector<std::string> links_on_the_way;  // not selected, but a glob may match below them
  std::size_t ignored = 0;                    // of what would have been selected
};

// Empty `globs` select everything. Stops at entries_max with a Refused of its own.
WalkedTree walk_tree(int folder, const std::vector<Glob>& globs, const BundleLimits& limits,
                     const WalkOptions& options = {});

}  // namespace hansa::staging
