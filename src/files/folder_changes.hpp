// At the host: what a run changed in its copy of a submission folder.
#pragma once

#include <string>
#include <vector>

#include "hansa/types/bundle.hpp"

namespace hansa::staging {

// The mode that an entry gets where it is unpacked (UnpackOptions::exact_modes). Its owner can always read it.
inline std::uint32_t mode_laid_out(const ManifestEntry& entry, bool is_exact) {
  const auto mode = entry.mode & (is_exact ? 0777U : 0775U);
  if (entry.kind == EntryKind::folder) return mode | (is_exact ? 0500U : 0700U);
  return (mode & 0400) != 0 ? mode : mode | 0600;
}

// Records the identity and ctime of each input file, for find_changes(). Call it after unpacking. Never returns "".
std::string describe_layout(int folder, const Manifest& inputs);

// Stands for the layout of a folder whose input files have marks instead (src/base/os/input_mark.hpp).
inline constexpr const char* layout_of_marks = "marks";

// Returns what the job deleted or renamed. `found` lists the folder as it is now; unchanged entries are erased from it.
// An empty `layout` means that inputs may never have arrived, so a result that lists deletions is marked incomplete.
FolderChanges find_changes(int folder, const Manifest& sent, const std::string& layout,
                           std::vector<ManifestEntry>& found);

// Records that the result at `path` is missing from the manifest. Does nothing unless `changes.is_listed`.
void note_left_out(FolderChanges& changes, const std::string& path);

}  // namespace hansa::staging
