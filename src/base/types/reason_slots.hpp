// The slots in the sentences of reasons, as src/base/messages/README.md describes them.
#pragma once

#include <string>
#include <string_view>

namespace hansa::sentences {

struct Slot {
  std::string_view name;
  std::string_view format;
  bool optional = false;
};

Slot take_slot(std::string_view& sentence);

std::string number_text(double number, std::string_view format);

// The largest number that is accepted in a reason from a peer or the store. Every format can show it.
inline constexpr double number_max = 1e15;

}  // namespace hansa::sentences
