#include "src/gateway/people/routes_organisations.hpp"

#include "hansa/types/platform_user.hpp"
#include "messages/requests.hpp"
#include "src/api/json/json_common.hpp"
#include "src/gateway/http/request_form.hpp"
#include "src/gateway/routing/routes_common.hpp"
#include "src/platform/orgs/directory.hpp"

namespace hansa::gateway {
namespace {

using platform::Registration;

constexpr std::size_t purpose_bytes_max = 1'500;

// Trims the spaces around the text, including no-break spaces and the wide spaces of a Chinese keyboard.
Complaint read_typed_line(const json& value, std::string& into, std::size_t bytes_max = platform::name_bytes_max) {
  if (auto complaint = read_word(value, into, bytes_max); !complaint.empty()) return complaint;
  for (auto before = std::string::npos; std::exchange(before, into.size()) != into.size();) {
    for (const std::string_view space : {" ", "\u00a0", "\u3000"}) {
      if (into.starts_with(space)) into.erase(0, space.size());
      if (into.ends_with(space)) into.erase(into.size() - space.size());
    }
  }
  return {};
}

const FormField<Registration> registration_fields[] = {
    {"name", [](const json& v, Registration& f) { return read_typed_line(v, f.name); }},
    {"contact", [](const json& v, Registration& f) { return read_typed_line(v, f.contact); }},
    {"registry_number", [](const json& v, Registration& f) { return read_typed_line(v, f.registry_number); }},
    {"purpose", [](const json& v, Registration& f) { return read_typed_line(v, f.purpose, purpose_bytes_max); }},
};

const FormField<std::string> decision_fields[] = {
    {"reason", [](const json& v, std::string& reason) { return read_typed_line(v, reason, purpose_bytes_max); }},
};

const FormField<std::string> registry_number_fields[] = {
    {"registry_number", [](const json& v, std::string& number) { return read_typed_line(v, number); }},
};

nlohmann::ordered_json organisation_json(const platform::Organisation& organisation) {
  return {{"id", organisation.id},           {"name", organisation.name},
          {"contact", organisation.contact}, {"registry_number", organisation.registry_number},
          {"purpose", organisation.purpose}, {"state", to_word(organisation.state)},
          {"reason", organisation.reason},   {"registered", time_json(organisation.registered)},
          {"members", organisation.members}};
}

HttpResponse organisation_response(const Result<platform::Organisation>& found, unsigned status = 200) {
  return found ? HttpResponse{.status = status, .body = to_text(organisation_json(*found))} : problem(found.error());
}

Result<std::vector<platform::Organisation>> organisations_for(const platform::Directory& directory,
                                                              const Caller& caller) {
  if (caller.is_operator) return directory.organisations();
  const auto who = directory.person(person_id_of(caller.user));
  if (!who) return who.error();
  std::vector<platform::Organisation> seen;
  if (const auto own = directory.organisation(who->organisation)) seen.push_back(*own);
  return seen;
}

platform::OrgState state_after(std::string_view decision) {
  if (decision == "approve") return platform::OrgState::approved;
  return decision == "reject" ? platform::OrgState::rejected : platform::OrgState::suspended;
}

}  // namespace

Complaint read_registration(const json& value, Registration& into) {
  return read_form(value, into, registration_fields);
}

void audit_organisation(const RouteContext& context, const Caller& caller, const std::string& act,
                        const std::string& organisation, const std::string& text) {
  context.audit({.act = "org-" + act,
                 .actor = (caller.is_operator ? "operator " : "") + caller.user,
                 .subject = organisation.empty() ? "a newcomer" : "organisation " + organisation,
                 .text = text});
}

nlohmann::ordered_json with_membership(nlohmann::ordered_json me, const RouteContext& context, const Caller& caller) {
  const auto* directory = context.platform.directory;
  if (directory == nullptr) return me;
  me["platform"] = true;
  const auto who = directory->person(person_id_of(caller.user));
  if (!who || caller.job.number != 0) return me;  // a job gets no names, since its host could read them
  me["person"] = {{"id", who->id}, {"name", who->name}};
  me["organisation"] = nullptr;
  if (const auto own = directory->organisation(who->organisation)) {
    me["organisation"] = organisation_json(*own);
    me["organisation"]["role"] = role_word(who->is_administrator);
  }
  return me;
}

void list_organisations(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  const auto seen = organisations_for(*context.platform.directory, request.caller);
  if (!seen) return respond(problem(seen.error()));
  auto list = nlohmann::ordered_json::array();
  for (const auto& each : *seen) list.push_back(organisation_json(each));
  respond({.body = to_text({{"organisations", std::move(list)}})});
}

void register_organisation(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  const auto form = form_in(request, registration_fields);
  if (!form) return respond(problem(form.error()));
  if (form->name.empty()) return respond(bad_parameter("name", ReasonCode::must_be_given));
  if (form->contact.empty()) return respond(bad_parameter("contact", ReasonCode::must_be_given));
  const auto made = context.platform.directory->register_organisation(person_id_of(request.caller.user), *form);
  if (made) audit_organisation(context, request.caller, "register", made->id, made->name);
  respond(organisation_response(made, 201));
}

void get_organisation(const RouteContext& context, HttpRequest, const PathArguments& arguments, Respond respond) {
  respond(organisation_response(context.platform.directory->organisation(arguments.front())));
}

void correct_organisation(const RouteContext& context, HttpRequest request, const PathArguments& arguments,
                          Respond respond) {
  const auto number = form_in(request, registry_number_fields, std::string(), {"registry_number"});
  if (!number) return respond(problem(number.error()));
  const auto done = context.platform.directory->set_registry_number(arguments.front(), *number);
  if (done) audit_organisation(context, request.caller, "correct", done->id, done->name + ": " + *number);
  respond(organisation_response(done));
}

void decide_on_organisation(const RouteContext& context, HttpRequest request, const PathArguments& arguments,
                            Respond respond) {
  const auto reason = form_in(request, decision_fields);
  if (!reason) return respond(problem(reason.error()));
  const auto act = request.path.substr(request.path.rfind('/') + 1);
  const auto before = context.platform.directory->organisation(arguments.front());
  const auto done = context.platform.directory->decide(arguments.front(), state_after(act), *reason);
  if (done)
    audit_organisation(context, request.caller, act, done->id, done->name + (reason->empty() ? "" : ": " + *reason));
  if (done && before && done->was_approved() && !before->was_approved()) context.platform.approved(done->id);
  respond(organisation_response(done));
}

}  // namespace hansa::gateway
