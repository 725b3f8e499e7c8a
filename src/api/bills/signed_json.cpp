#include "src/api/bills/signed_json.hpp"

#include <nlohmann/json.hpp>

#include "hansa/types/hex.hpp"
#include "hansa/types/utf8.hpp"
#include "src/api/json/json_common.hpp"

namespace hansa::billing {
namespace {

// Counts the fields in a JSON text, duplicates included. Returns nothing if the text is nested too deeply.
std::optional<std::size_t> fields_in_text(const std::string& text) {
  constexpr int depth_max = 8;
  std::size_t fields = 0;
  int depth = 0;
  bool is_quoted = false;
  for (std::size_t at = 0; at < text.size(); at += text[at] == '\\' ? 2 : 1) {
    const char mark = text[at];
    if (mark == '"') is_quoted = !is_quoted;
    if (is_quoted) continue;
    if (mark == ':') ++fields;
    if (mark == '}' || mark == ']') --depth;
    if ((mark == '{' || mark == '[') && ++depth > depth_max) return std::nullopt;
  }
  return fields;
}

std::size_t fields_in_value(const nlohmann::json& value) {
  if (!value.is_structured()) return 0;
  auto fields = value.is_object() ? value.size() : 0;
  for (const auto& inner : value) fields += fields_in_value(inner);
  return fields;
}

}  // namespace

std::string in_hex(const std::string& bytes) {
  return to_hex(reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size());
}

std::string signed_bytes_of(const nlohmann::json& shown) {
  if (!shown.contains("signed") || !shown["signed"].is_string()) return {};
  const auto& hex = shown["signed"].get_ref<const std::string&>();
  std::string bytes(hex.size() / 2, '\0');
  return from_hex(hex, reinterpret_cast<std::uint8_t*>(bytes.data()), bytes.size()) ? bytes : "";
}

std::optional<std::string> first_difference(const nlohmann::json& shown, const nlohmann::ordered_json& as_signed) {
  const auto changes = nlohmann::json::diff(nlohmann::json::parse(gateway::to_text(as_signed)), shown);
  if (changes.empty()) return std::nullopt;
  return changes.front().at("path").get<std::string>().erase(0, 1).substr(0, 60);
}

nlohmann::json parse_signed_file(std::string bytes) {
  const auto text = text_of_file(std::move(bytes));
  const auto fields = fields_in_text(text);
  auto value = fields ? nlohmann::json::parse(text, nullptr, false) : nlohmann::json();
  if (!value.is_object() || fields_in_value(value) != fields) return nullptr;
  return value;
}

}  // namespace hansa::billing
