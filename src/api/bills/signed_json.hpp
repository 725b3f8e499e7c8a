// Files whose readable fields follow from signed bytes, which they carry in hex as "signed".
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>

namespace hansa::billing {

std::string in_hex(const std::string& bytes);
// Empty where the field is missing or is not hex.
std::string signed_bytes_of(const nlohmann::json& shown);
// The path of the first field that differs.
std::optional<std::string> first_difference(const nlohmann::json& shown, const nlohmann::ordered_json& as_signed);
// As an editor may have saved it. Null unless it is a shallow JSON object in which no field stands twice: a person
// might read the other one.
nlohmann::json parse_signed_file(std::string bytes);

}  // namespace hansa::billing
