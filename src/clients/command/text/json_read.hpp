// Reading the daemon's JSON without trusting it: what is missing or of another kind reads as nothing.
#pragma once

#include <nlohmann/json.hpp>
#include <string>

#include "hansa/types/result.hpp"
#include "hansa/types/translation.hpp"
#include "src/clients/command/text/language.hpp"

namespace hansa::client {

inline std::string text_of(const nlohmann::json& object, const char* field) {
  if (!object.is_object()) return {};
  const auto found = object.find(field);
  if (found == object.end() || found->is_null()) return {};
  return found->is_string() ? found->get<std::string>() : found->dump();
}

// "12.00 CNY": an amount, with the object's currency if it names one.
inline std::string money_of(const nlohmann::json& object, const char* field) {
  const auto currency = text_of(object, "currency");
  return text_of(object, field) + (currency.empty() ? "" : " " + currency);
}

inline double number_of(const nlohmann::json& object, const char* field, double otherwise = 0) {
  if (!object.is_object()) return otherwise;
  const auto found = object.find(field);
  return found != object.end() && found->is_number() ? found->get<double>() : otherwise;
}

inline bool flag_of(const nlohmann::json& object, const char* field) {
  const auto found = object.is_object() ? object.find(field) : object.end();
  return found != object.end() && found->is_boolean() && found->get<bool>();
}

inline nlohmann::json object_of(const nlohmann::json& object, const char* field) {
  const auto found = object.is_object() ? object.find(field) : object.end();
  return found != object.end() && found->is_object() ? *found : nlohmann::json::object();
}

inline nlohmann::json list_of(const nlohmann::json& object, const char* field) {
  const auto found = object.is_object() ? object.find(field) : object.end();
  return found != object.end() && found->is_array() ? *found : nlohmann::json::array();
}

inline Error unreadable_answer() {
  return internal_error(
      tr("the daemon's answer can't be read: check with hansa version that hansa and hansad have the same version"));
}

inline Result<nlohmann::json> parse_answer(std::string_view body) {
  auto json = nlohmann::json::parse(body, nullptr, false);
  if (!json.is_object()) return unreadable_answer();
  translate_reasons(json);
  return json;
}

}  // namespace hansa::client
