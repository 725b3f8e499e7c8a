// Reads an operator's files, and parses the YAML or JSON in them.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "hansa/types/result.hpp"
#include "src/backends/kubernetes/cluster/json_fields.hpp"

namespace hansa::kubernetes {

inline constexpr std::size_t operator_file_bytes_max = 4u << 20;

// The error names the file. Its kind is not_found if there is no such file.
Result<std::string> read_operator_file(const std::string& path);

// With `typed`, an unquoted 8 or true is a number or a boolean, as in kubectl. With `text`, all but null are strings.
enum class Scalars : std::uint8_t { typed, text };

// Parses one document of at most 64 levels, with anchors and merge keys. Returns null if the text has no document.
Result<Json> parse_yaml(std::string_view text, Scalars scalars);

bool is_yaml_true(std::string_view word);

}  // namespace hansa::kubernetes
