// Files whose readable fields follow from signed bytes, which they carry in hex as "signed".
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>

namespace hansa::billing {

std::string in_hex(const std::string& bytes);
// Decodes the field "signed". Empty if that field is missing or is not hex.
std::string signed_bytes_of(const nlohmann::json& shown);
// The path of the first field in which the two objects differ, if there is one.
std::optional<std::string> first_difference(const nlohmann::json& shown, const nlohmann::ordered_json& as_signed);
// Parses a file, also in an encoding that an editor chose. Returns null unless it is a shallow JSON object without
// duplicate fields: a person might read the duplicate that was not checked.
nlohmann::json parse_signed_file(std::string bytes);

}  // namespace hansa::billing
