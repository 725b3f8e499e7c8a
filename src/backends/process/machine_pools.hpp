// Pools and the one machine that runs all their jobs: which it can have, and where declared ones promise too much.
#pragma once

#include <string>
#include <vector>

#include "hansa/types/resources.hpp"
#include "src/backends/process/process_settings.hpp"
#include "src/node/accelerators/survey.hpp"

namespace hansa {

// `cpu`, and a pool for each model and size of accelerator. Each device gets an equal share of the cores and the memory
// of `whole`, and so does `cpu`. A processor's built-in graphics get no pool. Where they come before a card, or
// where a vendor's models alternate, `own` gets the numbers of the pools' devices.
std::vector<Pool> divide_machine(const Pool& whole, ProcessSettings& own, const CardPlace& place = this_machine());

// One sentence for each pool with several nodes, and for each vendor with fewer devices than the pools need.
std::vector<std::string> doubts_about_pools(const std::vector<Pool>& pools, const ProcessSettings& own,
                                            const CardPlace& place = this_machine());

}  // namespace hansa
