#include "src/site/local_users/mail_subject.hpp"

#include <algorithm>
#include <cctype>

#include "hansa/types/utf8.hpp"

namespace hansa {
namespace {

// A header line may have 998 characters, but only 76 if it has an encoded word, including "Subject: =?UTF-8?Q??=".
constexpr std::size_t plain_subject_max = 900;
constexpr std::size_t encoded_word_max = 55;

// Text with "=?" must be encoded too, or a mail program would decode a job name that looks like an encoded word.
bool is_plain_subject(std::string_view text) {
  return text.size() <= plain_subject_max && text.find("=?") == std::string_view::npos &&
         std::ranges::all_of(text, [](unsigned char c) { return c >= ' ' && c <= '~'; });
}

std::string q_encoded(unsigned char byte) {
  if (byte <= ' ' || byte == 0x7f) return "_";
  if (byte < 0x80 && std::isalnum(byte) != 0) return {static_cast<char>(byte)};
  constexpr std::string_view digits = "0123456789ABCDEF";
  return {'=', digits[byte >> 4], digits[byte & 0xf]};
}

}  // namespace

std::string encode_subject(std::string_view text, std::string_view separator) {
  if (is_plain_subject(text)) return std::string(text);
  const auto utf8 = shown_as_utf8(text);
  std::string done;
  std::string word;
  for (std::size_t at = 0; at < utf8.size();) {
    auto character = q_encoded(utf8[at++]);  // a character must not be split between encoded words
    while (at < utf8.size() && (utf8[at] & 0xc0) == 0x80) character += q_encoded(utf8[at++]);
    if (word.size() + character.size() > encoded_word_max) {
      done += "=?UTF-8?Q?" + word + "?=" + std::string(separator);
      word.clear();
    }
    word += character;
  }
  return done + "=?UTF-8?Q?" + word + "?=";
}

}  // namespace hansa
