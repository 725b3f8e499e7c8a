// The lines that Hansa appends to the log of a run that worked in a copy. The write-back adds its own conflicts.
#pragma once

#include <string>

#include "hansa/ports/staging.hpp"
#include "src/files/merge/write_back.hpp"

namespace hansa::staging {

// Tells the user where the files of the run's temporary home were put. Empty if it left none.
Reason remark_on_home(const SiteName& host, const WriteBack& plan);

// Empty if there is nothing to report. `lost` has the results that did not reach this site.
std::string log_lines_of(const SiteName& self, const PullOutputs& command, const WriteBack& plan,
                         const MissingResults& lost);

}  // namespace hansa::staging
