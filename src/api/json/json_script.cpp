#include "src/api/json/json_script.hpp"

#include "hansa/types/utf8.hpp"
#include "messages/requests.hpp"
#include "src/api/json/json_fields.hpp"
#include "src/base/text/base64.hpp"

namespace hansa::gateway {

void add_script(nlohmann::ordered_json& object, std::string_view script) {
  if (is_utf8(script)) {
    object["script"] = script;
  } else {
    object["script_base64"] = to_base64(script);
  }
}

Reason read_script_base64(const json& value, std::string& script) {
  std::string text;
  if (auto complaint = read_text(value, text, 2 * long_text_bytes_max); !complaint.empty()) return complaint;
  auto bytes = from_base64(text, Base64::padded, "\r\n");  // the base64 command wraps its output
  if (!bytes) return Reason(ReasonCode::must_be_encoded);
  if (bytes->size() > long_text_bytes_max) return {ReasonCode::must_be_shorter, {{"most", long_text_bytes_max}}};
  if (has_nul(*bytes)) return ReasonCode::must_be_plain;
  if (!script.empty() && script != shown_as_utf8(*bytes)) return Reason(ReasonCode::must_match_script);
  script = std::move(*bytes);
  return {};
}

}  // namespace hansa::gateway
