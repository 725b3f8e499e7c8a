// GET /v1/audit: searches the audit log from its end. A request reads a bounded part, and says where to go on.
#include <algorithm>
#include <cctype>
#include <nlohmann/json.hpp>

#include "messages/requests.hpp"
#include "src/api/json/json_fields.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/gateway/routing/routes_common.hpp"

namespace hansa::gateway {
namespace {

constexpr std::uint64_t audit_lines_max = 1'000;
constexpr std::uint64_t audit_lines_read_max = 50'000;
constexpr std::uint64_t audit_number_max = 253'402'300'799'000;  // as a time, the year 9999

struct AuditSearch {
  std::map<std::string, std::string> parts;  // the text to search for, by field
  std::optional<bool> allowed;
  std::string from;  // in the time format of the log's lines
  std::string until;
  std::uint64_t before = 0;
  std::uint64_t limit = 0;
};

Result<AuditSearch> read_audit_search(const HttpRequest& request) {
  std::map<std::string_view, std::uint64_t> numbers{
      {"from_ms", 0}, {"until_ms", audit_number_max}, {"before", audit_number_max}, {"limit", audit_lines_max}};
  for (auto& [name, number] : numbers) {
    const std::uint64_t least = name == "limit" ? 1 : 0;
    const auto most = name == "limit" ? audit_lines_max : audit_number_max;
    if (!read_number(request, name, number) || number < least || number > most)
      return usage_error(in_field(name, must_be_count(least, most)));
  }
  AuditSearch search{.from = format_utc({static_cast<std::int64_t>(numbers["from_ms"])}),
                     .until = format_utc({static_cast<std::int64_t>(numbers["until_ms"])}),
                     .before = numbers["before"],
                     .limit = numbers["limit"]};
  for (const auto* field : {"act", "actor", "subject", "text"}) {
    if (const auto part = request.parameter(field).value_or(""); !part.empty()) search.parts[field] = part;
  }
  if (const auto allowed = request.parameter("allowed")) {
    if (*allowed != "true" && *allowed != "false") return usage_error(in_field("allowed", ReasonCode::must_be_flag));
    search.allowed = *allowed == "true";
  }
  return search;
}

std::string_view audit_field(const json& line, const std::string& name) {
  const auto found = line.find(name);
  if (found == line.end() || !found->is_string()) return {};
  return found->get_ref<const std::string&>();
}

bool is_sought(const AuditSearch& search, const json& line) {
  const auto alike = [](unsigned char a, unsigned char b) { return std::tolower(a) == std::tolower(b); };
  for (const auto& [field, part] : search.parts) {
    const auto text = audit_field(line, field);
    if (std::search(text.begin(), text.end(), part.begin(), part.end(), alike) == text.end()) return false;
  }
  if (!line.contains("actor")) return false;  // a seal (signature) is no entry
  if (search.allowed && line.value("allowed", json()) != json(*search.allowed)) return false;
  const auto at = audit_field(line, "at");
  return at >= search.from && at <= search.until;
}

}  // namespace

void get_audit(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  const auto search = read_audit_search(request);
  if (!search) return respond(problem(search.error()));
  json answer;
  auto& lines = answer["lines"] = json::array();
  std::uint64_t lines_read = 0;
  const auto read = context.page.read_audit(search->before, [&](std::uint64_t number, std::string_view text) {
    if (number == 0) return true;
    auto line = json::parse(text, nullptr, false);
    const bool is_found = is_sought(*search, line);
    if (++lines_read > audit_lines_read_max || (is_found && lines.size() == search->limit)) {
      answer["before"] = number + 1;
      return false;
    }
    if (is_found) lines.push_back(std::move(line));
    return true;
  });
  respond(read ? HttpResponse{.body = answer.dump()} : problem(read.error()));
}

}  // namespace hansa::gateway
