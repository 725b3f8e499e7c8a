// Formats a report for the API: see CapacityReport in docs/api/openapi.json.
#pragma once

#include <string>

#include "src/site/history/report.hpp"

namespace hansa::history {

std::string report_json(const Report& report);
// The same figures in one table, whose first column tells the kind of each row. An unknown figure is an empty field.
std::string report_csv(const Report& report);

}  // namespace hansa::history
