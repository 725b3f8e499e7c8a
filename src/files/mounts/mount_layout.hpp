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
// An empty folder, which a host mounts over the former: the job reaches a mount only by its path.
inline constexpr const char* mounts_cover = ".hansa-mounts/cover";
// With a root's place, the name of a passed option. It holds the path by which the job's links may name that root.
inline constexpr std::string_view shown_at_option = "shown-at:";
// Passed with a remote job, whose inputs its user may read again.
inline constexpr const char* merged_by_user_option = "merged-by-user";

struct FileRoot {
  Mount mount;                           // the submission folder counts as a writable one
  std::string place;                     // among the inputs; empty for the submission folder
  std::vector<std::string> nested = {};  // the sources of other roots in it

  // The paths of its files begin here. A single file keeps its name.
  std::string folder() const;
  std::string relative(const std::string& absolute) const;
  // The folder of a nested root counts as held, since a mount needs it.
  bool holds(const std::string& path, bool is_folder) const;
};

std::vector<FileRoot> roots_of(const JobHome& home);
// Null when no root holds this absolute path.
const FileRoot* root_holding(const std::vector<FileRoot>& roots, const std::string& source);
// Which path of its user's machine the job means by this one. Nothing outside its folder and its mounts.
std::optional<std::string> source_shown_at(const JobHome& home, const std::string& path);

// Either may be empty.
std::string join_paths(const std::string& folder, const std::string& path);
bool is_of_mounts(const ManifestEntry& entry);
// What a manifest of inputs or results says of one root, with paths that begin at the root's folder.
Manifest part_of(const Manifest& whole, const FileRoot& root);

}  // namespace hansa::staging
