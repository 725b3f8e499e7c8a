// Finds a model file that a run has cut off. Training programs write files of nearly the same size at each save, so a
// much smaller one is unfinished. That holds for no other file: a part of a trajectory may have any size.
#pragma once

#include "hansa/types/bundle.hpp"

namespace hansa::staging {

// A model file among those that a run `left` that is much smaller than it was in the last `whole` state; or null.
// A model that really has become smaller is saved again at that size, as the last `rejected` state shows.
const ManifestEntry* find_shrunken_model(const Manifest& left, const Manifest& whole, const Manifest& rejected);

// The newest model file, if it is much smaller than all others of its folder whose names differ only in digits, and is
// not in the last `whole` state; or null.
const ManifestEntry* find_short_numbered_model(const Manifest& left, const Manifest& whole);

// Whether two model files are of one folder and have the same number, as model_300.pt and optim_300.pt do.
bool are_of_one_save(const ManifestEntry& one, const ManifestEntry& other);

}  // namespace hansa::staging
