// UTF-8 is what JSON, TOML and the paths of a bundle consist of. Text from outside may be any bytes: arguments, files,
// the environment, a batch system's answers, what peers say.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace hansa {

// The length of the longest prefix that is valid UTF-8; text.size() if the whole text is.
std::size_t utf8_length(std::string_view text);

inline bool is_utf8(std::string_view text) {
  return utf8_length(text) == text.size();
}

// Cuts a text to at most `bytes_max` bytes, never in the middle of a character.
inline std::string cut_to_bytes(std::string_view text, std::size_t bytes_max) {
  const auto continues = [&](std::size_t at) {
    return at < text.size() && (static_cast<unsigned char>(text[at]) & 0xc0U) == 0x80;
  };
  auto end = bytes_max;
  while (end > 0 && bytes_max - end < 3 && continues(end)) --end;
  return std::string(text.substr(0, end));
}

// Undoes what some editors do to a text file: converts UTF-16 to UTF-8, and removes a byte-order mark. The caller must
// check whether the result is valid UTF-8.
std::string text_of_file(std::string bytes);

// Escapes each byte that is not UTF-8, as in "\xE9". Use the result only for display, never as a value.
std::string shown_as_utf8(std::string_view text);

}  // namespace hansa
