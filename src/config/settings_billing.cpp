// The keys of [billing].
#include <algorithm>
#include <cctype>
#include <cstdio>

#include "messages/allowed.hpp"
#include "src/config/policy_keys.hpp"
#include "src/config/setting.hpp"

namespace hansa {
namespace {

// Sites compare currencies letter by letter, so "cny" would be another one than "CNY".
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

}  // namespace

std::vector<Setting> billing_settings() {
  return {
      text_setting({"billing", "currency",
                    "The currency of this site's prices, budgets and bills. Its jobs take no bid in another one."},
                   HANSA_AT(billing.currency), ReasonCode::allows_currency, is_currency_or_empty),
      text_setting({"billing", "legal_name", "The name of this site's owner on bills, in any language."},
                   HANSA_AT(billing.legal_name), ReasonCode::allows_one_line, is_legal_name),
      {.table = "billing",
       .key = "utc_offset",
       .allowed = ReasonCode::allows_utc_offset,
       .meaning = "The time zone of the months of budgets and bills, and of the policy's hours.",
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
      number_setting({"billing", "warn_percent", "Warn a budget's members when less than this share of it is left."},
                     HANSA_AT(billing.warn_percent), 0, 100),
      switch_setting(
          {"billing", "in_metrics", "Show balances, credit and lists of charges in /metrics, which needs no token."},
          HANSA_AT(billing.in_metrics)),
  };
}

}  // namespace hansa
