// Converts a data set's list of allowed sites to and from a Change, which peers keep for a restore.
#pragma once

#include "src/site/backup/peer_copies/records/changes.hpp"
#include "src/site/requests/dataset_catalogue.hpp"

namespace hansa::sealed {

Change change_by(const DatasetRestriction& restriction);

std::optional<DatasetRestriction> restriction_in(const Change& change);

}  // namespace hansa::sealed
