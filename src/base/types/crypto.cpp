#include "hansa/types/crypto.hpp"

#include "hansa/types/utf8.hpp"
#include "messages/requests.hpp"

namespace hansa {

Result<ContentHash> parse_hash(std::string_view hex) {
  ContentHash hash;
  if (from_hex(hex, hash.bytes)) return hash;
  return usage_error({ReasonCode::wrong_hash, {{"text", cut_to_bytes(hex, 80)}}});
}

}  // namespace hansa
