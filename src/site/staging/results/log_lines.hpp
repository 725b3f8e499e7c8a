// What Hansa tells in the log of a run that worked in a copy. The write-back adds its own conflicts and failures.
#pragma once

#include <string>

#include "hansa/ports/staging.hpp"
#include "src/files/merge/write_back.hpp"

namespace hansa::staging {

// Where the files of the run's temporary home are. Empty when it left none.
Reason remark_on_home(const SiteName& host, const WriteBack& plan);

// Empty for a run that needs no word. `lost`: what did not reach this site.
std::string log_lines_of(const SiteName& self, const PullOutputs& command, const WriteBack& plan,
                         const MissingResults& lost);

}  // namespace hansa::staging
