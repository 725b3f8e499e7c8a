// /v1/selling and /v1/earnings: the prices that a platform charges its organisations, and its margin on them.
#include "hansa/ports/charge_reader.hpp"
#include "hansa/types/letter_case.hpp"
#include "hansa/types/platform_user.hpp"
#include "messages/platform.hpp"
#include "messages/requests.hpp"
#include "src/gateway/money/routes_billing.hpp"
#include "src/gateway/money/routes_money.hpp"

namespace hansa::gateway {
namespace {

bool says_none(const json& value) {
  return value.is_null() || value == json("none");
}

Complaint read_selling_entries(const json& value, SetSelling::Entries& into) {
  if (!value.is_object()) return ReasonCode::must_be_object;
  for (const auto& [name, given] : value.items()) {
    auto& entry = into[in_lower_case(name)];
    if (auto complaint = says_none(given) ? Complaint() : read_money(given, entry.emplace()); !complaint.empty())
      return complaint;
  }
  return {};
}

Complaint read_margin(const json& value, SetSelling& call) {
  call.removes_margin = says_none(value);
  return call.removes_margin ? Complaint() : read_money(value, call.margin.emplace());
}

const FormField<SetSelling> selling_fields[] = {
    {"margin", read_margin},
    {"prices", [](const json& v, SetSelling& f) { return read_selling_entries(v, f.list); }},
    {"reclaimable_discount",
     [](const json& v, SetSelling& f) { return read_money(v, f.reclaimable_discount.emplace()); }},
    {"discounts", [](const json& v, SetSelling& f) { return read_selling_entries(v, f.discounts); }},
    {"allow_loss", [](const json& v, SetSelling& f) { return read_flag(v, f.allows_loss.emplace()); }},
    {"storage_price", [](const json& v, SetSelling& f) { return read_money(v, f.storage_price.emplace()); }},
    {"free_gib", [](const json& v, SetSelling& f) { return read_money(v, f.free_gib.emplace()); }},
};

nlohmann::ordered_json selling_json(const BillingReport& report) {
  const auto entries = [](const std::map<std::string, Amount>& amounts) {
    auto shown = nlohmann::ordered_json::object();
    for (const auto& [name, amount] : amounts) shown[name] = format_amount(amount);
    return shown;
  };
  const auto& prices = report.selling;
  return {{"currency", report.currency},
          {"margin", prices.margin ? format_amount(*prices.margin) : "none"},
          {"prices", entries(prices.list)},
          {"reclaimable_discount", format_amount(prices.reclaimable_discount)},
          {"discounts", entries(prices.discounts)},
          {"allow_loss", prices.allows_loss},
          {"storage_price", format_amount(prices.storage_price)},
          {"free_gib", format_amount(prices.free_gib)}};
}

Result<SetSelling> read_selling(const RouteContext& context, const HttpRequest& request) {
  if (context.platform.directory == nullptr) return not_found(ReasonCode::platform_off);
  auto call = form_in(request, selling_fields);
  if (!call) return call;
  for (const auto& [id, percent] : call->discounts) {
    if (const auto name = approved_organisation_name(context, id); percent && !name) return name.error();
  }
  return call;
}

struct Earned {
  Amount purchases, at_own_site, margin, storage;

  void add(const UsageSum& sum, const SiteName& self) {
    purchases += sum.booked.amount;
    margin += sum.margin;
    if (sum.host != self) return;
    at_own_site += sum.booked.amount;
    if (person_id_of(sum.user) == std::string(person_id_size, '0')) storage += sum.margin;
  }
  nlohmann::ordered_json shown(Month month, const std::string& currency) const {
    return {{"month", format_month(month)},
            {"currency", currency},
            {"sales", format_amount(purchases + margin)},
            {"purchases", format_amount(purchases)},
            {"margin", format_amount(margin)},
            {"storage", format_amount(storage)},
            {"at_own_site", format_amount(at_own_site)}};
  }
};

nlohmann::ordered_json earnings_json(const RouteContext& context, Month wanted) {
  std::map<std::tuple<Month, std::string, std::string>, Earned> sums;  // an empty id: all organisations
  const ChargeFilter filter{.origin = context.site, .first_month = wanted, .last_month = wanted};
  for (const auto& sum : context.billing.charges->usage(filter, {.month = true, .host = true, .user = true})) {
    const auto organisation = organisation_id_of(sum.user);
    if (organisation.empty()) continue;
    for (const auto& id : {organisation, std::string()})
      sums[{sum.month, sum.booked.currency, id}].add(sum, context.site);
  }
  nlohmann::ordered_json answer;
  for (const auto* list : {"months", "organisations"}) answer[list] = nlohmann::ordered_json::array();
  for (const auto& [key, earned] : sums) {
    const auto& [month, currency, id] = key;
    auto& row = answer[id.empty() ? "months" : "organisations"].emplace_back(earned.shown(month, currency));
    if (id.empty()) continue;
    const auto name = approved_organisation_name(context, id);
    row.update({{"organisation", id}, {"name", name ? *name : id}});
  }
  return answer;
}

}  // namespace

void get_selling(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  if (context.platform.directory == nullptr) return respond(problem(not_found(ReasonCode::platform_off)));
  ask_billing(context, request.caller, billing_call(ShowSelling{}), std::move(respond), selling_json);
}

void set_selling(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  ask_billing(context, request.caller, read_selling(context, request), std::move(respond), selling_json);
}

void get_earnings(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  if (context.platform.directory == nullptr || context.billing.charges == nullptr)
    return respond(problem(not_found(ReasonCode::platform_off)));
  Month month = 0;
  if (const auto text = request.parameter("month"); text && !read_month(std::string(*text), month).empty())
    return respond(bad_parameter("month", ReasonCode::must_be_month));
  respond({.body = to_text(earnings_json(context, month))});
}

}  // namespace hansa::gateway
