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

// Which file each input became. Taken once all are laid out, and never empty.
std::string describe_layout(int folder, const Manifest& inputs);

// `found` is all that the folder holds now; what is still as it was sent is taken out of it. Without a `layout` the
// inputs may never have arrived whole, so a list with deletions counts as incomplete.
FolderChanges find_changes(int folder, const Manifest& sent, const std::string& layout,
                           std::vector<ManifestEntry>& found);

// The manifest lacks this result. Nothing happens unless it lists changes.
void note_left_out(FolderChanges& changes, const std::string& path);

}  // namespace hansa::staging
