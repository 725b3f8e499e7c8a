#pragma once

#include <sodium.h>

#include <optional>
#include <string>
#include <string_view>

namespace hansa {

enum class Base64 {
  padded = sodium_base64_VARIANT_ORIGINAL,
  unpadded = sodium_base64_VARIANT_ORIGINAL_NO_PADDING,
  url = sodium_base64_VARIANT_URLSAFE_NO_PADDING,
};

template <class Bytes>
std::string to_base64(const Bytes& bytes, Base64 form = Base64::padded) {
  std::string text(::sodium_base64_encoded_len(bytes.size(), static_cast<int>(form)), '\0');
  ::sodium_bin2base64(text.data(), text.size(), reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(),
                      static_cast<int>(form));
  text.pop_back();
  return text;
}

// The characters in `skipped`, such as line breaks, are ignored wherever they appear.
inline std::optional<std::string> from_base64(std::string_view text, Base64 form, const char* skipped = nullptr) {
  std::string bytes(text.size(), '\0');
  std::size_t size = 0;
  if (::sodium_base642bin(reinterpret_cast<unsigned char*>(bytes.data()), bytes.size(), text.data(), text.size(),
                          skipped, &size, nullptr, static_cast<int>(form)) != 0)
    return std::nullopt;
  bytes.resize(size);
  return bytes;
}

}  // namespace hansa
