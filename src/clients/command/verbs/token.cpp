// token create, list, revoke.
#include <nlohmann/json.hpp>

#include "hansa/types/translation.hpp"
#include "src/api/job_options/formats.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/table.hpp"
#include "src/clients/command/verbs/verbs.hpp"

namespace hansa::client {
namespace {

// By the beginning of a token or sign-in of theirs.
bool is_person_of_platform(const Context& context) {
  const auto& token = context.daemon.address().token;
  return token.starts_with("hansap_") || token.starts_with("hansas_");
}

Outcome create_token(Context& context, const Args& args) {
  const bool is_key = args.has("service");
  if (is_key && (args.has("user") || args.has("role") || args.has("account")))
    return usage_error(tr("a key opens only its service, so it has no --user, --role or --account"));
  if (!is_key && !args.has("user") && !is_person_of_platform(context))
    return usage_error(tr("--user NAME is missing: name the user of the token"));
  auto wanted = nlohmann::ordered_json::object();
  for (const char* field : {"user", "name", "role", "account", "service"}) {
    if (const auto value = args.last(field)) wanted[field] = *value;
  }
  if (const auto expires = args.last("expires")) {
    const auto seconds = parse_expiry(*expires);
    if (!seconds) return seconds.error();
    wanted["expires_s"] = *seconds;
  }
  const auto reply =
      context.daemon.ask({.method = "POST", .target = is_key ? "/v1/service-keys" : "/v1/tokens", .json = &wanted});
  if (!reply) return reply.error();
  if (args.has("json")) return print(reply->body + "\n"), 0;
  const auto answer = parse_answer(reply->body);
  if (!answer) return answer.error();
  print(text_of(*answer, is_key ? "key" : "token") + "\n");
  if (is_key) {
    complain(tr("save this key now: it is printed only once. It opens {}, and hansa token revoke {} ends it",
                text_of(*answer, "address"), text_of(*answer, "id")));
    return 0;
  }
  complain(tr("save this token now: it is printed only once. Until {} it is the HANSA_TOKEN of {}, with the role {}",
              text_of(*answer, "expires"), text_of(*answer, "user"), text_of(*answer, "role")));
  return 0;
}

Outcome list_service_keys(Context& context, const Args& args) {
  const auto all = read_json(context.daemon, "/v1/service-keys");
  if (!all) return all.error();
  auto keys = nlohmann::json::array();
  Table table{.header = {N_("ID"), N_("NAME"), N_("CREATED"), N_("EXPIRES"), N_("USER")}, .rows = {}};
  if (args.has("noheader")) table.header.clear();
  for (const auto& key : list_of(*all, "keys")) {
    if (text_of(key, "service") != args.last("service")) continue;
    keys.push_back(key);
    table.rows.push_back({text_of(key, "id"), text_of(key, "name"), text_of(key, "created"), text_of(key, "expires"),
                          text_of(key, "user")});
  }
  print(args.has("json") ? nlohmann::json{{"keys", keys}}.dump() + "\n" : table.text(context.coloured));
  return 0;
}

// An id does not show whether it names a token or a service's key.
Outcome revoke_token(Context& context, const std::string& id) {
  const auto as_token = context.daemon.ask({.method = "DELETE", .target = "/v1/tokens/" + escape(id)});
  if (as_token || context.daemon.ask({.method = "DELETE", .target = "/v1/service-keys/" + escape(id)})) return 0;
  return as_token.error();
}

Outcome list_tokens(Context& context, const Args& args) {
  if (args.has("service")) return list_service_keys(context, args);
  const auto reply = context.daemon.ask({.target = "/v1/tokens"});
  if (!reply) return reply.error();
  if (args.has("json")) return print(reply->body + "\n"), 0;
  const auto answer = parse_answer(reply->body);
  if (!answer) return answer.error();
  const bool are_own = is_person_of_platform(context);
  Table table{.header = {N_("ID"), are_own ? N_("NAME") : N_("USER"), N_("ROLE"), N_("CREATED"), N_("EXPIRES")},
              .rows = {}};
  if (args.has("noheader")) table.header.clear();
  for (const auto& token : list_of(*answer, "tokens")) {
    table.rows.push_back({text_of(token, "id"), text_of(token, are_own ? "name" : "user"), text_of(token, "role"),
                          text_of(token, "created"), text_of(token, "expires")});
  }
  print(table.text(context.coloured));
  return 0;
}

}  // namespace

Result<std::uint64_t> parse_expiry(const std::string& text) {
  constexpr std::uint64_t day_s = 86'400;
  if (!text.ends_with('d')) return parse_time(text);
  const auto days = parse_count(text.substr(0, text.size() - 1));
  if (!days) return usage_error(tr("--expires '{}' is not a time: write it as in 12h or 30d", text));
  return *days * day_s;
}

Outcome run_token(Context& context, const Args& args) {
  const auto what = args.words.empty() ? std::string() : args.words.front();
  if (what == "create" && args.words.size() == 1) return create_token(context, args);
  if (what == "list" && args.words.size() == 1) return list_tokens(context, args);
  if (what != "revoke" || args.words.size() != 2) {
    return usage_error(tr("write token create --user NAME, token list or token revoke ID"));
  }
  return revoke_token(context, args.words.back());
}

}  // namespace hansa::client
