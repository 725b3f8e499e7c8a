// /v1/cities and /v1/vouchers: the city governments whose vouchers this platform accepts, and what each of them owes.
#include "messages/platform.hpp"
#include "messages/requests.hpp"
#include "protocol/billing/records/voucher_rules.hpp"
#include "src/api/bills/claim_file.hpp"
#include "src/api/bills/json_billing.hpp"
#include "src/api/bills/json_vouchers.hpp"
#include "src/api/bills/signed_json.hpp"
#include "src/base/keys/key_text.hpp"
#include "src/gateway/money/routes_billing.hpp"
#include "src/gateway/money/routes_money.hpp"

namespace hansa::gateway {
namespace {

Complaint read_city_key(const json& value, SetCity& call) {
  std::string text;
  if (auto complaint = read_reference(value, text); !complaint.empty()) return complaint;
  const auto key = parse_key<IdentityKey>(text);
  if (!key) return ReasonCode::must_be_public_key;
  call.city.key = *key;
  return {};
}

const FormField<SetCity> city_fields[] = {
    {"key", read_city_key},
    {"name", [](const json& v, SetCity& f) { return read_word(v, f.city.name); }},
    {"trusted", [](const json& v, SetCity& f) { return read_flag(v, f.city.trusted); }},
};

nlohmann::ordered_json vouchers_answer(const BillingReport& report) {
  return {{"origin_key", to_hex(report.site_key)},
          {"repeated", report.repeated},
          {"vouchers", billing::vouchers_json(report)},
          {"cities", billing::cities_json(report)}};
}

template <class Call>
void ask_vouchers(const RouteContext& context, const Caller& caller, const Result<Call>& call, Respond respond) {
  if (context.platform.directory == nullptr) return respond(problem(not_found(ReasonCode::platform_off)));
  ask_billing(context, caller, call, std::move(respond), vouchers_answer);
}

// Only an operator is told that the voucher names an unknown organisation, so that others can't probe for ids.
Result<AddVoucher> read_new_voucher(const RouteContext& context, const HttpRequest& request) {
  const auto voucher = billing::read_voucher_file(billing::parse_signed_file(request.body));
  if (!voucher) return voucher.error();
  const auto name = approved_organisation_name(context, voucher->value.organisation);
  if (!name && request.caller.is_operator) return name.error();
  return AddVoucher{*voucher};
}

Status read_claim_months(const HttpRequest& request, Month now, billing::Claim& claim) {
  const auto month = request.parameter("month");
  const auto this_year = std::to_string(billing::year_of(now));
  const auto first = billing::parse_month(month ? std::string(*month)
                                                : std::string(request.parameter("year").value_or(this_year)) + "-01");
  if (!first)
    return usage_error(month ? in_field("month", ReasonCode::must_be_month)
                             : in_field("year", must_be_count(1970, 9999)));
  claim.first_month = *first;
  claim.last_month = *first + (month ? 0 : 11);
  return success();
}

Result<billing::Claim> requested_claim(const RouteContext& context, const HttpRequest& request, const std::string& id) {
  if (context.platform.directory == nullptr) return not_found(ReasonCode::platform_off);
  const auto listed = await_billing(context, request.caller, billing_call(ListVouchers{id}));
  if (!listed) return listed.error();
  billing::Claim claim{.voucher = listed->vouchers.at(0).record.voucher};
  if (auto read = read_claim_months(request, listed->month, claim); !read) return read.error();
  const auto billed = await_billing(context, request.caller, billing_call(ListBills{}));
  if (!billed) return billed.error();
  return billing::make_claim(std::move(claim), context.site, billed->bills, *context.billing.charges,
                             *context.billing.signatures);
}

}  // namespace

void set_city(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  ask_vouchers(context, request.caller, form_in(request, city_fields, SetCity{}, {"key"}), std::move(respond));
}

void list_vouchers(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  ask_vouchers<ListVouchers>(context, request.caller, ListVouchers{}, std::move(respond));
}

void add_voucher(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  ask_vouchers(context, request.caller, read_new_voucher(context, request), std::move(respond));
}

void withdraw_voucher(const RouteContext& context, HttpRequest request, const PathArguments& arguments,
                      Respond respond) {
  ask_vouchers<WithdrawVoucher>(context, request.caller, WithdrawVoucher{arguments[0]}, std::move(respond));
}

void get_claim(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  const auto claim = requested_claim(context, request, arguments[0]);
  if (!claim) return respond(problem(claim.error()));
  const auto& voucher = claim->voucher.value;
  context.audit(
      {.act = "voucher-claim",
       .actor = "operator " + request.caller.user,
       .subject = arguments[0],
       .text = format_money({claim->sum(true) + claim->sum(false), voucher.cap.currency}) + " from " + voucher.city});
  respond({.body = billing::claim_file(*claim, *context.billing.signatures)});
}

}  // namespace hansa::gateway
