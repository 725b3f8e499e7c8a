#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/result.hpp"

namespace hansa::templates {

struct Translated {
  std::string en;
  std::string zh;
};

enum class FieldType : std::uint8_t { text, integer, number, choice, dataset };
inline constexpr std::string_view field_type_words[] = {"text", "integer", "number", "choice", "dataset"};

inline constexpr std::size_t value_bytes_max = 1'024;

struct Field {
  std::string name;
  FieldType type = FieldType::text;
  Translated title{};
  Translated help{};
  std::optional<std::string> default_value{};  // nothing: a value must be given
  double min = 0;
  double max = 1e9;
  std::vector<std::string> choices{};

  bool is_numeric() const { return type == FieldType::integer || type == FieldType::number; }
};

// The shortest decimal text that reads back as the same number, without an exponent.
std::string decimal_text(double number);
Result<std::string> scalar_text(const nlohmann::json& value);
// Checks what the user typed against the field, and returns the value as the program gets it.
Result<std::string> checked_value(const Field& field, const std::string& typed);

}  // namespace hansa::templates
