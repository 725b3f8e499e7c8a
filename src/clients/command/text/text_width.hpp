// Text as a terminal shows it: columns, not bytes or characters. A Chinese character takes two, an accent none.
#pragma once

#include <string>
#include <string_view>

namespace hansa::client {

std::size_t shown_width(std::string_view text);
// As much of `text` as fits, whole characters only.
std::string cut_to_width(std::string_view text, std::size_t width);
// What a terminal would obey instead of showing it (control characters, changes of writing direction) and bytes that
// are no UTF-8 become '?'.
std::string harmless(std::string_view text);

}  // namespace hansa::client
