// The members of an organisation, and invitation links. A path without an organisation invites to the platform itself.
#include "hansa/types/platform_user.hpp"
#include "messages/platform.hpp"
#include "messages/requests.hpp"
#include "src/api/json/json_common.hpp"
#include "src/gateway/http/request_form.hpp"
#include "src/gateway/people/routes_organisations.hpp"
#include "src/gateway/routing/routes_common.hpp"
#include "src/platform/orgs/directory.hpp"
#include "src/platform/sign_in/credentials.hpp"

namespace hansa::gateway {
namespace {

constexpr std::uint32_t link_seconds_max = 90 * 86'400;

struct MemberForm {
  std::string name;
  std::optional<bool> is_administrator;
  std::uint32_t expires_s = 7 * 86'400;
};

Complaint read_member_role(const json& value, MemberForm& form) {
  form.is_administrator = value == "administrator";
  if (*form.is_administrator || value == "member") return {};
  return {ReasonCode::must_be_one_of, {{"words", "member, administrator"}}};
}

Complaint read_link_life(const json& value, MemberForm& form) {
  const bool fits = read_count(value, form.expires_s, link_seconds_max).empty() && form.expires_s > 0;
  return fits ? Complaint() : Reason(ReasonCode::must_be_link_lifetime);
}

Complaint read_invited_name(const json& value, MemberForm& form) {
  return read_word(value, form.name, platform::name_bytes_max);
}

const FormField<MemberForm> member_role_fields[] = {{"role", read_member_role}};
const FormField<MemberForm> sign_in_link_fields[] = {{"expires_s", read_link_life}};
const FormField<MemberForm> newcomer_link_fields[] = {{"name", read_invited_name}, {"expires_s", read_link_life}};
const FormField<MemberForm> member_link_fields[] = {
    {"name", read_invited_name}, {"expires_s", read_link_life}, {"role", read_member_role}};

nlohmann::ordered_json org_member_json(const platform::Person& who) {
  return {{"id", who.id},         {"user", platform_user(who.organisation, who.id)},
          {"name", who.name},     {"role", role_word(who.is_administrator)},
          {"issuer", who.issuer}, {"since", time_json(who.since)}};
}

nlohmann::ordered_json open_link_json(const platform::Link& link) {
  return {{"id", link.id}, {"kind", to_word(link.kind)}, {"name", link.name}, {"expires", time_json(link.expires)}};
}

template <class Record, class Render>
HttpResponse records_response(const char* name, const Result<std::vector<Record>>& records, Render render) {
  if (!records) return problem(records.error());
  auto list = nlohmann::ordered_json::array();
  for (const auto& each : *records) list.push_back(render(each));
  return {.body = to_text({{name, std::move(list)}})};
}

Result<platform::Person> member_in_path(const RouteContext& context, const PathArguments& arguments) {
  auto who = context.platform.directory->person(arguments.back());
  if (who && who->organisation != arguments.front()) return not_found(ReasonCode::member_not_found);
  return who;
}

HttpResponse new_link(const RouteContext& context, const Caller& caller, platform::Link wanted,
                      const MemberForm& form) {
  wanted.made_by = person_id_of(caller.user);
  const auto link = context.platform.directory->make_link(std::move(wanted), std::chrono::seconds(form.expires_s));
  if (!link) return problem(link.error());
  const auto whom = link->person.empty() ? "a new " + std::string(to_word(link->kind)) : "person " + link->person;
  audit_organisation(context, caller, "invite", link->organisation, "link " + link->id + " for " + whom);
  auto body = open_link_json(*link);
  body["secret"] = link->secret;
  body["url"] = context.platform.url + "/#/join/" + link->secret;
  return {.status = 201, .body = to_text(body)};
}

}  // namespace

void list_members(const RouteContext& context, HttpRequest, const PathArguments& arguments, Respond respond) {
  const auto members = context.platform.directory->members(arguments.front());
  const auto former = context.platform.directory->former_members(arguments.front());
  if (!members || !former) return respond(problem(members ? former.error() : members.error()));
  nlohmann::ordered_json answer{{"members", nlohmann::ordered_json::array()}, {"former", *former}};
  for (const auto& each : *members) answer["members"].push_back(org_member_json(each));
  respond({.body = to_text(answer)});
}

void set_member_role(const RouteContext& context, HttpRequest request, const PathArguments& arguments,
                     Respond respond) {
  const auto form = form_in(request, member_role_fields);
  if (!form) return respond(problem(form.error()));
  const auto role = form->is_administrator;
  if (!role) return respond(bad_parameter("role", ReasonCode::must_be_given));
  auto who = member_in_path(context, arguments);
  const auto done = who ? context.platform.directory->set_administrator(who->id, *role) : who.error();
  if (!done) return respond(problem(done.error()));
  who->is_administrator = *role;
  audit_organisation(context, request.caller, "role", who->organisation, "person " + who->id + ": " + role_word(*role));
  respond({.body = to_text(org_member_json(*who))});
}

// Administrators and operators may remove anybody. An ordinary member may only leave.
void remove_member(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  const auto& caller = request.caller;
  if (caller.org_role == OrgRole::member && person_id_of(caller.user) != arguments.back())
    return respond(problem(403, "refused", ReasonCode::administrators_only));
  const auto who = member_in_path(context, arguments);
  const auto done = who ? context.platform.directory->remove(who->id, caller.is_operator) : who.error();
  if (!done) return respond(problem(done.error()));
  audit_organisation(context, caller, "remove", who->organisation, "person " + who->id + ": " + who->name);
  respond({.body = R"({"acknowledged":true})"});
}

void make_member_link(const RouteContext& context, HttpRequest request, const PathArguments& arguments,
                      Respond respond) {
  const auto form = form_in(request, sign_in_link_fields);
  const auto who = form ? member_in_path(context, arguments) : form.error();
  if (!who) return respond(problem(who.error()));
  const auto& caller = request.caller;
  const auto token = caller.is_operator ? std::string() : context.platform.credentials->token_for_link(caller.token);
  if (!token) return respond(problem(token.error()));
  const platform::Link link{.kind = platform::LinkKind::sign_in,
                            .organisation = who->organisation,
                            .person = who->id,
                            .name = who->name,
                            .token = *token};
  respond(new_link(context, caller, link, *form));
}

void list_links(const RouteContext& context, HttpRequest, const PathArguments& arguments, Respond respond) {
  const auto links = context.platform.directory->links(arguments.empty() ? "" : arguments.front());
  respond(records_response("invitations", links, open_link_json));
}

void invite_person(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  const auto form = arguments.empty() ? form_in(request, newcomer_link_fields) : form_in(request, member_link_fields);
  if (!form) return respond(problem(form.error()));
  platform::Link link{.name = form->name};
  if (!arguments.empty()) {
    link.organisation = arguments.front();
    link.kind = form->is_administrator.value_or(false) ? platform::LinkKind::administrator : platform::LinkKind::member;
  }
  respond(new_link(context, request.caller, std::move(link), *form));
}

void withdraw_link(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  const auto organisation = arguments.size() == 1 ? "" : arguments.front();
  const auto done = context.platform.directory->withdraw_link(organisation, arguments.back());
  if (!done) return respond(problem(done.error()));
  audit_organisation(context, request.caller, "withdraw", organisation, "link " + arguments.back());
  respond({.body = R"({"acknowledged":true})"});
}

}  // namespace hansa::gateway
