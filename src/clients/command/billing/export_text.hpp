// Formats texts and numbers for exported files. The texts are untrusted, because users and other sites wrote them.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "src/api/json/csv.hpp"

namespace hansa::client {

// A field of CSV that is also safe on a terminal.
std::string csv_text(const std::string& text);
// Escapes a text for HTML and XML, both inside an element and inside a quoted attribute.
std::string markup_text(const std::string& text);
// Writes the number without an exponent and without trailing zeros.
std::string plain_decimal(double number, int decimals = 6);
// Removes the milliseconds from a timestamp of the API.
std::string whole_seconds(const std::string& utc);
double billed_unit_hours(const nlohmann::json& charge);

}  // namespace hansa::client
