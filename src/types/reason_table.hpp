// ReasonTable: one text for each code of a reason. A table that lacks one does not compile.
#pragma once

#include <array>
#include <string_view>

#include "hansa/types/reason.hpp"

namespace hansa {

struct ReasonEntry {
  ReasonCode code;
  std::string_view text;
};

using ReasonTable = std::array<ReasonEntry, reason_count>;

// Every code once and in its order, each but `none` with a text.
constexpr bool is_complete(const ReasonTable& table) {
  for (std::size_t i = 0; i < table.size(); ++i) {
    if (table[i].code != static_cast<ReasonCode>(i)) return false;
    if (table[i].text.empty() && table[i].code != ReasonCode::none) return false;
  }
  return true;
}

extern const ReasonTable english;
extern const ReasonTable chinese;

}  // namespace hansa
