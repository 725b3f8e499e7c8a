// #PBS and #BSUB lines, which sbatch reads as options of its own.
//
// sbatch applies them after the #SBATCH lines, those of one batch system only: #BSUB before #PBS. It refuses a script
// with an option that it can't translate; here such an option has no effect and is named in a warning.
#pragma once

#include <string>
#include <vector>

#include "src/api/job_options/directives.hpp"

namespace hansa::client {

struct TranslatedLines {
  std::vector<DirectiveLine> lines;   // translated into options of sbatch
  std::vector<std::string> left_out;  // the options that could not be translated, such as "#BSUB -R"
};
TranslatedLines translate_other_directives(const Directives& directives);

}  // namespace hansa::client
