#include "src/base/keys/key_text.hpp"

#include <sodium.h>

#include "hansa/types/utf8.hpp"
#include "messages/site_files.hpp"
#include "src/base/keys/sodium.hpp"
#include "src/base/text/base64.hpp"

namespace hansa {
namespace {

// ZeroMQ RFC 32.
constexpr std::string_view z85_digits =
    "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ.-:+=^!/*?&<>()[]{}@%$#";

bool read_base64(std::string_view text, KeyBytes& bytes) {
  if (text.ends_with('=')) text.remove_suffix(1);
  const bool url_safe = text.find_first_of("+/") == std::string_view::npos;
  const auto read = from_base64(text, url_safe ? Base64::url : Base64::unpadded);
  if (!read || read->size() != bytes.size()) return false;
  std::copy(read->begin(), read->end(), bytes.begin());
  return true;
}

// Five digits of base 85 make four bytes, the most significant first.
bool read_z85(std::string_view text, KeyBytes& bytes) {
  for (std::size_t group = 0; group < bytes.size() / 4; ++group) {
    std::uint64_t value = 0;
    for (const char c : text.substr(group * 5, 5)) {
      const auto digit = z85_digits.find(c);
      if (digit == std::string_view::npos) return false;
      value = value * 85 + digit;
    }
    if (value > 0xffffffff) return false;
    for (int i = 0; i < 4; ++i) bytes[group * 4 + i] = static_cast<std::uint8_t>(value >> (24 - 8 * i));
  }
  return true;
}

bool read_any(std::string_view text, KeyBytes& bytes) {
  switch (text.size()) {
    case 64:
      return from_hex(text, bytes);
    case 43:
    case 44:
      return read_base64(text, bytes);
    case 40:
      return read_z85(text, bytes);
    default:
      return false;
  }
}

}  // namespace

Result<KeyBytes> parse_key_bytes(std::string_view text) {
  KeyBytes bytes{};
  if (read_any(text, bytes)) return bytes;
  return usage_error({ReasonCode::not_a_key, {{"text", cut_to_bytes(text, 80)}}});
}

std::string fingerprint(const IdentityKey& key) {
  ensure_sodium();
  std::array<std::uint8_t, 16> hash{};
  crypto_generichash(hash.data(), hash.size(), key.bytes.data(), key.bytes.size(), nullptr, 0);
  std::string text;
  for (std::size_t at = 0; at < 10; at += 2) text += (at == 0 ? "" : "-") + to_hex(hash.data() + at, 2);
  return text;
}

}  // namespace hansa
