// Finds out how far guests' commands get from the daemon's machine, which under Slurm is none of the compute nodes.
#pragma once

#include "hansa/ports/backend.hpp"

namespace hansa {

WayOut way_out_of_this_machine();

}  // namespace hansa
