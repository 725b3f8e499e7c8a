// The first page of a bill, the transfers that organisations announce, and the report on lending.
#include <algorithm>

#include "messages/billing.hpp"
#include "messages/gateway.hpp"
#include "messages/requests.hpp"
#include "src/api/bills/lending_report.hpp"
#include "src/api/bills/paper.hpp"
#include "src/api/json/csv.hpp"
#include "src/gateway/money/routes_billing.hpp"
#include "src/gateway/money/routes_money.hpp"

namespace hansa::gateway {
namespace {

const FormField<RequestTopUp> top_up_request_fields[] = {
    {"amount", [](const json& v, RequestTopUp& f) { return read_money(v, f.amount); }},
    {"reference", [](const json& v, RequestTopUp& f) { return read_reference(v, f.reference); }},
};

nlohmann::ordered_json top_up_requests_json(const std::string& payee, const BillingReport& report) {
  auto requests = nlohmann::ordered_json::array();
  for (const auto& each : report.top_up_requests)
    requests.push_back({{"organisation", each.organisation},
                        {"reference", each.reference},
                        {"amount", format_amount(each.amount)},
                        {"at", time_json(each.at)}});
  return {{"payee", payee},
          {"bank", report.payment.bank},
          {"bank_account", report.payment.bank_account},
          {"currency", report.currency},
          {"next_reference", report.next_reference},
          {"requests", std::move(requests)},
          {"repeated", report.repeated}};
}

template <class Call>
void ask_about_top_ups(const RouteContext& context, const Caller& caller, const Result<Call>& call, Respond respond) {
  if (call && !call->organisation.empty()) {
    if (const auto name = approved_organisation_name(context, call->organisation); !name)
      return respond(problem(name.error()));
  }
  ask_billing(context, caller, call, std::move(respond),
              std::bind_front(top_up_requests_json, context.billing.legal_name));
}

Result<billing::Paper> paper_of_bill(const RouteContext& context, const Caller& caller, const std::string& name) {
  if (context.billing.charges == nullptr) return refusal(ReasonCode::charges_unavailable);
  const auto report = await_billing(context, caller, billing_call(ListBills{name}));
  if (!report) return report.error();
  const auto& view = report->bills.at(0);
  const auto& text = view.bill.text.value;
  auto paper = billing::paper_of(view.bill);
  for (auto next = text.first; next <= text.last;) {
    const auto rows =
        context.billing.charges->range({view.list, next}, std::min<std::uint64_t>(1'000, text.last - next + 1));
    if (rows.empty()) return overloaded(ReasonCode::bill_lacks_charges);
    for (const auto& row : rows) paper.add(row.charge.value, row.charge.value.amount);
    next += rows.size();
  }
  return paper;
}

Status read_month_parameter(const HttpRequest& request, const char* name, Month& into) {
  const auto text = request.parameter(name);
  auto complaint = text ? read_month(std::string(*text), into) : Complaint();
  return complaint.empty() ? success() : usage_error(in_field(name, std::move(complaint)));
}

Result<billing::LendingFacts> lending_facts(const RouteContext& context, const HttpRequest& request) {
  const auto& access = context.billing;
  if (access.charges == nullptr) return refusal(ReasonCode::charges_unavailable);
  const WallTime now{std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds(1)};
  ChargeFilter filter{.host = context.site, .last_month = month_of(now, access.utc_offset_minutes)};
  if (auto read = read_month_parameter(request, "to", filter.last_month); !read) return read.error();
  filter.first_month = filter.last_month - 11;
  if (auto read = read_month_parameter(request, "from", filter.first_month); !read) return read.error();
  auto sums = access.charges->usage(filter, {.month = true, .origin = true, .budget = true, .pool = true});
  std::erase_if(sums, [](const UsageSum& sum) { return sum.runs == 0 && sum.booked.amount.is_zero(); });
  ShowLending call;
  for (const auto& sum : sums) {
    if (std::count(call.pools.begin(), call.pools.end(), sum.pool) == 0) call.pools.push_back(sum.pool);
  }
  auto report = await_billing(context, request.caller, billing_call(std::move(call)));
  if (!report) return report.error();
  return billing::LendingFacts{filter, std::move(sums), std::move(*report), access.power_price, now};
}

}  // namespace

void get_bill_paper(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  const auto paper = paper_of_bill(context, request.caller, arguments[0]);
  respond(paper ? HttpResponse{.body = to_text(billing::paper_json(*paper))} : problem(paper.error()));
}

void list_top_up_requests(const RouteContext& context, HttpRequest request, const PathArguments& arguments,
                          Respond respond) {
  const Result<ListTopUpRequests> call = ListTopUpRequests{arguments.empty() ? "" : arguments[0]};
  ask_about_top_ups(context, request.caller, call, std::move(respond));
}

void request_top_up(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  const auto call = form_in(request, top_up_request_fields, RequestTopUp{.organisation = arguments[0]}, {"amount"});
  ask_about_top_ups(context, request.caller, call, std::move(respond));
}

void dismiss_top_up_request(const RouteContext& context, HttpRequest request, const PathArguments& arguments,
                            Respond respond) {
  const Result<DismissTopUpRequest> call = DismissTopUpRequest{arguments[0], arguments[1]};
  ask_about_top_ups(context, request.caller, call, std::move(respond));
}

void get_lending(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  const auto format = request.parameter("format").value_or("json");
  if (format != "json" && format != "csv")
    return respond(bad_parameter("format", {ReasonCode::must_be_one_of, {{"words", "json, csv"}}}));
  const auto facts = lending_facts(context, request);
  if (!facts) return respond(problem(facts.error()));
  if (format == "json") return respond({.body = to_text(billing::lending_json(*facts))});
  respond({.content_type = "text/csv; charset=utf-8", .body = std::string(excel_mark) + billing::lending_csv(*facts)});
}

}  // namespace hansa::gateway
