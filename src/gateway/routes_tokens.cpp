// POST and GET /v1/tokens, DELETE /v1/tokens/ID: operators only.
#include <nlohmann/json.hpp>

#include "hansa/types/platform_user.hpp"
#include "src/api/json_common.hpp"
#include "src/api/json_fields.hpp"
#include "src/gateway/routes.hpp"
#include "src/gateway/routes_common.hpp"

namespace hansa::gateway {
namespace {

constexpr Duration valid_for_usually = std::chrono::hours(24 * 30);
constexpr Duration valid_for_most = std::chrono::hours(24 * 366);

struct TokenForm {
  std::string user;
  std::string role = "user";
  Duration valid_for = valid_for_usually;
  std::string account;
};

const FormField<TokenForm> token_fields[] = {
    {"user", [](const json& v, TokenForm& f) { return read_word(v, f.user, 64); }},
    {"account", [](const json& v, TokenForm& f) { return read_word(v, f.account, 64); }},
    {"role", [](const json& v, TokenForm& f) { return read_word(v, f.role); }},
    {"expires_s", [](const json& v, TokenForm& f) { return read_seconds(v, f.valid_for); }},
};

json token_json(const Token& token) {
  return {{"id", token.id},
          {"user", token.user},
          {"account", token.account},
          {"role", to_word(token.role)},
          {"created", time_json(token.created)},
          {"expires", time_json(token.expires)}};
}

Result<TokenBook::Created> create(const RouteContext& context, const HttpRequest& request) {
  const auto value = json::parse(request.body, nullptr, false);
  TokenForm form;
  auto complaint = value.is_discarded() ? Complaint(ReasonCode::not_json) : read_form(value, form, token_fields);
  if (!complaint.empty()) return wrong_body(std::move(complaint));
  if (form.user.empty()) return usage_error(in_field("user", ReasonCode::must_be_given));
  if (is_platform_user(form.user))
    return usage_error(in_field("user", said("people of organisations make their own tokens")));
  const auto role = parse_role(form.role);
  if (!role) return usage_error(in_field("role", {ReasonCode::must_be_one_of, {{"words", "reader, user, operator"}}}));
  if (form.valid_for <= Duration{0} || form.valid_for > valid_for_most) {
    return usage_error(in_field("expires_s", said("must be above 0 and within a year")));
  }
  if (!form.account.empty() && request.caller.account != "root")
    return refusal("only root, at the site's socket, assigns a local account to a token");
  if (form.account == "root") return usage_error(in_field("account", said("must not be root")));
  return context.tokens->create(form.user, *role, form.valid_for, form.account);
}

HttpResponse no_tokens_here() {
  return problem(503, "unreachable", said("tokens are not available in this daemon"));
}

void note(const RouteContext& context, const HttpRequest& request, const char* act, const std::string& id,
          const std::string& text) {
  context.audit({.act = act, .actor = "operator " + request.caller.user, .subject = "token " + id, .text = text});
}

}  // namespace

void create_token(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  if (context.tokens == nullptr) return respond(no_tokens_here());
  const auto created = create(context, request);
  if (!created) return respond(problem(created.error()));
  const auto& token = created->token;
  note(context, request, "token-create", token.id,
       std::string(to_word(token.role)) + " " + token.user +
           (token.account.empty() ? "" : " with the account " + token.account));
  auto body = token_json(token);
  body["token"] = created->text;
  respond({.status = 201, .body = to_text(body)});
}

void list_tokens(const RouteContext& context, HttpRequest, const PathArguments&, Respond respond) {
  if (context.tokens == nullptr) return respond(no_tokens_here());
  auto list = json::array();
  for (const auto& token : context.tokens->list()) list.push_back(token_json(token));
  respond({.body = to_text({{"tokens", list}})});
}

void revoke_token(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  if (context.tokens == nullptr) return respond(no_tokens_here());
  const auto done = context.tokens->revoke(arguments.front());
  if (!done) return respond(problem(done.error()));
  note(context, request, "token-revoke", arguments.front(), "");
  respond({.body = R"({"acknowledged":true})"});
}

}  // namespace hansa::gateway
