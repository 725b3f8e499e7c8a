// Finds a model file that a run has cut off. Training programs write files of nearly the same size at each save, so a
// much smaller one is unfinished. That holds for no other file: a part of a trajectory may have any size.
#pragma once

#include <set>
#include <string>

#include "hansa/types/bundle.hpp"

namespace hansa::staging {

// A model file among those that a run `left` that is much smaller than it was in the last `whole` state; or null.
// A model that really has become smaller is saved again at that size, as the last `rejected` state shows.
const ManifestEntry* find_shrunken_model(const Manifest& left, const Manifest& whole, const Manifest& rejected);

// The newest model file, if it is much smaller than all others of its folder whose names differ only in digits, and is
// not in the last `whole` state; or null.
const ManifestEntry* find_short_numbered_model(const Manifest& left, const Manifest& whole);

// The paths of a numbered model file and of those that were saved with it, as optim_300.pt is with model_300.pt. A file
// of no series, such as resnet50.pt, has its number by chance.
std::set<std::string> paths_of_save(const ManifestEntry& model, const Manifest& left);

}  // namespace hansa::staging
