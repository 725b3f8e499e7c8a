#include "src/clients/command/text/text_width.hpp"

#include <utf8proc.h>

#include <algorithm>

namespace hansa::client {
namespace {

struct Character {
  std::string_view bytes;
  utf8proc_int32_t code = -1;  // -1: a byte that is no UTF-8

  std::size_t width() const { return code < 0 ? 1 : static_cast<std::size_t>(std::max(0, utf8proc_charwidth(code))); }
  bool is_harmless() const {
    if (code < 0) return false;
    const bool turns_direction = (code >= 0x202a && code <= 0x202e) || (code >= 0x2066 && code <= 0x2069);
    return utf8proc_category(code) != UTF8PROC_CATEGORY_CC && !turns_direction;
  }
};

Character take_character(std::string_view& text) {
  Character next;
  const auto size = utf8proc_iterate(reinterpret_cast<const utf8proc_uint8_t*>(text.data()),
                                     static_cast<utf8proc_ssize_t>(text.size()), &next.code);
  if (size <= 0) next.code = -1;
  next.bytes = text.substr(0, size > 0 ? static_cast<std::size_t>(size) : 1);
  text.remove_prefix(next.bytes.size());
  return next;
}

}  // namespace

std::size_t shown_width(std::string_view text) {
  std::size_t width = 0;
  while (!text.empty()) width += take_character(text).width();
  return width;
}

std::string cut_to_width(std::string_view text, std::size_t width) {
  std::string fitting;
  while (!text.empty()) {
    const auto next = take_character(text);
    if (next.width() > width) break;
    width -= next.width();
    fitting += next.bytes;
  }
  return fitting;
}

std::string harmless(std::string_view text) {
  std::string shown;
  while (!text.empty()) {
    const auto next = take_character(text);
    if (next.is_harmless()) {
      shown += next.bytes;
    } else {
      shown += '?';
    }
  }
  return shown;
}

}  // namespace hansa::client
