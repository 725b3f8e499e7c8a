// Formats the latest sample for /metrics. A figure that is unknown is left out.
#pragma once

#include <string>

#include "src/site/history/spending.hpp"

namespace hansa::history {

std::string capacity_metrics(const Sample& sample);
std::string money_metrics(const Sample& sample, const SpentAt& spent_by_region);

}  // namespace hansa::history
