// Measures and cuts text by terminal columns, not bytes or characters. A Chinese character takes two, an accent none.
#pragma once

#include <string>
#include <string_view>

namespace hansa::client {

std::size_t shown_width(std::string_view text);
std::string cut_to_width(std::string_view text, std::size_t width);
// Replaces control characters, changes of writing direction and invalid UTF-8 by '?', so that no terminal obeys them.
std::string harmless(std::string_view text);

}  // namespace hansa::client
