#include "src/gateway/people/routes_sign_in.hpp"

#include <strings.h>

#include "hansa/types/platform_user.hpp"
#include "messages/access.hpp"
#include "messages/platform.hpp"
#include "messages/sign_in.hpp"
#include "src/api/json/json_common.hpp"
#include "src/gateway/http/request_form.hpp"
#include "src/gateway/routing/routes_common.hpp"
#include "src/platform/orgs/directory.hpp"
#include "src/platform/sign_in/credentials.hpp"
#include "src/platform/sign_in/passwords.hpp"
#include "src/platform/sign_in/provider.hpp"

namespace hansa::gateway {
namespace {
namespace signing {

// A sign-in through an identity provider lasts a week, since the provider may close the account meanwhile. A sign-in by
// link lasts longer, because the link can't be used again.
constexpr Duration life_by_provider = std::chrono::hours(24 * 7);
constexpr Duration life_by_link = std::chrono::hours(24 * 90);

using Form = platform::Provider::Fields;
using Field = FormField<Form>;

constexpr Field secret{"secret", [](const json& v, Form& f) { return read_word(v, f["secret"]); }};
constexpr Field name{"name", [](const json& v, Form& f) { return read_word(v, f["name"], platform::name_bytes_max); }};
constexpr Field device{"device", [](const json& v, Form& f) { return read_word(v, f["device"], 200); }};
constexpr Field redirect{"redirect_uri", [](const json& v, Form& f) { return read_word(v, f["redirect_uri"], 1'024); }};
constexpr Field code{"code", [](const json& v, Form& f) { return read_word(v, f["code"], 4'096); }};
constexpr Field verifier{"verifier", [](const json& v, Form& f) { return read_word(v, f["verifier"], 128); }};
constexpr Field device_code{"device_code",
                            [](const json& v, Form& f) { return read_word(v, f["device_code"], 4'096); }};

HttpResponse refused(const RouteContext& context, const char* way, const Error& error) {
  context.audit({.act = "sign-in",
                 .actor = "somebody over TCP",
                 .subject = way,
                 .allowed = false,
                 .text = error.text,
                 .repeats = true});
  return problem(error);
}

HttpResponse signed_in(const RouteContext& context, const std::string& way, const Result<platform::Credential>& made) {
  if (!made) return problem(made.error());
  context.audit({.act = "sign-in", .actor = user_of_person(context, made->person), .subject = way, .repeats = true});
  return {.status = 201, .body = to_text({{"token", made->secret}, {"expires", time_json(made->expires)}})};
}

Result<platform::Link> link_in(const RouteContext& context, const Result<Form>& form) {
  if (context.platform.directory == nullptr) return not_found(ReasonCode::platform_off);
  if (!form) return form.error();
  if (context.platform.in_doubt_before().known()) return unreachable(ReasonCode::revocations_awaited);
  return context.platform.directory->find_link(form->at("secret"));
}

// A sign-in link works even where there is a provider, so that people who joined before the provider can still get in.
bool needs_provider(const RouteContext& context, const platform::Link& link) {
  return context.platform.provider != nullptr && link.kind != platform::LinkKind::sign_in;
}

void audit_use(const RouteContext& context, const platform::Link& link, const std::string& person) {
  context.audit({.act = "link-use",
                 .actor = user_of_person(context, person),
                 .subject = "link " + link.id,
                 .text = std::string(to_word(link.kind))});
}

void report_reset(const RouteContext& context, const platform::Link& link) {
  const auto maker = link.made_by.empty() ? "an operator" : user_of_person(context, link.made_by);
  context.audit({.act = "account-reset",
                 .actor = user_of_person(context, link.person),
                 .subject = "link " + link.id,
                 .text = "made by " + maker + "; the other sign-ins have ended"});
  report_account_change(context, AccountChange::What::link_opened, link.person,
                        context.platform.credentials->address_of(link.person));
}

HttpResponse after_step(const RouteContext& context, const platform::Provider::Answer& answer, const std::string& on) {
  if (!answer) return refused(context, "the provider", answer.error());
  if (!answer->contains("subject")) return {.body = answer->dump()};
  const platform::Identity who{answer->value("issuer", ""), answer->value("subject", ""), answer->value("name", "")};
  auto& credentials = *context.platform.credentials;
  std::string address_before;
  const auto identify = [&]() -> Result<platform::Person> {
    auto person = context.platform.directory->sign_in(who);
    if (!person) return person;
    address_before = credentials.address_of(person->id);
    const auto noted = credentials.note_address(person->id, answer->value("email", ""));
    return noted ? person : noted.error();
  };
  const auto made = credentials.sign_in(identify, on, life_by_provider);
  if (made && !address_before.empty() && address_before != credentials.address_of(made->person))
    report_account_change(context, AccountChange::What::address_changed, made->person, address_before);
  return signed_in(context, "the provider", made);
}

bool has_foreign_redirect(const PlatformAccess& access, const Form& form) {
  const auto given = form.find("redirect_uri");
  if (given == form.end() || !access.is_url_configured) return false;
  const auto page = given->second.substr(0, given->second.find_last_not_of('/') + 1);
  return ::strcasecmp(page.c_str(), access.url.c_str()) != 0;  // browsers write the host in lower case
}

// The callback may use `context` later, because `respond` keeps it alive.
void take_step(const RouteContext& context, const char* step, Result<Form> form, const Respond& respond) {
  if (context.platform.provider == nullptr) return respond(problem(not_found(ReasonCode::no_provider)));
  if (!form) return respond(problem(form.error()));
  if (has_foreign_redirect(context.platform, *form))
    return respond(refused(context, "the provider",
                           refusal({ReasonCode::redirect_foreign, {{"url", context.platform.url + "/"}}})));
  const auto done = [&context, respond, on = (*form)["device"]](const platform::Provider::Answer& answer) {
    respond(after_step(context, answer, on));
  };
  context.platform.provider->ask(step, *form, done);
}

}  // namespace signing
}  // namespace

std::string user_of_person(const RouteContext& context, const std::string& person) {
  auto caller = platform::caller_of_person(person);
  return context.platform.directory->complete(caller) ? caller.user : person;
}

void report_account_change(const RouteContext& context, AccountChange::What what, const std::string& person,
                           const std::string& address_before) {
  const auto user = user_of_person(context, person);
  const auto address = context.platform.credentials->address_of(person);
  if (address != address_before) {
    context.audit({.act = "address-set",
                   .actor = user,
                   .subject = address,
                   .text = address_before.empty() ? "" : "instead of " + address_before});
    if (!address_before.empty()) what = AccountChange::What::address_changed;
  }
  // Mail only members of an organisation. Anybody can sign up, and could otherwise make the site mail any address.
  const auto who = context.platform.directory->person(person);
  if (who && !organisation_id_of(user).empty())
    context.platform.account_changed({what, who->organisation, who->name, {address_before, address}});
}

Result<Caller> authenticate_person(const RouteContext& context, std::string_view secret) {
  const auto found = context.platform.credentials->find(secret);
  if (!found || found->is_token) {
    context.audit({.act = "token",
                   .actor = found ? user_of_person(context, found->person) : "somebody over TCP",
                   .subject = found ? "token " + found->id : "a token",
                   .allowed = found.ok(),
                   .text = found ? "" : found.error().text,
                   .repeats = true});
  }
  if (!found) return found.error();
  auto caller = platform::caller_of_person(found->person);
  caller.token = found->id;
  caller.reads_only = found->reads_only;
  return caller;
}

HttpResponse sign_in_response(const RouteContext& context, const char* way, const Result<platform::Credential>& made) {
  return made ? signing::signed_in(context, way, made) : signing::refused(context, way, made.error());
}

Status check_not_in_doubt(const RouteContext& context, const Caller& caller) {
  if (caller.token.empty() || caller.token == site_token_id || caller.job.number != 0) return success();
  const auto restored = context.platform.in_doubt_before();
  if (!restored.known()) return success();
  for (const auto& token : context.tokens->list()) {
    if (token.id == caller.token && token.created >= restored) return success();
  }
  return unreachable(ReasonCode::revocations_awaited);
}

HttpResponse begin_further_sign_in(const RouteContext& context, const HttpRequest& request) {
  auto form = form_in(request, {signing::device}, signing::Form());
  if (!form) return problem(form.error());
  const auto& maker = request.caller.token;
  return signing::signed_in(context, "a token or code",
                            context.platform.credentials->sign_in_with(maker, (*form)["device"]));
}

void get_ways_to_sign_in(const RouteContext& context, HttpRequest, const PathArguments&, Respond respond) {
  json ways{{"platform", context.platform.directory != nullptr}, {"provider", nullptr}};
  if (context.platform.provider != nullptr) ways["provider"] = context.platform.provider->title();
  const auto* passwords = context.platform.passwords;
  if (passwords != nullptr && (context.platform.provider == nullptr || passwords->has_any())) ways["passwords"] = true;
  if (context.platform.takes_applications) ways["applications"] = true;
  respond({.body = ways.dump()});
}

void preview_link(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  const auto link = signing::link_in(context, form_in(request, {signing::secret}, signing::Form(), {"secret"}));
  if (!link) return respond(problem(link.error()));
  const auto organisation = context.platform.directory->organisation(link->organisation);
  respond({.body = to_text({{"kind", to_word(link->kind)},
                            {"name", link->name},
                            {"organisation", organisation ? organisation->name : ""},
                            {"needs_provider", signing::needs_provider(context, *link)}})});
}

void sign_in_by_link(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  auto form = form_in(request, {signing::secret, signing::name, signing::device}, signing::Form(), {"secret"});
  const auto link = signing::link_in(context, form);
  if (!link) return respond(form ? signing::refused(context, "a link", link.error()) : problem(link.error()));
  if (signing::needs_provider(context, *link)) return respond(problem(refusal(ReasonCode::provider_first)));
  const auto redeem = [&] { return context.platform.directory->redeem((*form)["secret"], "", (*form)["name"]); };
  const auto made = context.platform.credentials->sign_in(redeem, (*form)["device"], signing::life_by_link, *link);
  if (made) signing::audit_use(context, *link, made->person);
  if (made && made->resets) signing::report_reset(context, *link);
  respond(signing::signed_in(context, "a link", made));
}

void join_by_link(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  auto form = form_in(request, {signing::secret}, signing::Form(), {"secret"});
  const auto link = signing::link_in(context, form);
  if (!link) return respond(problem(link.error()));
  if (link->kind == platform::LinkKind::sign_in) return respond(problem(usage_error(ReasonCode::link_is_for_sign_in)));
  const auto who = context.platform.directory->redeem((*form)["secret"], person_id_of(request.caller.user));
  if (who) signing::audit_use(context, *link, who->id);
  respond(who ? HttpResponse{.status = 204} : problem(who.error()));
}

void begin_code_flow(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  const auto form = form_in(request, {signing::redirect}, signing::Form(), {"redirect_uri"});
  signing::take_step(context, "begin-code", form, respond);
}

void finish_code_flow(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  const auto form = form_in(request, {signing::redirect, signing::code, signing::verifier, signing::device},
                            signing::Form(), {"redirect_uri", "code", "verifier"});
  signing::take_step(context, "finish-code", form, respond);
}

void begin_device_flow(const RouteContext& context, HttpRequest, const PathArguments&, Respond respond) {
  signing::take_step(context, "begin-device", signing::Form(), respond);
}

void finish_device_flow(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  const auto form = form_in(request, {signing::device_code, signing::device}, signing::Form(), {"device_code"});
  signing::take_step(context, "finish-device", form, respond);
}

}  // namespace hansa::gateway
