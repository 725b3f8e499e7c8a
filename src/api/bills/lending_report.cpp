#include "src/api/bills/lending_report.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <tuple>

#include "protocol/billing/records/voucher_rules.hpp"
#include "src/api/json/csv.hpp"

namespace hansa::billing {

using nlohmann::ordered_json;

namespace {

struct LentUse {
  double own_hours = 0;
  double guest_hours = 0;
  double guest_kwh = 0;
  bool lacks_watts = false;
  Amount earned;
  BidCount bids;

  // Adds measured hours, not billed ones: a rented day is billed whole, so its runs would count a second time.
  void add(const UsageSum& sum, bool is_guest) {
    (is_guest ? guest_hours : own_hours) += sum.unit_hours;
    if (!is_guest) return;
    earned += sum.booked.amount;
    guest_kwh += sum.kwh;
    lacks_watts = lacks_watts || (sum.unit_hours > 0 && sum.kwh <= 0);
  }
};

struct LentPools {
  std::map<std::tuple<Month, std::string, std::string>, LentUse> rows;  // by month, pool and currency
  std::map<std::string, LentUse> totals;                                // by currency
  std::map<SiteName, BidCount> origins;
};

void add_bid_count(const BidCount& count, BidCount& sum) {
  sum.won += count.won;
  sum.lost_free += count.lost_free;
  sum.lost_busy += count.lost_busy;
}

LentPools lent_pools(const LendingFacts& facts) {
  LentPools all;
  const auto& own_currency = facts.report.currency;
  for (const auto& sum : facts.sums) {
    if (sum.pool == "storage" && sum.unit_hours == 0) continue;  // storage that a platform sold is not a real pool
    const auto& currency = currencies_match(sum.booked.currency, own_currency) && !own_currency.empty()
                               ? own_currency
                               : sum.booked.currency;
    for (auto* use : {&all.rows[{sum.month, sum.pool, currency}], &all.totals[currency]})
      use->add(sum, sum.origin != facts.filter.host || !organisation_of(sum.budget).empty());
  }
  for (const auto& count : facts.report.bids) {
    if (count.month < facts.filter.first_month || count.month > facts.filter.last_month) continue;
    add_bid_count(count, all.rows[{count.month, count.pool, own_currency}].bids);
    add_bid_count(count, all.totals[own_currency].bids);
    add_bid_count(count, all.origins[count.origin]);
  }
  return all;
}

ordered_json bid_count_json(const BidCount& count) {
  return {{"bids_won", count.won}, {"bids_lost_free", count.lost_free}, {"bids_lost_busy", count.lost_busy}};
}

// An unknown power cost is shown as null, since zero would make lending look better than it is.
ordered_json lent_money_json(const LendingFacts& facts, const LentUse& use, const std::string& currency) {
  const bool is_known = facts.power_price > 0 && !use.lacks_watts && currency == facts.report.currency;
  const auto power = amount_of(use.guest_kwh * facts.power_price);
  ordered_json shown{{"currency", currency},
                     {"earned", format_amount(use.earned)},
                     {"guest_kwh", use.lacks_watts ? ordered_json() : ordered_json(use.guest_kwh)},
                     {"power_cost", is_known ? ordered_json(format_amount(power)) : ordered_json()},
                     {"after_power", is_known ? ordered_json(format_amount(use.earned - power)) : ordered_json()}};
  shown.update(bid_count_json(use.bids));
  return shown;
}

// `unit_hours` as a percentage of what the pool, at today's size, could have delivered in the month so far.
ordered_json percent_of_pool(const LendingFacts& facts, Month month, const std::string& pool, double unit_hours) {
  const auto& report = facts.report;
  const auto end = std::min(facts.now, start_of_month(month + 1, report.utc_offset_minutes));
  const auto hours =
      static_cast<double>(end.unix_ms - start_of_month(month, report.utc_offset_minutes).unix_ms) / 3.6e6;
  const auto units = report.pool_units.find(pool);
  if (units == report.pool_units.end() || units->second == 0 || hours <= 0) return nullptr;
  return 100 * unit_hours / hours / static_cast<double>(units->second);
}

ordered_json lent_row_json(const LendingFacts& facts, const decltype(LentPools::rows)::value_type& row) {
  const auto& [month, pool, currency] = row.first;
  const auto& use = row.second;
  ordered_json shown{
      {"month", format_month(month)},        {"pool", pool},
      {"own_unit_hours", use.own_hours},     {"own_percent", percent_of_pool(facts, month, pool, use.own_hours)},
      {"guest_unit_hours", use.guest_hours}, {"guest_percent", percent_of_pool(facts, month, pool, use.guest_hours)}};
  shown.update(lent_money_json(facts, use, currency));
  return shown;
}

std::string lent_csv_field(const std::string& column, const ordered_json& value) {
  if (value.is_null()) return "";
  if (value.is_number()) return value.is_number_float() ? std::to_string(value.get<double>()) : value.dump();
  return column == "pool" || column == "currency" ? csv_field(value.get<std::string>()) : value.get<std::string>();
}

}  // namespace

ordered_json lending_json(const LendingFacts& facts) {
  const auto all = lent_pools(facts);
  ordered_json shown{{"from", format_month(facts.filter.first_month)},
                     {"to", format_month(facts.filter.last_month)},
                     {"power_price", facts.power_price}};
  for (const auto* list : {"totals", "months", "origins"}) shown[list] = ordered_json::array();
  for (const auto& [currency, use] : all.totals) shown["totals"].push_back(lent_money_json(facts, use, currency));
  for (const auto& row : all.rows) shown["months"].push_back(lent_row_json(facts, row));
  for (const auto& [origin, count] : all.origins)
    shown["origins"].emplace_back(bid_count_json(count))["origin"] = origin.value;
  return shown;
}

std::string lending_csv(const LendingFacts& facts) {
  const auto line_of = [](const ordered_json& row, bool is_header) {
    std::vector<std::string> fields;
    for (const auto& item : row.items())
      fields.push_back(is_header ? item.key() : lent_csv_field(item.key(), item.value()));
    return csv_line(fields);
  };
  auto text = line_of(lent_row_json(facts, {{facts.filter.first_month, "", ""}, {}}), true);
  const auto all = lent_pools(facts);
  for (const auto& row : all.rows) text += line_of(lent_row_json(facts, row), false);
  return text;
}

}  // namespace hansa::billing
