// /v1/organisations/{}/…: balance, top-ups, budgets, moves and statements. rights.cpp has already checked the caller.
#include <algorithm>

#include "hansa/types/platform_user.hpp"
#include "messages/billing.hpp"
#include "messages/platform.hpp"
#include "messages/requests.hpp"
#include "protocol/billing/records/voucher_rules.hpp"
#include "src/api/bills/sold_charges.hpp"
#include "src/api/bills/statement.hpp"
#include "src/gateway/money/routes_billing.hpp"
#include "src/gateway/money/routes_money.hpp"
#include "src/platform/orgs/directory.hpp"

namespace hansa::gateway {
namespace {

const FormField<TopUp> own_top_up_fields[] = {
    {"amount", [](const json& v, TopUp& f) { return read_money(v, f.amount); }},
    {"reference", [](const json& v, TopUp& f) { return read_reference(v, f.reference); }},
};

const FormField<SetOwnBudget> own_budget_fields[] = {
    {"name",
     [](const json& v, SetOwnBudget& f) {
       return f.create ? read_word(v, f.name) : Complaint(ReasonCode::unknown_field, {{"field", "name"}});
     }},
    {"members",
     [](const json& v, SetOwnBudget& f) { return read_texts(v, f.members.emplace(), platform::name_bytes_max); }},
    {"closed", [](const json& v, SetOwnBudget& f) { return read_flag(v, f.closed.emplace()); }},
};

const FormField<MoveMoney> move_fields[] = {
    {"from", [](const json& v, MoveMoney& f) { return read_word(v, f.from); }},
    {"to", [](const json& v, MoveMoney& f) { return read_word(v, f.to); }},
    {"amount", [](const json& v, MoveMoney& f) { return read_money(v, f.amount); }},
    {"reference", [](const json& v, MoveMoney& f) { return read_reference(v, f.reference); }},
};

const FormField<CloseStatement> statement_closing_fields[] = {
    {"month", [](const json& v, CloseStatement& f) { return read_month(v, f.month); }},
};

Result<billing::Customer> customer_of(const RouteContext& context, const std::string& id) {
  const auto name = approved_organisation_name(context, id);
  if (!name) return name.error();
  const auto people = context.platform.directory->members(id);
  if (!people) return people.error();
  const auto former = context.platform.directory->former_members(id);
  if (!former) return former.error();
  billing::Customer customer{context.site, id, *name, {}, *former};
  customer.issuer = context.billing.legal_name;
  if (const auto record = context.platform.directory->organisation(id)) customer.tax_number = record->registry_number;
  for (const auto& person : *people) customer.members[platform_user(id, person.id)] = person.name;
  return customer;
}

Result<std::string> budget_member(const billing::Customer& customer, const std::string& given) {
  std::vector<std::string> namesakes;
  for (const auto& [user, name] : customer.members) {
    if (given == user || given == person_id_of(user)) return user;
    if (given == name) namesakes.push_back(user);
  }
  if (namesakes.size() == 1) return namesakes.front();
  return usage_error({ReasonCode::budget_member_unknown, {{"user", given}}});
}

Result<SetOwnBudget> with_user_names(const billing::Customer& customer, SetOwnBudget call) {
  if (!call.members) return call;
  std::vector<std::string> users;
  for (const auto& given : *call.members) {
    const bool means_others = given == billing::other_members && call.name == billing::main_budget;
    const auto user = means_others ? Result<std::string>(given) : budget_member(customer, given);
    if (!user) return user.error();
    if (std::find(users.begin(), users.end(), *user) == users.end()) users.push_back(*user);
  }
  call.members = std::move(users);
  return call;
}

template <class Call>
void ask_balance(const RouteContext& context, const Caller& caller, const Result<billing::Customer>& customer,
                 const Result<Call>& call, Respond respond) {
  if (!customer) return respond(problem(customer.error()));
  ask_billing(context, caller, call, std::move(respond), std::bind_front(billing::balance_json, *customer));
}

Result<HttpResponse> statement_response(const RouteContext& context, const HttpRequest& request,
                                        const std::string& id) {
  const auto customer = customer_of(context, id);
  if (!customer) return customer.error();
  const auto report = await_billing(context, request.caller, billing_call(ShowBalance{id}));
  if (!report) return report.error();
  auto month = report->month;
  if (const auto text = request.parameter("month"); text && !read_month(std::string(*text), month).empty())
    return bad_parameter("month", ReasonCode::must_be_month);
  const auto format = request.parameter("format").value_or("json");
  const billing::SoldCharges charges(*context.billing.charges);
  if (format == "csv")
    return HttpResponse{.content_type = "text/csv; charset=utf-8",
                        .body = billing::statement_csv(*customer, *report, month, charges)};
  if (format != "json") return bad_parameter("format", {ReasonCode::must_be_one_of, {{"words", "json, csv"}}});
  return HttpResponse{.body = to_text(billing::statement_json(*customer, *report, month, charges))};
}

}  // namespace

Result<std::string> approved_organisation_name(const RouteContext& context, const std::string& id) {
  if (context.platform.directory == nullptr) return not_found(ReasonCode::platform_off);
  const auto organisation = context.platform.directory->organisation(id);
  if (!organisation) return organisation.error();
  if (!organisation->was_approved()) return refusal(ReasonCode::organisation_not_approved);
  return organisation->name;
}

void get_balance(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  const Result<ShowBalance> call = ShowBalance{arguments[0]};
  ask_balance(context, request.caller, customer_of(context, arguments[0]), call, std::move(respond));
}

void top_up(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  const auto call = form_in(request, own_top_up_fields, TopUp{.organisation = arguments[0]}, {"amount", "reference"});
  ask_balance(context, request.caller, customer_of(context, arguments[0]), call, std::move(respond));
}

void set_own_budget(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  const auto& id = arguments[0];
  auto call = arguments.size() == 1
                  ? form_in(request, own_budget_fields, SetOwnBudget{.organisation = id, .create = true}, {"name"})
                  : form_in(request, own_budget_fields, SetOwnBudget{.organisation = id, .name = arguments[1]});
  const auto customer = customer_of(context, id);
  if (customer && call) call = with_user_names(*customer, *call);
  ask_balance(context, request.caller, customer, call, std::move(respond));
}

void move_money(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  const auto call =
      form_in(request, move_fields, MoveMoney{.organisation = arguments[0]}, {"from", "to", "amount", "reference"});
  ask_balance(context, request.caller, customer_of(context, arguments[0]), call, std::move(respond));
}

void close_statement(const RouteContext& context, HttpRequest request, const PathArguments& arguments,
                     Respond respond) {
  const auto call = form_in(request, statement_closing_fields, CloseStatement{.organisation = arguments[0]}, {"month"});
  ask_balance(context, request.caller, customer_of(context, arguments[0]), call, std::move(respond));
}

void get_statement(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  auto response = statement_response(context, request, arguments[0]);
  respond(response ? std::move(*response) : problem(response.error()));
}

}  // namespace hansa::gateway
