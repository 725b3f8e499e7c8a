// What a submission sends of a folder, and what becomes of the links in it.
//
// At another site, a link that leaves the folder would lead to nothing or to another file. So only a link whose target
// is sent too stays a link, made relative if needed. LinkPolicy says whether any other link is replaced by its target.
// A linked folder is left out if it contains the link itself, or more than the bundle has room for.
//
// This reads whatever the user may read, so it is for the user's own command. A daemon collects with walk_tree().
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "hansa/types/bundle.hpp"
#include "hansa/types/result.hpp"
#include "src/files/glob.hpp"
#include "src/files/inputs/known_files.hpp"
#include "src/files/manifest_check.hpp"
#include "src/files/tree_walk.hpp"

namespace hansa::staging {

enum class LinkPolicy : std::uint8_t {
  follow,
  keep,  // keep the links that stay inside the folder, and leave out the others
  skip,  // leave out all links
};

struct InputOptions {
  BundleLimits limits;
  LinkPolicy links = LinkPolicy::follow;
  bool strict = false;     // follow no link, and refuse instead of leaving something out
  bool may_share = false;  // small files may share chunks
  bool in_use = false;     // the folder may change meanwhile: accept changed files, and skip deleted ones
  std::function<bool(const std::string& path, bool is_folder)> stays = {};  // true: do not send this path
  bool reads_ignore_files = true;
  // Called for each selected file, with its path in the bundle and its real path. True leaves the file out.
  std::function<bool(const std::string& path, const std::string& real)> withholds = {};
  KnownFilesPlace known{};
};

struct FoundInputs {
  std::vector<ManifestEntry> entries;           // without chunks, in the order of a walk
  std::map<std::string, std::string> followed;  // files that a link led to: their path in the bundle and on disk
  std::vector<std::string> links_followed;
  std::vector<Refused> left_out;
  std::vector<std::string> ignored;  // by .hansaignore or by `stays`; these are not in `left_out`
};

// Empty `globs` select everything. Refuses what can't be read, and more than the limits allow.
Result<FoundInputs> find_inputs(const std::string& folder, const std::vector<Glob>& globs, const InputOptions& options);

}  // namespace hansa::staging
