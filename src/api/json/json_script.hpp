// A script in the API. A script is bytes, and JSON holds only UTF-8: any other script travels as "script_base64", and
// its "script" is for people, with "\xE9" for each byte that is not UTF-8.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>

#include "hansa/types/reason.hpp"

namespace hansa::gateway {

// Adds the one field that holds its bytes.
void add_script(nlohmann::ordered_json& object, std::string_view script);

// `script` holds the field "script", if that came too: members are read in the order of their names. The two must
// agree, or a change to the text would be lost without a word.
Reason read_script_base64(const nlohmann::json& value, std::string& script);

}  // namespace hansa::gateway
