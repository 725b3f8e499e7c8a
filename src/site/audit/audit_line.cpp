#include "src/site/audit/audit_line.hpp"

#include <ctime>
#include <nlohmann/json.hpp>

#include "hansa/types/utf8.hpp"
#include "messages/site_files.hpp"
#include "src/base/keys/sodium.hpp"

namespace hansa::audit {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::size_t text_bytes_max = 1'000;

Json head(const Link& link, WallTime at, const std::string& act) {
  return {{"n", link.number}, {"at", format_utc(at)}, {"act", act}};
}

// What peers call themselves may be any bytes; the line is JSON all the same.
std::string finish(Json line, const Link& link) {
  line["prev"] = to_hex(link.before);
  return line.dump(-1, ' ', false, Json::error_handler_t::replace);
}

std::string cut(const std::string& text) {
  return text.size() <= text_bytes_max ? text : cut_to_bytes(text, text_bytes_max) + "…";
}

std::string text_in(const Json& line, const char* field) {
  const auto found = line.find(field);
  return found != line.end() && found->is_string() ? found->get<std::string>() : std::string();
}

}  // namespace

std::string write_note(const Link& link, WallTime at, const AuditNote& note, std::uint64_t count) {
  auto line = head(link, at, note.act);
  line["actor"] = cut(note.actor);
  line["subject"] = cut(note.subject);
  line["allowed"] = note.allowed;
  line["text"] = cut(note.text);
  if (count != 1) line["count"] = count;
  return finish(std::move(line), link);
}

std::string write_seal(const Link& link, WallTime at, const SiteName& site, const Signature& signature) {
  auto line = head(link, at, "seal");
  line["site"] = site.value;
  line["signature"] = to_hex(signature);
  return finish(std::move(line), link);
}

Result<ReadLine> read_line(std::string_view text) {
  if (text.size() > line_bytes_max) return corrupt(ReasonCode::audit_line_too_long);
  const auto line = Json::parse(text, nullptr, false);
  if (!line.is_object()) return corrupt(ReasonCode::audit_line_not_json);
  ReadLine read;
  const auto number = line.find("n");
  if (number == line.end() || !number->is_number_unsigned()) return corrupt(ReasonCode::audit_line_without_number);
  read.link.number = number->get<std::uint64_t>();
  if (!from_hex(text_in(line, "prev"), read.link.before.bytes)) return corrupt(ReasonCode::audit_line_without_hash);
  if (text_in(line, "act") != "seal") {
    if (line.contains("signature")) return corrupt(ReasonCode::audit_line_not_a_seal);
    return read;
  }
  ReadLine::Seal seal{.site = {text_in(line, "site")}, .at = text_in(line, "at"), .signature = {}};
  if (!from_hex(text_in(line, "signature"), seal.signature.bytes)) return corrupt(ReasonCode::audit_seal_unsigned);
  read.seal = std::move(seal);
  return read;
}

ContentHash hash_of(std::string_view line) {
  return content_hash(line);
}

}  // namespace hansa::audit
