// /v1/charges, /v1/usage and the charges of a bill. They read the journal, so each runs on a worker.
#include <algorithm>
#include <future>
#include <sstream>

#include "hansa/types/job_rights.hpp"
#include "messages/access.hpp"
#include "messages/billing.hpp"
#include "messages/gateway.hpp"
#include "messages/requests.hpp"
#include "src/api/bills/json_billing.hpp"
#include "src/api/bills/period_usage.hpp"
#include "src/api/bills/sold_charges.hpp"
#include "src/api/json/json_job.hpp"
#include "src/gateway/money/routes_billing.hpp"

namespace hansa::gateway {
namespace {

constexpr std::size_t charges_in_page_max = 1'000;

const FormField<ChargeFilter> charge_filters[] = {
    {"user", [](const json& v, ChargeFilter& f) { return read_word(v, f.user); }},
    {"organisation", [](const json& v, ChargeFilter& f) { return read_word(v, f.organisation); }},
    {"budget", [](const json& v, ChargeFilter& f) { return read_word(v, f.budget); }},
    {"pool", [](const json& v, ChargeFilter& f) { return read_word(v, f.pool); }},
    {"host", [](const json& v, ChargeFilter& f) { return read_site(v, f.host); }},
    {"origin", [](const json& v, ChargeFilter& f) { return read_site(v, f.origin); }},
    {"month",
     [](const json& v, ChargeFilter& f) {
       auto complaint = read_month(v, f.first_month);
       f.last_month = f.first_month;
       return complaint;
     }},
    {"from", [](const json& v, ChargeFilter& f) { return read_month(v, f.first_month); }},
    {"to", [](const json& v, ChargeFilter& f) { return read_month(v, f.last_month); }},
};

// A caller sees the charges of the jobs that it sees.
Result<ChargeFilter> limited_to_caller(ChargeFilter filter, const SiteName& site, const HttpRequest& request) {
  const auto& caller = request.caller;
  const auto organisation = organisation_id_of(caller.user);
  if (!filter.organisation.empty() && filter.origin.empty()) filter.origin = site;
  filter.without_organisations = !caller.is_operator && organisation.empty();
  if (sees_every_job(caller) && !is_set(request, "me")) return filter;
  const bool sees_members = caller.org_role == OrgRole::administrator && !is_set(request, "me");
  if ((!filter.user.empty() && filter.user != caller.user && !administers(caller, filter.user)) ||
      (!filter.origin.empty() && filter.origin != site) ||
      (!filter.organisation.empty() && filter.organisation != organisation))
    return refusal({ReasonCode::operators_only, {{"act", "see the charges of others"}}});
  if (!sees_members) filter.user = person_of(caller);
  filter.organisation = organisation;
  filter.origin = site;
  return filter;
}

Result<ChargeFilter> read_charge_filter(const RouteContext& context, const HttpRequest& request) {
  if (context.billing.charges == nullptr) return refusal(ReasonCode::charges_unavailable);
  ChargeFilter filter;
  for (const auto& [name, read] : charge_filters) {
    const auto text = request.parameter(name);
    auto complaint = text ? read(std::string(*text), filter) : Complaint();
    if (!complaint.empty()) return usage_error(in_field(name, std::move(complaint)));
  }
  return limited_to_caller(std::move(filter), context.site, request);
}

Status read_charge_page(const HttpRequest& request, ChargeQuery& query) {
  if (!read_number(request, "cursor", query.cursor))
    return usage_error(in_field("cursor", ReasonCode::must_be_positive));
  if (!read_number(request, "limit", query.limit) || query.limit == 0 || query.limit > charges_in_page_max)
    return usage_error(in_field("limit", must_be_count(1, charges_in_page_max)));
  return success();
}

Status read_charge_period(const HttpRequest& request, ChargeQuery& query) {
  for (const auto& [name, time] : {std::pair("from_ms", &query.from), std::pair("until_ms", &query.until)}) {
    if (!read_number(request, name, time->unix_ms) || time->unix_ms < 0)
      return usage_error(in_field(name, ReasonCode::must_be_epoch_ms));
  }
  return success();
}

bool has_period(const ChargeQuery& query) {
  return query.from.known() || query.until.known();
}

// The answer repeats the period. Older daemons ignore that parameter, and a client must be able to notice this.
HttpResponse with_period(nlohmann::ordered_json answer, const ChargeQuery& query) {
  if (has_period(query)) answer["period"] = {{"from_ms", query.from.unix_ms}, {"until_ms", query.until.unix_ms}};
  return {.body = to_text(answer)};
}

Result<ChargeQuery> read_charge_query(const RouteContext& context, const HttpRequest& request) {
  const auto filter = read_charge_filter(context, request);
  if (!filter) return filter.error();
  ChargeQuery query{.filter = *filter, .newest_first = is_set(request, "newest")};
  if (auto read = read_charge_page(request, query); !read) return read.error();
  if (const auto text = request.parameter("job")) {
    const auto job = read_job_name(*text, context.site);
    if (!job) return job.error();
    query.job = *job;
  }
  return query;
}

Result<UsageGroups> read_usage_groups(const SiteName& site, std::string_view text) {
  UsageGroups groups{.own_site = site};
  const std::map<std::string, bool*> known{{"month", &groups.month}, {"user", &groups.user}, {"budget", &groups.budget},
                                           {"pool", &groups.pool},   {"host", &groups.host}, {"origin", &groups.origin},
                                           {"site", &groups.host}};
  std::istringstream words{std::string(text)};
  for (std::string word; std::getline(words, word, ',');) {
    if (!known.contains(word))
      return usage_error(
          in_field("by", {ReasonCode::must_be_one_of, {{"words", "user, budget, site, host, origin, pool, month"}}}));
    *known.at(word) = true;
    if (word == "site") groups.origin = true;
  }
  return groups;
}

HttpResponse charge_page(nlohmann::ordered_json charges, std::uint64_t next, const ChargeQuery& query = {}) {
  return with_period(
      {{"charges", std::move(charges)}, {"next", next == 0 ? nlohmann::ordered_json() : nlohmann::ordered_json(next)}},
      query);
}

Result<BillView> await_bill(const RouteContext& context, const Caller& caller, const std::string& name) {
  const auto report = await_billing(context, caller, billing_call(ListBills{name}));
  if (!report) return report.error();
  return report->bills.at(0);
}

Month current_month(const BillingAccess& access) {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return month_of({std::chrono::duration_cast<std::chrono::milliseconds>(now).count()}, access.utc_offset_minutes);
}

}  // namespace

Result<BillingReport> await_billing(const RouteContext& context, const Caller& caller, ApiCall call) {
  const auto answered = std::make_shared<std::promise<ApiReply>>();
  auto answer = answered->get_future();
  context.handler.call(caller, std::move(call), [answered](ApiReply given) { answered->set_value(std::move(given)); });
  if (answer.wait_for(std::chrono::seconds(30)) != std::future_status::ready)
    return overloaded(ReasonCode::charges_busy);
  const auto reply = answer.get();
  if (!reply) return reply.error();
  return *std::get<BillingAnswer>(*reply).report;
}

Complaint read_month(const json& value, Month& into) {
  const auto month = billing::parse_month(value.is_string() ? value.get<std::string>() : "");
  if (!month) return ReasonCode::must_be_month;
  into = *month;
  return {};
}

Complaint read_site(const json& value, SiteName& into) {
  if (auto complaint = read_word(value, into.value); !complaint.empty()) return complaint;
  const auto name = parse_site_name(into.value);
  return name ? Complaint() : reason_of(name.error());
}

void list_charges(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  auto query = read_charge_query(context, request);
  if (auto read = query ? read_charge_period(request, *query) : query.error(); !read)
    return respond(problem(read.error()));
  const auto& booked = *context.billing.charges;
  const auto page = request.caller.is_operator ? booked.find(*query) : billing::SoldCharges(booked).find(*query);
  auto charges = nlohmann::ordered_json::array();
  for (const auto& row : page.rows) charges.push_back(billing::charge_json(row));
  respond(charge_page(std::move(charges), page.next, *query));
}

void list_charges_of_bill(const RouteContext& context, HttpRequest request, const PathArguments& arguments,
                          Respond respond) {
  const auto query = read_charge_query(context, request);
  const auto view = query ? await_bill(context, request.caller, arguments[0]) : Result<BillView>(query.error());
  if (!view) return respond(problem(view.error()));
  const auto& bill = view->bill.text.value;
  const auto first = std::max(query->cursor, bill.first);
  const auto count = first > bill.last ? 0 : std::min<std::uint64_t>(query->limit, bill.last - first + 1);
  auto charges = nlohmann::ordered_json::array();
  for (const auto& row : context.billing.charges->range({view->list, first}, count))
    charges.push_back(is_set(request, "signed") ? billing::signed_charge_json(row.charge, bill.list)
                                                : billing::charge_json(row));
  if (charges.size() != count) return respond(problem(overloaded(ReasonCode::bill_lacks_charges)));
  respond(charge_page(std::move(charges), first + count > bill.last ? 0 : first + count));
}

void get_usage(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  const auto filter = read_charge_filter(context, request);
  const auto groups = read_usage_groups(context.site, request.parameter("by").value_or("month,user,budget,site,pool"));
  if (!filter || !groups) return respond(problem(filter ? groups.error() : filter.error()));
  ChargeQuery query{.filter = *filter};
  if (auto read = read_charge_period(request, query); !read) return respond(problem(read.error()));
  const auto& access = context.billing;
  auto rows = nlohmann::ordered_json::array();
  const billing::SoldCharges sold(*access.charges);
  const ChargeReader* charges = request.caller.is_operator ? access.charges : &sold;
  const auto sums =
      has_period(query) ? billing::usage_in_period(*charges, query, *groups) : charges->usage(*filter, *groups);
  for (const auto& sum : sums) rows.push_back(billing::usage_json(sum, *groups));
  respond(with_period({{"site", context.site.value},
                       {"legal_name", access.legal_name},
                       {"utc_offset_minutes", access.utc_offset_minutes},
                       {"this_month", format_month(current_month(access))},
                       {"usage", std::move(rows)}},
                      query));
}

}  // namespace hansa::gateway
