#include <algorithm>
#include <cctype>
#include <cstdio>

#include "messages/allowed.hpp"
#include "messages/finance.hpp"
#include "src/site/config/policy_keys.hpp"
#include "src/site/config/setting.hpp"

namespace hansa {
namespace {

// A three-letter code must be in capitals: sites compare currencies exactly, so "cny" would differ from "CNY".
bool is_currency_or_empty(std::string_view text) {
  const auto code = text.substr(0, 3);
  return text.empty() ||
         (text.size() >= 3 && text.size() <= 16 &&
          std::all_of(code.begin(), code.end(),
                      [&](unsigned char c) { return (text.size() == 3 ? std::isupper(c) : std::isalpha(c)) != 0; }) &&
          std::all_of(text.begin(), text.end(), [](unsigned char c) { return std::isalnum(c) != 0 || c == '-'; }));
}

bool is_legal_name(std::string_view text) {
  return text.size() <= 256 && std::none_of(text.begin(), text.end(), [](unsigned char c) { return c < ' '; });
}

std::string utc_offset_text(const SiteConfig& config) {
  const auto minutes = config.billing.utc_offset_minutes;
  char text[32];
  std::snprintf(text, sizeof text, "%c%02d:%02d", minutes < 0 ? '-' : '+', std::abs(minutes) / 60,
                std::abs(minutes) % 60);
  return toml_text(text);
}

bool read_utc_offset(const toml::node& node, SiteConfig& config) {
  return policy_keys::offset_key(config.billing.utc_offset_minutes).take(node);
}

bool read_carbon(const toml::node& node, SiteConfig& config) {
  std::vector<double> hours;
  const auto take = [&](const toml::node& item) {
    hours.push_back(item.is_number() ? item.value_or(-1.0) : -1);
    return hours.back() >= 0 && hours.back() <= 10'000;
  };
  const auto* list = node.as_array();
  if (list ? !std::all_of(list->begin(), list->end(), take) : !take(node)) return false;
  if (hours.size() > 1 && hours.size() != 24) return false;
  config.billing.carbon_by_hour = std::move(hours);
  return true;
}

std::string carbon_text(const SiteConfig& config) {
  std::string text;
  for (const auto grams : config.billing.carbon_by_hour) text += (text.empty() ? "" : ", ") + format_real(grams);
  return config.billing.carbon_by_hour.size() == 1 ? text : "[" + text + "]";
}

bool read_tax_percent(const toml::node& node, SiteConfig& config) {
  auto& rate = config.billing.payment.tax_rate;
  rate.reset();
  const auto percent = node.is_number() ? node.value_or(-1.0) : -1;
  if (percent >= 0 && percent <= 100) rate = static_cast<std::uint32_t>(std::lround(percent * 10'000));
  return rate || node.value_exact<std::string_view>() == "";
}

std::string tax_percent_text(const SiteConfig& config) {
  const auto& rate = config.billing.payment.tax_rate;
  return rate ? format_real(*rate / 10'000.0) : toml_text("");
}

}  // namespace

std::vector<Setting> billing_settings() {
  return {
      text_setting({"billing", "currency",
                    "The currency of this site's prices, budgets and bills. Its jobs take no bid in another one."},
                   HANSA_AT(billing.currency), ReasonCode::allows_currency, is_currency_or_empty),
      text_setting({"billing", "legal_name", "The name of this site's owner on bills, in any language."},
                   HANSA_AT(billing.legal_name), ReasonCode::allows_one_line, is_legal_name),
      text_setting({"billing", "tax_number", "The owner's tax number, on bills and statements."},
                   HANSA_AT(billing.payment.tax_number), ReasonCode::allows_quoted_line, is_legal_name),
      text_setting({"billing", "bank", "The owner's bank and branch."}, HANSA_AT(billing.payment.bank),
                   ReasonCode::allows_quoted_line, is_legal_name),
      text_setting({"billing", "bank_account", "The account into which sites and organisations pay."},
                   HANSA_AT(billing.payment.bank_account), ReasonCode::allows_quoted_line, is_legal_name),
      {.table = "billing",
       .key = "tax_percent",
       .allowed = ReasonCode::allows_tax_percent,
       .meaning = "The rate of tax that prices include. It changes no amount.",
       .read = read_tax_percent,
       .write = tax_percent_text},
      number_setting({"billing", "payment_days",
                      "The days from a bill's closing until its payment is due. With 0, bills name no due date."},
                     HANSA_AT(billing.payment.days), 0, 366),
      real_setting({"billing", "power_price", "What a kWh costs this site, for hansa lending; 0 means unknown."},
                   HANSA_AT(billing.power_price), 0, 1'000'000),
      {.table = "billing",
       .key = "utc_offset",
       .allowed = ReasonCode::allows_utc_offset,
       .meaning =
           "The time zone of the months of budgets and bills, and of the policy's hours unless it names a time_zone.",
       .read = read_utc_offset,
       .write = utc_offset_text},
      {.table = "billing",
       .key = "carbon_g_per_kwh",
       .allowed = ReasonCode::allows_hourly_numbers,
       .meaning = "Grams of CO2 for a kWh of this site's power. With the watts of a pool it gives the estimates in "
                  "quotes and charges.",
       .read = read_carbon,
       .write = carbon_text},
      switch_setting({"billing", "require_budget", "Refuse every job that no budget pays for."},
                     HANSA_AT(billing.require_budget)),
      switch_setting({"billing", "require_prices",
                      "Once any pool has a price, take no guests in the pools that have none. A price of 0 keeps a "
                      "pool open and free."},
                     HANSA_AT(billing.require_prices)),
      number_setting({"billing", "warn_percent", "Warn a budget's members when less than this share of it is left."},
                     HANSA_AT(billing.warn_percent), 0, 100),
      switch_setting({"billing", "in_metrics",
                      "Show balances, credit and lists of charges in /metrics. Except on a platform, anybody can read "
                      "them there."},
                     HANSA_AT(billing.in_metrics)),
  };
}

}  // namespace hansa
