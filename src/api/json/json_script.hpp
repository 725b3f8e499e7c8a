// A script in the API. A script is bytes, and JSON holds only UTF-8: any other script travels as "script_base64", and
// its "script" is for people, with "\xE9" for each byte that is not UTF-8.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>

#include "hansa/types/reason.hpp"

namespace hansa::gateway {

// Adds the script as "script" if it is UTF-8, else as "script_base64".
void add_script(nlohmann::ordered_json& object, std::string_view script);

// `script` already holds the field "script" if that was sent too, since fields are read in alphabetical order. The two
// must agree, or an edit to the readable text would be silently lost.
Reason read_script_base64(const nlohmann::json& value, std::string& script);

}  // namespace hansa::gateway
