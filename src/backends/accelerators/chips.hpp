// The chips that people and tools name without their vendor: "910b", "K100_AI", "Tesla V100-SXM2".
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace hansa {

struct Chip {
  std::string_view vendor;  // one of its words (accelerators.hpp)
  std::string name;         // in lower case letters and digits: "v100"
};

// The chip that is a word of the text. With a `vendor`, only its chips count.
std::optional<Chip> find_chip(const std::string& text, std::string_view vendor = {});

}  // namespace hansa
