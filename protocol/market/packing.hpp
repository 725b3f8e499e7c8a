// Packing: small jobs share nodes across sites, so that whole nodes stay free (H19a).
//
// Problem: a central queue puts a small job on a node that is in use. If each of many small sites starts its own small
// jobs, every site has a partly used node, and jobs of a whole node wait although enough units are free. Idea: while
// whole nodes are scarce, the score counts against each offer how loosely the job would fit there. A job then leaves a
// free node at home for a gap at another site, unless that site is dearer or the job's files take long to get there.
#pragma once

#include <cstdint>

#include "protocol/capacity/capacity_view.hpp"

namespace hansa {

// Returns 0 for a job that fills its gap, up to 0.5 for one that leaves some of it, and 1 for one that takes a free
// node. A job of whole nodes gets 0, and so does any job in a large pool, whose own queue packs well enough.
double looseness_in(const Pool& pool, const Shape& shape, std::uint32_t gap_units);

// Whether fewer than half of the other sites' nodes that suit the request are wholly free. False if they have only a
// few such nodes: those can't have many gaps.
bool are_whole_nodes_scarce(const CapacityView& capacity, const ResourceRequest& request);

}  // namespace hansa
