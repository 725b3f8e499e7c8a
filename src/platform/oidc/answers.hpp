// Reading a provider's JSON, and the ways in which a step of a sign-in fails.
#pragma once

#include <nlohmann/json.hpp>
#include <stdexcept>
#include <string>

namespace hansa::oidc {

using nlohmann::json;

struct Failure : std::runtime_error {
  explicit Failure(const std::string& why, const char* kind = "failed") : runtime_error(why), problem(kind) {}
  const char* problem;  // or "silent": the provider does not answer; or "declined": by the person, or by time
};

// Empty when it is missing or no text.
inline std::string text_in(const json& object, const char* name) {
  return object.contains(name) && object[name].is_string() ? object[name].get<std::string>() : "";
}

inline double number_in(const json& object, const char* name, double otherwise) {
  return object.contains(name) && object[name].is_number() ? object[name].get<double>() : otherwise;
}

// Empty unless the text is an object. Deep nesting is dropped: copies recurse.
inline json parse_object(std::string_view text) {
  const auto is_shallow = [](int depth, json::parse_event_t, const json&) { return depth < 16; };
  auto value = json::parse(text, is_shallow, false);
  return value.is_object() ? value : json::object();
}

}  // namespace hansa::oidc
