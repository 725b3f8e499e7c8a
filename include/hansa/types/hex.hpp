// Bytes as hexadecimal digits: written in lower case, read in either.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace hansa {

constexpr int hex_digit(char c) {
  if (c >= '0' && c <= '9') return c - '0';
  if (c >= 'a' && c <= 'f') return c - 'a' + 10;
  if (c >= 'A' && c <= 'F') return c - 'A' + 10;
  return -1;
}

std::string to_hex(const std::uint8_t* bytes, std::size_t size);

// Returns false unless `text` has exactly two digits for each byte. After a failure `bytes` is undefined.
bool from_hex(std::string_view text, std::uint8_t* bytes, std::size_t size);
template <std::size_t Size>
bool from_hex(std::string_view text, std::array<std::uint8_t, Size>& bytes) {
  return from_hex(text, bytes.data(), Size);
}

}  // namespace hansa
