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

// Takes the next slot off a sentence that begins with one.
Slot take_slot(std::string_view& sentence);

std::string number_text(double number, std::string_view format);

// The largest number that is read from outside. Every format can show it.
inline constexpr double number_max = 1e15;

}  // namespace hansa::sentences
