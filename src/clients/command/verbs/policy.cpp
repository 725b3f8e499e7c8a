// policy check, test, show: the operator's rules, tried out before and after they are in force.
#include <cerrno>
#include <cstring>
#include <ctime>
#include <nlohmann/json.hpp>

#include "hansa/policy.hpp"
#include "hansa/types/translation.hpp"
#include "hansa/types/utf8.hpp"
#include "messages/policy.hpp"
#include "src/api/job_options/submit_json.hpp"
#include "src/base/os/file_start.hpp"
#include "src/clients/command/shared/helper.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/table.hpp"
#include "src/clients/command/verbs/verbs.hpp"

namespace hansa::client {
namespace {

using Json = nlohmann::ordered_json;

Result<std::string> read_file(const std::string& path) {
  auto bytes = read_file_start(path, policy_file_bytes_max);
  if (!bytes) return usage_error(tr("the policy '{}' can't be read: {}", path, std::strerror(errno)));
  if (bytes->size() > policy_file_bytes_max) return usage_error({ReasonCode::policy_too_large, {{"path", path}}});
  return text_of_file(std::move(*bytes));
}

// "2026-11-23T22:00", in UTC.
Result<std::int64_t> parse_moment(const std::string& text) {
  std::tm parts{};
  const char* end = ::strptime(text.c_str(), "%Y-%m-%dT%H:%M", &parts);
  if (end == nullptr || (*end != '\0' && std::string_view(end) != "Z")) {
    return usage_error(tr("--at '{}' is not a date and time: write it in UTC, as in 2026-11-23T22:00", text));
  }
  return static_cast<std::int64_t>(::timegm(&parts)) * 1000;
}

Status add_job(const Args& args, Json& question) {
  SubmitForm form;
  for (const auto& [name, value] : args.given) {
    if (name == "policy" || name == "from" || name == "from-region") continue;
    if (auto applied = apply_submit_option(name, value, form); !applied) return applied;
  }
  const auto shape = shape_of(form);
  if (!shape) return shape.error();
  question["job"] = {{"name", form.name.empty() ? "test" : form.name}, {"resources", resources_json(form, *shape)}};
  if (const auto user = args.last("user")) question["job"]["user"] = *user;
  return success();
}

Result<Json> question_of(const Args& args) {
  Json question = Json::object();
  if (const auto from = args.last("from")) question["from"] = *from;
  if (const auto region = args.last("from-region")) question["region"] = *region;
  if (const auto at = args.last("at")) {
    const auto moment = parse_moment(*at);
    if (!moment) return moment.error();
    question["at_ms"] = *moment;
  }
  if (const auto path = args.last("policy")) {
    auto text = read_file(*path);
    if (!text) return text.error();
    question["policy"] = std::move(*text);
  }
  if (auto added = add_job(args, question); !added) return added.error();
  return question;
}

std::string amount(double number) {
  char text[48];
  std::snprintf(text, sizeof text, "%.2f", number);
  return text;
}

Table table_of(const nlohmann::json& answer, bool is_guest) {
  Table table{.header = {is_guest ? N_("POOL") : N_("SITE"), N_("DECISION"), N_("RULE"), N_("HOW")}, .rows = {}};
  if (is_guest) table.header.insert(table.header.begin() + 2, "PRICE/H");
  for (auto line : list_of(answer, "lines")) {
    line["reason"] = text_of(line, "text");  // its code is in reason_code
    translate_reasons(line);
    const bool accepted = flag_of(line, "accepted");
    std::vector<Cell> row{
        text_of(line, "place"),
        Cell(accepted ? (is_guest ? tr("accept") : tr("allow")) : (is_guest ? tr("decline") : tr("keep")),
             accepted ? Colour::good : Colour::bad),
        text_of(line, "rule").empty() ? "-" : text_of(line, "rule"), text_of(line, "reason")};
    if (is_guest) {
      row.insert(row.begin() + 2, Cell::number(accepted ? amount(number_of(line, "price_per_hour")) : "-"));
    }
    table.rows.push_back(std::move(row));
  }
  return table;
}

Outcome test_policy(Context& context, const Args& args) {
  const auto question = question_of(args);
  if (!question) return question.error();
  const auto reply = context.daemon.ask({.method = "POST", .target = "/v1/policy/test", .json = &*question});
  if (!reply) return reply.error();
  if (args.has("json")) return print(reply->body + "\n"), 0;
  const auto answer = parse_answer(reply->body);
  if (!answer) return answer.error();
  const bool is_guest = args.has("from");
  print(table_of(*answer, is_guest).text(context.coloured));
  const auto account = text_of(*answer, "account");
  if (!account.empty()) print(tr("the job would run as the local account {}\n", account));
  return 0;
}

Outcome show_policy(Context& context, const Args& args) {
  const auto reply = context.daemon.ask({.target = "/v1/policy"});
  if (!reply) return reply.error();
  if (args.has("json")) return print(reply->body + "\n"), 0;
  const auto answer = parse_answer(reply->body);
  if (!answer) return answer.error();
  print(tr("# in force, read from {}\n", text_of(*answer, "path")) + text_of(*answer, "text"));
  return 0;
}

}  // namespace

Outcome run_policy(Context& context, const Args& args) {
  const auto what = args.words.empty() ? std::string() : args.words.front();
  if (what == "check" && args.words.size() == 2)
    return run_reporting_helper(args, {"--check-policy", args.words.back()});
  if (what == "test" && args.words.size() == 1) return test_policy(context, args);
  if (what == "show" && args.words.size() == 1) return show_policy(context, args);
  return usage_error(tr("write policy check FILE, policy test or policy show"));
}

}  // namespace hansa::client
