#include "src/base/keys/sodium.hpp"

#include <sodium.h>

#include <array>
#include <cstdio>
#include <cstdlib>

#include "src/base/text/base64.hpp"

namespace hansa {

void ensure_sodium() {
  static const int status = sodium_init();
  if (status < 0) {
    std::fputs("hansa: libsodium finds no source of randomness on this machine\n", stderr);
    std::abort();
  }
}

ContentHash content_hash(std::string_view bytes) {
  ensure_sodium();
  ContentHash hash;
  crypto_generichash(hash.bytes.data(), hash.bytes.size(), reinterpret_cast<const unsigned char*>(bytes.data()),
                     bytes.size(), nullptr, 0);
  return hash;
}

void fill_random(std::uint8_t* bytes, std::size_t size) {
  ensure_sodium();
  randombytes_buf(bytes, size);
}

std::string random_token() {
  std::array<std::uint8_t, 32> bits{};
  fill_random(bits.data(), bits.size());
  return to_base64(bits, Base64::url);
}

}  // namespace hansa
