#include "hansa/types/money.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>

#include "hansa/types/letter_case.hpp"
#include "messages/values.hpp"

namespace hansa {
namespace {

__extension__ using WideAmount = __int128;

constexpr std::size_t amount_decimals = 6;

std::int64_t saturated(WideAmount sum) {
  constexpr WideAmount bound = WideAmount{9} * amount_max.millionths;
  return static_cast<std::int64_t>(std::clamp(sum, -bound, bound));
}

}  // namespace

Amount& Amount::operator+=(Amount other) {
  millionths = saturated(WideAmount{millionths} + other.millionths);
  return *this;
}

Amount& Amount::operator-=(Amount other) {
  millionths = saturated(WideAmount{millionths} - other.millionths);
  return *this;
}

Result<Amount> parse_amount(std::string_view text) {
  constexpr std::size_t whole_digits_max = 12;
  const bool negative = text.starts_with('-');
  if (negative || text.starts_with('+')) text.remove_prefix(1);
  const auto whole = text.substr(0, text.find('.'));
  const auto decimals = text.substr(std::min(text.size(), whole.size() + 1));
  auto digits = std::string(whole).append(decimals);
  if (digits.empty() || digits.find_first_not_of("0123456789") != std::string::npos ||
      whole.size() > whole_digits_max || decimals.size() > amount_decimals) {
    return usage_error(ReasonCode::amount_invalid);
  }
  digits.append(amount_decimals - decimals.size(), '0');
  const std::int64_t size = std::stoll(digits);
  return Amount{negative ? -size : size};
}

std::string format_amount(Amount amount) {
  const auto size = std::abs(saturated(amount.millionths));
  auto decimals = std::to_string(one_million + size % one_million).substr(1);
  while (decimals.size() > 2 && decimals.back() == '0') decimals.pop_back();
  return (amount.millionths < 0 ? "-" : "") + std::to_string(size / one_million) + "." + decimals;
}

std::string format_money(const Money& money) {
  return format_amount(money.amount) + (money.currency.empty() ? "" : " " + money.currency);
}

Amount amount_of(double price) {
  if (std::isnan(price) || price <= 0) return {};
  return {std::llround(std::min(price * 1e6, static_cast<double>(amount_max.millionths)))};
}

Amount rounded_to_cents(Amount amount) {
  constexpr std::int64_t cent = one_million / 100;
  const auto half = amount.millionths < 0 ? -cent / 2 : cent / 2;
  return {(saturated(amount.millionths) + half) / cent * cent};
}

std::string standard_currency(std::string_view name) {
  return std::string(in_lower_case(name) == "rmb" ? "CNY" : name);
}

bool currencies_match(std::string_view a, std::string_view b) {
  return a.empty() || b.empty() || a == b || standard_currency(a) == standard_currency(b);
}

Amount cost_of(Amount per_unit_hour, MicroUnits units, Duration time) {
  if (per_unit_hour.millionths <= 0 || units <= 0 || time <= Duration{0}) return {};
  constexpr WideAmount divisor = WideAmount{one_million} * Duration(std::chrono::hours(1)).count();
  const auto rate = WideAmount{per_unit_hour.millionths} * units;
  if (rate > amount_max.millionths * divisor / time.count()) return amount_max;
  return {static_cast<std::int64_t>((rate * time.count() + divisor / 2) / divisor)};
}

// Averages the price over `time`. A peer may send unsorted price steps, so clamping keeps a moment from counting twice.
Amount HourlyPrices::mean(WallTime start, Duration time) const {
  const WideAmount length = std::max<std::int64_t>(time.count(), 1);
  WideAmount at = WideAmount{start.unix_ms} * 1000, sum = 0;
  const auto end = at + length;
  for (std::size_t i = 0; i < steps.size(); ++i) {
    const auto until = i + 1 < steps.size() ? std::clamp(WideAmount{steps[i + 1].from.unix_ms} * 1000, at, end) : end;
    sum += (until - at) * std::clamp(steps[i].price, Amount{}, amount_max).millionths;
    at = until;
  }
  return {saturated((sum + length / 2) / length)};
}

Amount Terms::mean_price(WallTime started, Duration time) const {
  if (hours.steps.empty()) return price.amount;
  const auto mean = started.known() ? hours.mean(started, time) : price.amount;
  if (time <= Duration{0}) return mean;
  return std::min(mean, Amount{saturated(WideAmount{hours.dearest.millionths} * time_limit.count() / time.count())});
}

Month month_of(WallTime time, std::int32_t utc_offset_minutes) {
  constexpr std::int64_t year_9999_ms = 253'370'764'800'000;
  const std::chrono::milliseconds since(std::clamp<std::int64_t>(time.unix_ms, 0, year_9999_ms));
  const auto days = std::chrono::floor<std::chrono::days>(since + std::chrono::minutes(utc_offset_minutes));
  const std::chrono::year_month_day date{std::chrono::sys_days(days)};
  return static_cast<int>(date.year()) * 12 + static_cast<int>(static_cast<unsigned>(date.month())) - 1;
}

WallTime start_of_month(Month month, std::int32_t utc_offset_minutes) {
  const std::chrono::sys_days first = std::chrono::year(month / 12) / (month % 12 + 1) / 1;
  const std::chrono::milliseconds since = first.time_since_epoch() - std::chrono::minutes(utc_offset_minutes);
  return {since.count()};
}

std::string format_month(Month month) {
  return std::to_string(month / 12) + (month % 12 < 9 ? "-0" : "-") + std::to_string(month % 12 + 1);
}

}  // namespace hansa
