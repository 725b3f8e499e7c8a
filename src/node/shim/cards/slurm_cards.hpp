// Which cards Slurm has given a job on each of its nodes. Its variables tell that only for a resource called gpu, and
// only for one node.
#pragma once

#include <string>

#include "src/node/run/run_spec.hpp"

namespace hansa {

// "node1=0,1 node2=4,5". Its name begins with SLURM_, so that it passes any --export.
inline constexpr const char* node_cards_variable = "SLURM_HANSA_NODE_CARDS";

void ask_slurm_for_cards(RunSpec& spec);
// This node's card numbers from node_cards_variable, such as "0,1". Empty if the variable does not name this node.
std::string cards_on_this_node(const RunSpec& spec);

}  // namespace hansa
