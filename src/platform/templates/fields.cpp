#include "src/platform/templates/fields.hpp"

#include <algorithm>
#include <charconv>

#include "hansa/types/dataset_choice.hpp"
#include "messages/datasets.hpp"
#include "messages/requests.hpp"
#include "src/api/json/json_fields.hpp"
#include "src/files/files.hpp"

namespace hansa::templates {
namespace {

Result<std::string> checked_number(const Field& field, const std::string& typed) {
  double number = 0;
  const auto [end, error] = std::from_chars(typed.data(), typed.data() + typed.size(), number);
  const bool fits = error == std::errc{} && *end == '\0' && number >= field.min && number <= field.max;
  if (field.type == FieldType::integer && (!fits || number != std::floor(number)))
    return usage_error({ReasonCode::must_be_count, {{"least", std::ceil(field.min)}, {"most", std::floor(field.max)}}});
  if (fits) return decimal_text(number);
  return usage_error(
      {ReasonCode::must_be_between, {{"least", decimal_text(field.min)}, {"most", decimal_text(field.max)}}});
}

Result<std::string> checked_choice(const Field& field, const std::string& typed) {
  if (std::find(field.choices.begin(), field.choices.end(), typed) != field.choices.end()) return typed;
  std::string words;
  for (const auto& choice : field.choices) words += (words.empty() ? "" : ", ") + choice;
  return usage_error({ReasonCode::must_be_one_of, {{"words", words}}});
}

}  // namespace

std::string decimal_text(double number) {
  char text[400];  // the smallest double has 324 decimals
  return {text, std::to_chars(text, text + sizeof text, number == 0 ? 0.0 : number, std::chars_format::fixed).ptr};
}

Result<std::string> scalar_text(const nlohmann::json& value) {
  if (value.is_number()) return decimal_text(value.get<double>());
  std::string text;
  if (auto complaint = gateway::read_word(value, text, value_bytes_max); !complaint.empty())
    return usage_error(std::move(complaint));
  return text;
}

Result<std::string> checked_value(const Field& field, const std::string& typed) {
  if (auto plain = scalar_text(typed); !plain) return plain;
  if (field.is_numeric()) return checked_number(field, typed);
  if (field.type == FieldType::choice) return checked_choice(field, typed);
  if (field.type == FieldType::dataset && !parse_dataset_choice(typed))
    return usage_error({ReasonCode::dataset_name_invalid, {{"dataset", staging::shown_path(typed, 80)}}});
  if (field.type == FieldType::text && (typed.starts_with('-') || typed.starts_with('@')))
    return usage_error(ReasonCode::must_not_be_option);
  return typed;
}

}  // namespace hansa::templates
