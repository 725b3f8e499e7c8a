// Makes pools from this machine's hardware, and checks whether declared pools promise more than it has.
#pragma once

#include <string>
#include <vector>

#include "hansa/types/resources.hpp"
#include "src/backends/process/process_settings.hpp"
#include "src/node/accelerators/survey.hpp"

namespace hansa {

// Returns the pool `cpu`, and a pool for each model and size of accelerator. Each device gets an equal share of the
// cores and memory of `whole`, and so does `cpu`. Built-in graphics get no pool. If they come before a card, or if a
// vendor's models alternate, the pools' device numbers are written to `own.devices`.
std::vector<Pool> divide_machine(const Pool& whole, ProcessSettings& own, const CardPlace& place = this_machine());

// One sentence for each pool with several nodes, and for each vendor with fewer devices than the pools need.
std::vector<std::string> doubts_about_pools(const std::vector<Pool>& pools, const ProcessSettings& own,
                                            const CardPlace& place = this_machine());

}  // namespace hansa
