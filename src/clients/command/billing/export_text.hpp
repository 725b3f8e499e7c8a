// Texts and numbers for files that other programs open. Users and other sites wrote these texts.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "src/api/json/csv.hpp"

namespace hansa::client {

// A field of CSV that is also safe on a terminal.
std::string csv_text(const std::string& text);
// For HTML and XML, in an element or in quotes.
std::string markup_text(const std::string& text);
// Never with an exponent, and without zeros at its end.
std::string plain_decimal(double number, int decimals = 6);
// The API's time without its milliseconds.
std::string whole_seconds(const std::string& utc);
double billed_unit_hours(const nlohmann::json& charge);

}  // namespace hansa::client
