// UTF-8 is what JSON, TOML and the paths of a bundle consist of. Text from outside may be any bytes: arguments, files,
// the environment, a batch system's answers, what peers say.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace hansa {

// How many bytes at the front are UTF-8; text.size() when all are.
std::size_t utf8_length(std::string_view text);

inline bool is_utf8(std::string_view text) {
  return utf8_length(text) == text.size();
}

// The front of a text, of `bytes_max` at most. It never ends within a character.
inline std::string cut_to_bytes(std::string_view text, std::size_t bytes_max) {
  const auto continues = [&](std::size_t at) {
    return at < text.size() && (static_cast<unsigned char>(text[at]) & 0xc0U) == 0x80;
  };
  auto end = bytes_max;
  while (end > 0 && bytes_max - end < 3 && continues(end)) --end;
  return std::string(text.substr(0, end));
}

// A file as some editors save it, as the text that is meant: UTF-16 becomes UTF-8, and a byte-order mark goes. Whether
// the rest is UTF-8 is for the caller to check.
std::string text_of_file(std::string bytes);

// For people, never as a value: each byte that is not UTF-8 becomes "\xE9".
std::string shown_as_utf8(std::string_view text);

}  // namespace hansa
