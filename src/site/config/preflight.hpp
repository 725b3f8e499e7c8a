// hansad --check: what the batch system and a trial job say, beyond the verdict on the files.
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
