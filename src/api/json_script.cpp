#include "src/api/json_script.hpp"

#include <sodium.h>

#include "hansa/types/utf8.hpp"
#include "src/api/json_fields.hpp"

namespace hansa::gateway {
namespace {

std::string to_base64(std::string_view bytes) {
  std::string text(sodium_base64_encoded_len(bytes.size(), sodium_base64_VARIANT_ORIGINAL), '\0');
  sodium_bin2base64(text.data(), text.size(), reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(),
                    sodium_base64_VARIANT_ORIGINAL);
  text.pop_back();
  return text;
}

// With line breaks too, as the program base64 writes it.
bool from_base64(std::string_view text, std::string& bytes) {
  bytes.resize(text.size());
  std::size_t size = 0;
  const int failed = sodium_base642bin(reinterpret_cast<unsigned char*>(bytes.data()), bytes.size(), text.data(),
                                       text.size(), "\r\n", &size, nullptr, sodium_base64_VARIANT_ORIGINAL);
  bytes.resize(size);
  return failed == 0;
}

}  // namespace

void add_script(nlohmann::ordered_json& object, std::string_view script) {
  if (is_utf8(script)) {
    object["script"] = script;
  } else {
    object["script_base64"] = to_base64(script);
  }
}

Reason read_script_base64(const json& value, std::string& script) {
  std::string text;
  std::string bytes;
  if (auto complaint = read_text(value, text, 2 * long_text_bytes_max); !complaint.empty()) return complaint;
  if (!from_base64(text, bytes)) return said("must be Base64, with its padding");
  if (bytes.size() > long_text_bytes_max) return {ReasonCode::must_be_shorter, {{"most", long_text_bytes_max}}};
  if (has_nul(bytes)) return ReasonCode::must_be_plain;
  if (!script.empty() && script != shown_as_utf8(bytes)) return said("must be left out when script differs from it");
  script = std::move(bytes);
  return {};
}

}  // namespace hansa::gateway
