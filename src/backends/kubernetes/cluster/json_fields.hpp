// Reads fields of untrusted JSON. A field that is missing, or has another type, reads as empty.
#pragma once

#include <initializer_list>
#include <nlohmann/json.hpp>
#include <string>

namespace hansa::kubernetes {

using Json = nlohmann::json;
using JsonPath = std::initializer_list<const char*>;

inline const Json& json_at(const Json& top, JsonPath path) {
  static const Json none;
  const Json* value = &top;
  for (const char* name : path) {
    const auto found = value->find(name);
    if (found == value->end()) return none;
    value = &*found;
  }
  return *value;
}

inline std::string string_at(const Json& top, JsonPath path) {
  const auto& value = json_at(top, path);
  return value.is_string() ? value.get<std::string>() : "";
}

inline const Json::array_t& array_at(const Json& top, JsonPath path) {
  static const Json::array_t none;
  const auto& value = json_at(top, path);
  return value.is_array() ? value.get_ref<const Json::array_t&>() : none;
}

inline const Json::object_t& object_at(const Json& top, JsonPath path) {
  static const Json::object_t none;
  const auto& value = json_at(top, path);
  return value.is_object() ? value.get_ref<const Json::object_t&>() : none;
}

// Serialises without throwing: bytes that are not UTF-8 become U+FFFD.
inline std::string dumped(const Json& value) {
  return value.dump(-1, ' ', false, Json::error_handler_t::replace);
}

}  // namespace hansa::kubernetes
