// A data set as people name it: "imagenet", or "imagenet@3" for one version of their own.
#pragma once

#include <charconv>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "hansa/types/datasets.hpp"

namespace hansa {

struct DatasetChoice {
  std::string name;
  std::uint32_t version = 0;  // 0: none is named
};

inline std::optional<DatasetChoice> parse_dataset_choice(std::string_view text) {
  const auto at = text.find('@');
  DatasetChoice choice{std::string(text.substr(0, at))};
  if (!is_dataset_name(choice.name)) return std::nullopt;
  if (at == std::string_view::npos) return choice;
  const auto* end = text.data() + text.size();
  if (std::from_chars(text.data() + at + 1, end, choice.version).ptr != end || choice.version == 0) return std::nullopt;
  return choice;
}

}  // namespace hansa
