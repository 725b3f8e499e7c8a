#include "hansa/types/utf8.hpp"

#include <array>

namespace hansa {
namespace {

// The length in bytes of the UTF-8 character that begins with `lead`; 0 if no character begins with that byte.
std::size_t bytes_of_character(unsigned char lead) {
  if (lead < 0x80) return 1;
  if (lead >= 0xc2 && lead < 0xe0) return 2;
  if (lead >= 0xe0 && lead < 0xf0) return 3;
  if (lead >= 0xf0 && lead < 0xf5) return 4;
  return 0;
}

// Whether the second byte makes the character invalid: an overlong form, a surrogate, or a code beyond U+10FFFF.
bool bad_second(unsigned char lead, unsigned char second) {
  return (lead == 0xe0 && second < 0xa0) || (lead == 0xed && second >= 0xa0) || (lead == 0xf0 && second < 0x90) ||
         (lead == 0xf4 && second >= 0x90);
}

// The length in bytes of the first character of `text`, which must not be empty; 0 if it is not valid UTF-8.
std::size_t first_character(std::string_view text) {
  const auto lead = static_cast<unsigned char>(text.front());
  const auto size = bytes_of_character(lead);
  if (size == 0 || size > text.size()) return 0;
  for (std::size_t i = 1; i < size; ++i) {
    if ((static_cast<unsigned char>(text[i]) & 0xc0) != 0x80) return 0;
  }
  return size > 1 && bad_second(lead, static_cast<unsigned char>(text[1])) ? 0 : size;
}

}  // namespace

std::size_t utf8_length(std::string_view text) {
  std::size_t length = 0;
  while (length < text.size()) {
    const auto size = first_character(text.substr(length));
    if (size == 0) break;
    length += size;
  }
  return length;
}

namespace {

void append_utf8(char32_t code, std::string& out) {
  if (code < 0x80) {
    out += static_cast<char>(code);
    return;
  }
  const int further = code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
  constexpr std::array<unsigned, 4> first{0, 0xC0, 0xE0, 0xF0};
  out += static_cast<char>(first[static_cast<std::size_t>(further)] | code >> (6 * further));
  for (int left = further - 1; left >= 0; --left) out += static_cast<char>(0x80 | (code >> (6 * left) & 0x3F));
}

bool is_first_half(char32_t unit) {
  return unit >= 0xD800 && unit < 0xDC00;
}
bool is_second_half(char32_t unit) {
  return unit >= 0xDC00 && unit < 0xE000;
}

std::string from_utf16(std::string_view bytes, bool big_endian) {
  const auto unit_at = [&](std::size_t at) -> char32_t {
    if (at + 1 >= bytes.size()) return 0;
    const auto one = static_cast<unsigned char>(bytes[at]);
    const auto two = static_cast<unsigned char>(bytes[at + 1]);
    return big_endian ? one << 8U | two : two << 8U | one;
  };
  std::string text;
  for (std::size_t at = 0; at + 1 < bytes.size(); at += 2) {
    auto code = unit_at(at);
    if (is_first_half(code) && is_second_half(unit_at(at + 2))) {
      code = 0x10000 + ((code - 0xD800) << 10U) + (unit_at(at + 2) - 0xDC00);
      at += 2;
    } else if (is_first_half(code) || is_second_half(code)) {
      code = 0xFFFD;
    }
    append_utf8(code, text);
  }
  return text;
}

}  // namespace

std::string text_of_file(std::string bytes) {
  const std::string_view all(bytes);
  if (all.starts_with("\xEF\xBB\xBF")) return bytes.substr(3);
  if (all.starts_with("\xFF\xFE")) return from_utf16(all.substr(2), false);
  if (all.starts_with("\xFE\xFF")) return from_utf16(all.substr(2), true);
  return bytes;
}

std::string shown_as_utf8(std::string_view text) {
  constexpr std::string_view digits = "0123456789ABCDEF";
  std::string shown;
  shown.reserve(text.size());
  while (true) {
    const auto length = utf8_length(text);
    shown += text.substr(0, length);
    if (length == text.size()) return shown;
    const auto byte = static_cast<unsigned char>(text[length]);
    shown += "\\x";
    shown += digits[byte >> 4];
    shown += digits[byte & 15];
    text.remove_prefix(length + 1);
  }
}

}  // namespace hansa
