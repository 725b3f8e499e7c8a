// Implements `hansad --check`: checks the files, and then the machine, the journal, the batch system and a test job.
#pragma once

#include <string>
#include <vector>

#include "src/site/config/verdict.hpp"

namespace hansa {

struct Preflight {
  std::vector<std::string> obstacles;  // each would stop the site
  std::vector<std::string> warnings;
};

Preflight preflight(SiteVerdict verdict);

}  // namespace hansa
