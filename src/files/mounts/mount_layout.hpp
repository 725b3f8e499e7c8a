// Where the files of a job's folder and of its mounts travel.
//
// Each file travels once, with the innermost root that holds it. A root is the submission folder, or a mount with files
// of its own. The job's inputs hold the folder at their top, and each copied mount below .hansa-mounts/NUMBER. So a
// host lays them out, compares them and collects them as one tree.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "hansa/types/bundle.hpp"
#include "hansa/types/job_home.hpp"

namespace hansa::staging {

inline constexpr const char* mounts_folder = ".hansa-mounts";
// An empty folder that a host mounts over .hansa-mounts, so that the job reaches a mount only by the mount's own path.
inline constexpr const char* mounts_cover = ".hansa-mounts/cover";
// The job option "shown-at:PLACE" holds the path at which the job sees that root, which absolute links may use.
inline constexpr std::string_view shown_at_option = "shown-at:";
// This job option says that the user's command, not the daemon, merges the results. It may download the inputs for it.
inline constexpr const char* merged_by_user_option = "merged-by-user";

struct FileRoot {
  Mount mount;                           // the submission folder counts as a writable one
  std::string place;                     // its path among the inputs; empty for the submission folder
  std::vector<std::string> nested = {};  // the sources of other roots in it

  // The folder that the root's paths are relative to. For a mount of a single file, that is the file's parent.
  std::string folder() const;
  std::string relative(const std::string& absolute) const;
  // Whether `path` belongs to this root and to no nested one. A nested root's top folder does, as its mount point.
  bool holds(const std::string& path, bool is_folder) const;
};

std::vector<FileRoot> roots_of(const JobHome& home);
const FileRoot* root_holding(const std::vector<FileRoot>& roots, const std::string& source);
// Maps a path as the job sees it to the path on its user's machine. nullopt outside the job's folder and mounts.
std::optional<std::string> source_shown_at(const JobHome& home, const std::string& path);

std::string join_paths(const std::string& folder, const std::string& path);
bool is_of_mounts(const ManifestEntry& entry);
// What a manifest of inputs or results says of one root, with paths that begin at the root's folder.
Manifest part_of(const Manifest& whole, const FileRoot& root);

}  // namespace hansa::staging
