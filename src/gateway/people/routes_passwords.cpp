// Signing in with a password, setting one, and applying with one. `respond` keeps the context alive.
#include "hansa/types/platform_user.hpp"
#include "messages/sign_in.hpp"
#include "src/api/json/json_common.hpp"
#include "src/base/keys/sodium.hpp"
#include "src/gateway/http/request_form.hpp"
#include "src/gateway/people/routes_organisations.hpp"
#include "src/gateway/people/routes_sign_in.hpp"
#include "src/gateway/routing/routes_common.hpp"
#include "src/platform/orgs/directory.hpp"
#include "src/platform/sign_in/mail_addresses.hpp"
#include "src/platform/sign_in/passwords.hpp"

namespace hansa::gateway {
namespace {
namespace by_password {

struct Form : platform::PasswordForm {
  std::string name;
  platform::Registration organisation;
};
using Field = FormField<Form>;

constexpr Field email{"email", [](const json& v, Form& f) { return read_word(v, f.email); }};
constexpr Field password{"password", [](const json& v, Form& f) { return read_word(v, f.password); }};
constexpr Field current{"current", [](const json& v, Form& f) { return read_word(v, f.current); }};
constexpr Field device{"device", [](const json& v, Form& f) { return read_word(v, f.device, 200); }};
constexpr Field name{"name", [](const json& v, Form& f) { return read_word(v, f.name, platform::name_bytes_max); }};
constexpr Field organisation{"organisation",
                             [](const json& v, Form& f) { return read_registration(v, f.organisation); }};

constexpr Field to_sign_in[] = {email, password, device};
constexpr Field to_apply[] = {email, password, device, name, organisation};
constexpr Field to_set[] = {email, password, current};

template <std::size_t Size>
Result<Form> read(const RouteContext& context, const HttpRequest& request, const Field (&fields)[Size]) {
  if (context.platform.passwords == nullptr) return not_found(ReasonCode::passwords_off);
  if (context.platform.in_doubt_before().known()) return unreachable(ReasonCode::revocations_awaited);
  auto form = form_in(request, fields, Form(), {"email", "password"});
  if (!form) return form;
  form->email = platform::mail_address(form->email);
  if (form->email.empty()) return usage_error(ReasonCode::email_invalid);
  form->source = request.address.empty() ? request.caller.user : request.address;
  return form;
}

Result<platform::Person> enrol(platform::Directory& directory, Form form) {
  if (form.organisation.contact.empty()) form.organisation.contact = form.email;
  auto person = directory.sign_in({"", random_token(), form.name.empty() ? form.email : form.name});
  if (!person) return person;
  const auto made = directory.register_organisation(person->id, form.organisation);
  return made ? person : made.error();
}

}  // namespace by_password
}  // namespace

void sign_in_by_password(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  const auto form = by_password::read(context, request, by_password::to_sign_in);
  if (!form) return respond(problem(form.error()));
  context.platform.passwords->sign_in(*form, [&context, respond](const Result<platform::Credential>& made) {
    respond(sign_in_response(context, "a password", made));
  });
}

void apply_to_join(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  if (!context.platform.takes_applications) return respond(problem(not_found(ReasonCode::applications_off)));
  const auto form = by_password::read(context, request, by_password::to_apply);
  if (!form) return respond(problem(form.error()));
  const auto& name = form->organisation.name;
  if (name.empty()) return respond(bad_parameter("organisation.name", ReasonCode::must_be_given));
  const auto enrol = [directory = context.platform.directory, form] { return by_password::enrol(*directory, *form); };
  context.platform.passwords->apply(*form, enrol, [&context, respond, name](const Result<platform::Credential>& made) {
    if (const auto person = made ? context.platform.directory->person(made->person) : made.error())
      audit_organisation(context, platform::caller_of_person(person->id), "register", person->organisation, name);
    respond(sign_in_response(context, "an application", made));
  });
}

void get_own_password(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  if (context.platform.passwords == nullptr) return respond(problem(not_found(ReasonCode::passwords_off)));
  const auto state = context.platform.passwords->state(request.caller.token);
  if (!state) return respond(problem(state.error()));
  respond({.body = to_text({{"email", state->email},
                            {"is_set", !state->hash.empty()},
                            {"may_set", state->may_set.ok()},
                            {"needs_current", state->needs_current},
                            {"by_colleague", !state->credential.sponsor.empty()}})});
}

void set_own_password(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  const auto form = by_password::read(context, request, by_password::to_set);
  if (!form) return respond(problem(form.error()));
  const auto& caller = request.caller;
  const auto before = context.platform.credentials->address_of(person_id_of(caller.user));
  context.platform.passwords->set(caller.token, *form, [&context, respond, caller, before](const Status& done) {
    context.audit({.act = "password-set",
                   .actor = caller.user,
                   .subject = "sign-in " + caller.token,
                   .allowed = done.ok(),
                   .text = done ? "" : done.error().text,
                   .repeats = !done.ok()});
    if (done) report_account_change(context, AccountChange::What::password_set, person_id_of(caller.user), before);
    respond(done ? HttpResponse{.status = 204} : problem(done.error()));
  });
}

}  // namespace hansa::gateway
