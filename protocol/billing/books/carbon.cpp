#include "protocol/billing/books/carbon.hpp"

#include <algorithm>
#include <numeric>

namespace hansa::billing {

namespace {

constexpr std::int64_t carbon_hour_ms = 3'600'000;

std::int64_t local_ms_of(const BillingOptions& site, WallTime time) {
  return std::max<std::int64_t>(0, time.unix_ms + std::int64_t{site.utc_offset_minutes} * 60'000);
}

double carbon_at(const BillingOptions& site, std::int64_t local_ms) {
  return site.carbon_by_hour[static_cast<std::size_t>(local_ms / carbon_hour_ms) % site.carbon_by_hour.size()];
}

double average_carbon(const BillingOptions& site, WallTime start, Duration length) {
  const auto& hours = site.carbon_by_hour;
  const auto cycle_ms = carbon_hour_ms * static_cast<std::int64_t>(hours.size());
  const auto length_ms = std::max<std::int64_t>(1, length / std::chrono::milliseconds(1));
  const auto cycles = length_ms / cycle_ms;
  auto sum = std::accumulate(hours.begin(), hours.end(), 0.0) * static_cast<double>(cycles * carbon_hour_ms);
  const auto end = local_ms_of(site, start) + length_ms % cycle_ms;
  for (auto at = local_ms_of(site, start); at < end;) {
    const auto next = std::min(end, at - at % carbon_hour_ms + carbon_hour_ms);
    sum += carbon_at(site, at) * static_cast<double>(next - at);
    at = next;
  }
  return sum / static_cast<double>(length_ms);
}

}  // namespace

Energy energy_per_hour(const BillingOptions& site, const Pool& pool, MicroUnits units, WallTime start,
                       Duration length) {
  const auto kw = pool.watts_per_unit / 1000 * static_cast<double>(units) / one_million;
  if (kw <= 0 || site.carbon_by_hour.empty()) return {.kwh = kw};
  return {.kwh = kw, .co2_kg = kw * average_carbon(site, start, length) / 1000, .knows_co2 = true};
}

std::vector<WallTime> carbon_changes(const BillingOptions& site, WallTime from) {
  std::vector<WallTime> changes;
  const auto local = local_ms_of(site, from);
  auto at = local - local % carbon_hour_ms;
  for (std::size_t hour = 0; hour < site.carbon_by_hour.size(); ++hour) {
    at += carbon_hour_ms;
    if (carbon_at(site, at) != carbon_at(site, at - carbon_hour_ms)) changes.push_back({from.unix_ms + at - local});
  }
  return changes;
}

}  // namespace hansa::billing
