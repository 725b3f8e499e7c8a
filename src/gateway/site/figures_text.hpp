// What a site counts, in Prometheus' text format.
#pragma once

#include <string>

#include "hansa/types/api.hpp"

namespace hansa::gateway {

std::string figures_text(const SiteFigures& figures);

}  // namespace hansa::gateway
