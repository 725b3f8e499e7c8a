// The sites to which a data set may go, as a sealed change.
#pragma once

#include "src/site/backup/peer_copies/records/changes.hpp"
#include "src/site/requests/dataset_catalogue.hpp"

namespace hansa::sealed {

Change change_by(const DatasetRestriction& restriction);

// Nothing for a change of another kind.
std::optional<DatasetRestriction> restriction_in(const Change& change);

}  // namespace hansa::sealed
