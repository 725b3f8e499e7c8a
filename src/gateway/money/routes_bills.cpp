// /v1/bills: the bills between two sites, which their operators close, sign, object to, correct and pay.
#include <sstream>

#include "messages/billing.hpp"
#include "src/api/bills/bill_file.hpp"
#include "src/api/bills/json_billing.hpp"
#include "src/api/json/json_job.hpp"
#include "src/gateway/money/routes_billing.hpp"

namespace hansa::gateway {
namespace {

const FormField<CloseBills> closing_fields[] = {
    {"site", [](const json& v, CloseBills& f) { return read_site(v, f.peer); }},
    {"month", [](const json& v, CloseBills& f) { return read_month(v, f.month); }},
    {"until_ms", [](const json& v, CloseBills& f) { return read_moment(v, f.until.unix_ms); }},
    {"contract", [](const json& v, CloseBills& f) { return read_word(v, f.contract); }},
};

const FormField<ObjectToCharge> objection_fields[] = {
    {"charge", [](const json& v, ObjectToCharge& f) { return read_count(v, f.charge); }},
    {"reason", [](const json& v, ObjectToCharge& f) { return read_word(v, f.text); }},
};

const FormField<CorrectCharge> correction_fields[] = {
    {"charge", [](const json& v, CorrectCharge& f) { return read_count(v, f.charge); }},
    {"amount", [](const json& v, CorrectCharge& f) { return read_money(v, f.difference); }},
    {"reason", [](const json& v, CorrectCharge& f) { return read_word(v, f.text); }},
};

const FormField<RecordPayment> payment_fields[] = {
    {"amount", [](const json& v, RecordPayment& f) { return read_money(v, f.amount.emplace()); }},
    {"reference", [](const json& v, RecordPayment& f) { return read_reference(v, f.reference); }},
};

struct RefundForm {
  std::string job;
  Amount amount;
  std::string reason;
};

const FormField<RefundForm> refund_fields[] = {
    {"job", [](const json& v, RefundForm& f) { return read_word(v, f.job); }},
    {"amount", [](const json& v, RefundForm& f) { return read_money(v, f.amount); }},
    {"reason", [](const json& v, RefundForm& f) { return read_word(v, f.reason); }},
};

Result<RefundCharge> read_refund(const HttpRequest& request, const SiteName& site) {
  const auto form = form_in(request, refund_fields, RefundForm{}, {"job", "amount", "reason"});
  if (!form) return form.error();
  const auto job = read_job_name(form->job, site);
  if (!job) return job.error();
  return RefundCharge{*job, form->amount, form->reason};
}

nlohmann::ordered_json refund_json(const BillingReport& report) {
  return {{"amount", format_amount(report.refunded.amount)},
          {"currency", report.refunded.currency},
          {"repeated", report.repeated}};
}

}  // namespace

void get_bill(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  ask_billing(context, request.caller, billing_call(ListBills{arguments[0]}), std::move(respond),
              [](const BillingReport& report) {
                return billing::signed_bill_json(report.bills.at(0).name, report.bills.at(0).bill);
              });
}

void list_bills(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  const auto call = billing_call(ListBills{});
  ask_billing(context, request.caller, call, std::move(respond), billing::bills_json);
}

void close_bills(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  const auto call = form_in(request, closing_fields);
  ask_billing(context, request.caller, call, std::move(respond), billing::bills_json);
}

void import_bill(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  std::istringstream file(std::move(request.body));
  auto call = billing::bill_to_import(file);
  if (!call) return respond(problem(usage_error({ReasonCode::bill_file_invalid, {{"why", call.error().text}}})));
  ask_billing(context, request.caller, billing_call(std::move(*call)), std::move(respond), billing::bills_json);
}

void sign_bill(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  const auto call = billing_call(SignBill{arguments[0]});
  ask_billing(context, request.caller, call, std::move(respond), billing::bills_json);
}

void object_to_charge(const RouteContext& context, HttpRequest request, const PathArguments& arguments,
                      Respond respond) {
  const auto call = form_in(request, objection_fields, ObjectToCharge{.bill = arguments[0]}, {"charge", "reason"});
  ask_billing(context, request.caller, call, std::move(respond), billing::bills_json);
}

void correct_charge(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  const auto call =
      form_in(request, correction_fields, CorrectCharge{.bill = arguments[0]}, {"charge", "amount", "reason"});
  ask_billing(context, request.caller, call, std::move(respond), billing::bills_json);
}

void refund_charge(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  ask_billing(context, request.caller, read_refund(request, context.site), std::move(respond), refund_json);
}

void record_payment(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  const auto call = form_in(request, payment_fields, RecordPayment{.bill = arguments[0]}, {"reference"});
  ask_billing(context, request.caller, call, std::move(respond), billing::bills_json);
}

}  // namespace hansa::gateway
