// Judges the newest of a series of numbered saves, such as checkpoint-40 and checkpoint-80, by those before it.
//
// A training writes the same files at each save. So the newest save is unfinished while it lacks a file of its
// predecessors, or has one that is too small. It is complete once it has them all, however fresh they are.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "hansa/types/bundle.hpp"
#include "hansa/types/time.hpp"
#include "src/files/pack.hpp"

namespace hansa::staging {

struct UnfinishedSave {
  std::string folder;
  bool has_predecessor = false;  // false: the job has deleted the save before it
};

struct NumberedSaves {
  std::vector<UnfinishedSave> unfinished;
  std::set<std::string> complete_files;
};

// `whole` is the last state that was found whole. A file that `is_live` changes for as long as the job runs, so its
// folder is no save. Files that were modified after `rested` may have been cut off anywhere.
NumberedSaves judge_numbered_saves(const Manifest& left, const Manifest& whole, const PathFilter& is_live,
                                   WallTime rested);

}  // namespace hansa::staging
