// Charges as FOCUS 1.2, the FinOps Foundation's format: CSV with times in UTC, and an empty field for what is absent.
#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

#include "src/clients/command/billing/billing_words.hpp"
#include "src/clients/command/billing/charge_export.hpp"
#include "src/clients/command/billing/export_text.hpp"
#include "src/clients/command/billing/rental_day.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/times.hpp"

namespace hansa::client {
namespace {

using FocusRow = std::map<std::string, std::string>;  // by column; the values are fields of CSV

// The facts that FOCUS needs and that a charge does not hold.
struct FocusFacts {
  std::map<std::string, std::string> owners;  // legal names by site
  nlohmann::json bills = nlohmann::json::array();
  double utc_offset_minutes = 0;

  std::string owner_of(const std::string& site) const {
    return csv_text(owners.contains(site) ? owners.at(site) : site);
  }

  const nlohmann::json& bill_of(const nlohmann::json& charge) const {
    static const nlohmann::json none;
    const auto list = text_of(charge, "list");
    const auto number = number_of(charge, "number");
    const auto found = std::find_if(bills.begin(), bills.end(), [&](const nlohmann::json& bill) {
      return number >= number_of(bill, "first") && number <= number_of(bill, "last") && text_of(bill, "list") == list;
    });
    return found == bills.end() ? none : *found;
  }
};

// Only operators may read bills, which name the sites' owners. Other users get a site's name in place of its owner's.
Result<FocusFacts> read_focus_facts(Daemon& daemon) {
  const auto site = read_json(daemon, "/v1/usage?by=month");
  const auto bills = read_json(daemon, "/v1/bills");
  if (!site || (!bills && bills.error().kind != ErrorKind::refused)) return (site ? bills : site).error();
  FocusFacts facts{.utc_offset_minutes = number_of(*site, "utc_offset_minutes")};
  if (bills) facts.bills = list_of(*bills, "bills");
  const auto learn = [&](const std::string& name, const nlohmann::json& owner) {
    if (!text_of(owner, "legal_name").empty()) facts.owners[name] = text_of(owner, "legal_name");
  };
  for (const auto& bill : facts.bills) {
    learn(text_of(bill, "host"), object_of(bill, "host_owner"));
    learn(text_of(bill, "origin"), object_of(bill, "origin_owner"));
  }
  learn(text_of(*site, "site"), *site);
  return facts;
}

// FOCUS excludes a period's end, so a second is added to the end, and no period is empty.
FocusRow focus_periods(const nlohmann::json& charge, std::int32_t offset) {
  const auto second = [](double unix_s) { return WallTime{std::llround(std::floor(unix_s)) * 1000}; };
  const auto written = parse_utc(text_of(charge, "written")).value_or(0);
  const auto start = parse_utc(text_of(charge, "started")).value_or(written);
  const auto end = std::max(start, parse_utc(text_of(charge, "ended")).value_or(start));
  const auto month = month_of(second(written), offset);
  return {{"BillingPeriodStart", format_utc_seconds(start_of_month(month, offset))},
          {"BillingPeriodEnd", format_utc_seconds(start_of_month(month + 1, offset))},
          {"ChargePeriodStart", format_utc_seconds(second(start))},
          {"ChargePeriodEnd", format_utc_seconds(second(end + 1))}};
}

std::string focus_quantity(double number) {
  const auto text = plain_decimal(number, 15);
  return text.contains('.') ? text : text + ".0";  // a reader that guesses types sees a decimal
}

// FOCUS requires price × quantity = cost. The cost is rounded, so PricingQuantity is computed as cost / price.
FocusRow focus_prices(const nlohmann::json& charge) {
  const auto price = static_cast<double>(amount_in(charge, "unit_price").millionths);
  const auto amount = static_cast<double>(amount_in(charge, "amount").millionths);
  const auto model = text_of(charge, "model");
  const auto sku = text_of(charge, "host") + "/" + text_of(charge, "pool") + "/" + (model.empty() ? "cpu" : model);
  const auto* unit = model.empty() ? "Core-Hours" : "Accelerator-Hours";
  return {{"ConsumedQuantity", focus_quantity(billed_unit_hours(charge))},
          {"ConsumedUnit", unit},
          {"PricingQuantity", focus_quantity(price > 0 ? amount / price : billed_unit_hours(charge))},
          {"PricingUnit", unit},
          {"PricingCategory", "Standard"},
          {"ListUnitPrice", text_of(charge, "unit_price")},
          {"ContractedUnitPrice", text_of(charge, "unit_price")},
          {"SkuId", csv_text(sku)},
          {"SkuMeter", "Compute Usage"},
          {"SkuPriceId", csv_text(sku + "/" + text_of(charge, "unit_price"))}};
}

std::string focus_subject(const nlohmann::json& charge) {
  return is_rental_day(charge) ? "Day of the rental " + text_of(charge, "rental") : "Run of " + text_of(charge, "job");
}

FocusRow focus_names(const nlohmann::json& charge, const FocusFacts& facts) {
  const auto text = [&](const char* field) { return csv_text(text_of(charge, field)); };
  const auto provider = facts.owner_of(text_of(charge, "host"));
  return {{"ProviderName", provider},
          {"PublisherName", provider},
          {"InvoiceIssuerName", provider},
          {"BillingAccountId", text("origin")},
          {"BillingAccountName", facts.owner_of(text_of(charge, "origin"))},
          {"BillingAccountType", "Site"},
          {"BillingCurrency", text("currency")},
          {"SubAccountId", text("budget")},
          {"SubAccountName", text("budget")},
          {"SubAccountType", text("budget").empty() ? "" : "Budget"},
          {"ResourceId", text("run")},
          {"ResourceName", text("name")},
          {"ResourceType", text("run").empty() ? "" : "Run"},
          {"ServiceName", "Hansa"},
          {"ServiceCategory", "Compute"},
          {"ServiceSubcategory", "Other (Compute)"},
          {"ChargeDescription", text("text").empty() ? csv_text(focus_subject(charge)) : text("text")},
          {"x_Job", text("job")},
          {"x_User", text("user")},
          {"x_Host", text("host")},
          {"x_Cause", text("cause")},
          {"x_BookedCost", text_of(charge, "booked")}};
}

FocusRow focus_row(const nlohmann::json& charge, const nlohmann::json& bill, const FocusFacts& facts) {
  const bool is_usage = charge.contains("run");
  auto row = focus_names(charge, facts);
  row.merge(focus_periods(charge,
                          static_cast<std::int32_t>(number_of(bill, "utc_offset_minutes", facts.utc_offset_minutes))));
  for (const auto& [column, value] : focus_prices(charge)) row[column] = is_usage ? value : "";
  for (const auto* cost : {"BilledCost", "ContractedCost", "EffectiveCost", "ListCost"})
    row[cost] = text_of(charge, "amount");
  row["ChargeCategory"] = is_usage ? "Usage" : "Adjustment";
  row["ChargeFrequency"] = is_usage ? "Usage-Based" : "One-Time";
  row["ChargeClass"] = text_of(charge, "corrects").empty() ? "" : "Correction";
  row["InvoiceId"] = csv_text(text_of(bill, "id"));
  return row;
}

std::string focus_line(const FocusRow& row, bool as_header = false) {
  std::vector<std::string> fields;
  fields.reserve(row.size());
  for (const auto& [column, value] : row) fields.push_back(as_header ? column : value);
  return csv_line(fields);
}

nlohmann::json rounding_of(const nlohmann::json& bill) {
  return {{"host", bill.at("host")},       {"origin", bill.at("origin")}, {"currency", bill.at("currency")},
          {"amount", bill.at("rounding")}, {"written", bill.at("from")},  {"text", "Rounding to cents"}};
}

// Leaves out free runs that have no currency, because FOCUS requires one.
Result<std::string> focus_lines(const nlohmann::json& charges, const FocusFacts& facts) {
  std::string lines;
  for (const auto& charge : charges) {
    const auto currency = text_of(charge, "currency");
    if (currency.empty() && amount_in(charge, "amount").is_zero()) continue;
    if (currency.size() != 3)
      return refusal(
          tr("FOCUS needs a currency of ISO 4217, and the charge of {} has '{}': choose other months, or --format csv",
             text_of(charge, "job"), csv_text(currency)));
    lines += focus_line(focus_row(charge, facts.bill_of(charge), facts));
  }
  return lines;
}

}  // namespace

Status print_focus(Daemon& daemon, const std::string& target, const std::string& bill) {
  const auto facts = read_focus_facts(daemon);
  if (!facts) return facts.error();
  auto header = focus_line(focus_row({}, {}, *facts), true);
  auto read = read_charges(daemon, target, [&](const nlohmann::json& page) -> Status {
    const auto lines = focus_lines(page, *facts);
    if (!lines) return lines.error();
    return print(std::exchange(header, "") + *lines), success();
  });
  for (const auto& each : facts->bills) {
    if (read && text_of(each, "id") == bill && !amount_in(each, "rounding").is_zero())
      print(focus_line(focus_row(rounding_of(each), each, *facts)));
  }
  return read;
}

}  // namespace hansa::client
