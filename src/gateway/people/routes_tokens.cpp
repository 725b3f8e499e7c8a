// POST and GET /v1/tokens, DELETE /v1/tokens/ID: all for operators, and their own for a platform's people.
#include <nlohmann/json.hpp>

#include "hansa/types/platform_user.hpp"
#include "messages/access.hpp"
#include "messages/gateway.hpp"
#include "messages/platform.hpp"
#include "messages/requests.hpp"
#include "src/api/json/json_common.hpp"
#include "src/api/json/json_fields.hpp"
#include "src/gateway/people/routes_sign_in.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/gateway/routing/routes_common.hpp"
#include "src/platform/sign_in/credentials.hpp"

namespace hansa::gateway {
namespace {

constexpr Duration valid_for_most = std::chrono::hours(24 * 366);

struct TokenForm {
  std::string user;
  std::string role = "user";
  Duration valid_for = platform::token_life_usual;
  std::string account;
};

const FormField<TokenForm> token_fields[] = {
    {"user", [](const json& v, TokenForm& f) { return read_word(v, f.user, 64); }},
    {"account", [](const json& v, TokenForm& f) { return read_word(v, f.account, 64); }},
    {"role", [](const json& v, TokenForm& f) { return read_word(v, f.role); }},
    {"expires_s", [](const json& v, TokenForm& f) { return read_token_life(v, f.valid_for); }},
};

json token_json(const Token& token) {
  return {{"id", token.id},
          {"user", token.user},
          {"account", token.account},
          {"role", to_word(token.role)},
          {"created", time_json(token.created)},
          {"expires", time_json(token.expires)}};
}

Result<json> create(const RouteContext& context, const HttpRequest& request) {
  const auto value = json::parse(request.body, nullptr, false);
  TokenForm form;
  auto complaint = value.is_discarded() ? Complaint(ReasonCode::not_json) : read_form(value, form, token_fields);
  if (!complaint.empty()) return wrong_body(std::move(complaint));
  if (form.user.empty()) return usage_error(in_field("user", ReasonCode::must_be_given));
  // "org:ID" owns an organisation's data sets.
  if (is_platform_user(form.user) || (context.platform.directory != nullptr && form.user.starts_with("org:")))
    return usage_error(in_field("user", ReasonCode::people_make_own_tokens));
  const auto role = parse_role(form.role);
  if (!role) return usage_error(in_field("role", {ReasonCode::must_be_one_of, {{"words", "reader, user, operator"}}}));
  if (!form.account.empty() && request.caller.account != "root") return refusal(ReasonCode::account_by_root_only);
  if (form.account == "root") return usage_error(in_field("account", ReasonCode::must_not_be_root));
  const auto created = context.tokens->create(form.user, *role, form.valid_for, form.account);
  if (!created) return created.error();
  auto token = token_json(created->token);
  token["token"] = created->text;
  return token;
}

Status revoke_as(const RouteContext& context, const Caller& caller, const std::string& id) {
  auto* credentials = context.platform.credentials;
  if (!caller.is_operator) return credentials->revoke(person_id_of(caller.user), id);
  const auto revoked = context.tokens->revoke(id);
  const bool is_unknown = !revoked && revoked.error().kind == ErrorKind::not_found;
  return is_unknown && credentials != nullptr ? credentials->revoke("", id) : revoked;
}

HttpResponse no_tokens_here() {
  return problem(503, "unreachable", ReasonCode::tokens_unavailable);
}

void note(const RouteContext& context, const HttpRequest& request, const char* act, const std::string& id,
          const std::string& text) {
  const auto actor = (request.caller.is_operator ? "operator " : "") + request.caller.user;
  context.audit({.act = act, .actor = actor, .subject = "token " + id, .text = text});
}

}  // namespace

Complaint read_token_life(const json& value, Duration& into) {
  if (auto complaint = read_seconds(value, into); !complaint.empty()) return complaint;
  return into > Duration{0} && into <= valid_for_most ? Complaint() : Reason(ReasonCode::must_be_within_year);
}

void create_token(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  if (context.tokens == nullptr) return respond(no_tokens_here());
  const auto token = request.caller.is_operator ? create(context, request) : create_own_token(context, request);
  if (!token) return respond(problem(token.error()));
  const auto account = token->value("account", "");
  note(context, request, "token-create", token->value("id", ""),
       token->value("role", "") + " " + token->value("user", "") +
           (account.empty() ? "" : " with the account " + account));
  respond({.status = 201, .body = to_text(*token)});
}

void list_tokens(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  if (context.tokens == nullptr) return respond(no_tokens_here());
  json lists{{"tokens", json::array()}};
  if (request.caller.is_operator) {
    for (const auto& token : context.tokens->list()) lists["tokens"].push_back(token_json(token));
  }
  const auto added = add_credentials(context, request.caller, lists);
  respond(added ? HttpResponse{.body = to_text(lists)} : problem(added.error()));
}

void revoke_token(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  if (context.tokens == nullptr) return respond(no_tokens_here());
  const auto done = revoke_as(context, request.caller, arguments.front());
  if (!done) return respond(problem(done.error()));
  note(context, request, "token-revoke", arguments.front(), "");
  respond({.body = R"({"acknowledged":true})"});
}

}  // namespace hansa::gateway
