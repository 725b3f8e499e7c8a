// Reading a provider's JSON, and the ways in which a step of a sign-in fails.
#pragma once

#include <nlohmann/json.hpp>
#include <stdexcept>
#include <string>

namespace hansa::oidc {

using nlohmann::json;

struct Failure : std::runtime_error {
  explicit Failure(const std::string& why, const char* kind = "failed") : runtime_error(why), problem(kind) {}
  const char* problem;  // "failed"; "silent": the provider does not answer; "declined": the person refused or was late
};

// Returns "" if the member is missing or is not a string.
inline std::string text_in(const json& object, const char* name) {
  return object.contains(name) && object[name].is_string() ? object[name].get<std::string>() : "";
}

inline double number_in(const json& object, const char* name, double otherwise) {
  return object.contains(name) && object[name].is_number() ? object[name].get<double>() : otherwise;
}

// Returns an empty object unless the text is a JSON object. Deep nesting is dropped, as copying it could use up stack.
inline json parse_object(std::string_view text) {
  const auto is_shallow = [](int depth, json::parse_event_t, const json&) { return depth < 16; };
  auto value = json::parse(text, is_shallow, false);
  return value.is_object() ? value : json::object();
}

}  // namespace hansa::oidc
