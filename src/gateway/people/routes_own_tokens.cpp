// /v1/tokens for the people of a platform: their own tokens and sign-ins.
#include "hansa/types/platform_user.hpp"
#include "messages/access.hpp"
#include "messages/requests.hpp"
#include "src/api/json/json_common.hpp"
#include "src/gateway/http/request_form.hpp"
#include "src/gateway/people/routes_sign_in.hpp"
#include "src/gateway/routing/routes_common.hpp"
#include "src/platform/orgs/directory.hpp"
#include "src/platform/sign_in/credentials.hpp"

namespace hansa::gateway {
namespace {

struct OwnTokenForm {
  std::string name;
  std::string role = "user";
  std::optional<Duration> life;
};

Complaint set_by_operators(const json&, OwnTokenForm&) {
  return {ReasonCode::operators_only, {{"act", "make tokens for others"}}};
}

const FormField<OwnTokenForm> own_token_fields[] = {
    {"name", [](const json& v, OwnTokenForm& f) { return read_word(v, f.name, 200); }},
    {"role", [](const json& v, OwnTokenForm& f) { return read_word(v, f.role); }},
    {"expires_s", [](const json& v, OwnTokenForm& f) { return read_token_life(v, f.life.emplace()); }},
    {"user", set_by_operators},
    {"account", set_by_operators},
};

json credential_json(const platform::Credential& credential, const std::string& user) {
  return {{"id", credential.id},
          {"user", user},
          {"name", credential.name},
          {"role", to_word(credential.reads_only ? TokenRole::reader : TokenRole::user)},
          {"created", time_json(credential.created)},
          {"expires", time_json(credential.expires)}};
}

}  // namespace

Result<json> create_own_token(const RouteContext& context, const HttpRequest& request) {
  const auto form = form_in(request, own_token_fields);
  if (!form) return form.error();
  const bool reads_only = form->role == "reader";
  if (!reads_only && form->role != "user")
    return usage_error(in_field("role", {ReasonCode::must_be_one_of, {{"words", "reader, user"}}}));
  const auto made = context.platform.credentials->make_token(request.caller.token, form->name, reads_only, form->life);
  if (!made) return made.error();
  auto token = credential_json(*made, request.caller.user);
  token["token"] = made->secret;
  return token;
}

Status add_credentials(const RouteContext& context, const Caller& caller, json& lists) {
  if (context.platform.credentials == nullptr) return success();
  const auto all = context.platform.credentials->list(person_id_of(caller.user));
  if (!all) return all.error();
  for (const auto& each : *all) {
    auto item = credential_json(each, caller.is_operator ? user_of_person(context, each.person) : caller.user);
    item["current"] = each.id == caller.token;
    lists[each.is_token ? "tokens" : "sign_ins"].push_back(std::move(item));
  }
  return success();
}

void list_sign_ins(const RouteContext& context, HttpRequest, const PathArguments& arguments, Respond respond) {
  const auto all = context.platform.credentials->list_of_organisation(arguments.front());
  if (!all) return respond(problem(all.error()));
  json lists{{"tokens", json::array()}, {"sign_ins", json::array()}};
  for (const auto& each : *all) {
    auto item = credential_json(each, platform_user(arguments.front(), each.person));
    if (const auto who = context.platform.directory->person(each.person)) item["member"] = who->name;
    lists[each.is_token ? "tokens" : "sign_ins"].push_back(std::move(item));
  }
  respond({.body = to_text(lists)});
}

}  // namespace hansa::gateway
