#include "src/site/enrolment/invitation_text.hpp"

#include "messages/federation.hpp"
#include "protocol/wire/codec.hpp"
#include "src/base/keys/sodium.hpp"
#include "src/base/text/base64.hpp"

namespace hansa {
namespace {

constexpr std::string_view line_prefix = "hansa-join-1.";
constexpr std::size_t checksum_bytes = 6;
constexpr std::size_t line_bytes_max = 8'192;

std::string checksum(std::string_view bytes) {
  const auto hash = content_hash(bytes);
  return {reinterpret_cast<const char*>(hash.bytes.data()), checksum_bytes};
}

Error altered() {
  return usage_error(ReasonCode::invitation_altered);
}

}  // namespace

std::string invitation_text(const InvitationLine& line) {
  auto bytes = encode(line);
  bytes += checksum(bytes);
  return std::string(line_prefix) + to_base64(bytes, Base64::url);
}

Result<InvitationLine> parse_invitation(std::string_view text) {
  ensure_sodium();
  std::string line;
  for (const char c : text.substr(0, line_bytes_max)) {
    if (c != ' ' && c != '\t' && c != '\n' && c != '\r') line += c;
  }
  if (!line.starts_with(line_prefix)) {
    return usage_error({ReasonCode::not_an_invitation, {{"prefix", line_prefix}}});
  }
  line.erase(0, line_prefix.size());
  const auto all = from_base64(line, Base64::url).value_or("");
  if (all.size() <= checksum_bytes) return altered();
  const auto content = std::string_view(all).substr(0, all.size() - checksum_bytes);
  if (checksum(content) != all.substr(content.size())) return altered();
  auto read = decode<InvitationLine>(content);
  if (!read) return usage_error(ReasonCode::invitation_of_other_version);
  return read;
}

}  // namespace hansa
