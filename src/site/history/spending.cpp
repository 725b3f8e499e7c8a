#include "src/site/history/spending.hpp"

#include <algorithm>
#include <limits>

namespace hansa::history {
namespace {

void add_charge(const ChargeRow& row, SpentAt& spent) {
  const auto& charge = row.charge.value;
  if (charge.is_for_storage()) return;
  const auto& model = charge.agreement.terms.model;
  const auto& pool = charge.agreement.terms.pool;
  const auto hours = charge.usage.unit_hours;
  const bool counts_hours = charge.is_of_a_run() && row.fault != ChargeFault::not_awarded &&
                            row.fault != ChargeFault::charged_twice && hours > 0 && hours < 1e12;
  const Series series{.site = row.host.value,
                      .region = pool.contains(':') ? region_of_summed_pool(pool) : "",
                      .model = model.empty() ? std::string(cores_model) : model,
                      .currency = standard_currency(row.booked.currency)};
  spent[series].add({static_cast<double>(row.paid().millionths) / one_million, counts_hours ? hours : 0});
}

}  // namespace

SpentAt Spending::in(const Period& period) {
  const auto first_day = std::min(day_of(period.from_s + day_s - 1), period.until_s);
  const auto days_end = period.ends_now ? period.until_s : std::max(first_day, day_of(period.until_s));
  SpentAt spent;
  add_from_journal(period.from_s, first_day, spent);
  add_days(first_day, days_end, spent);
  add_from_journal(days_end, period.until_s, spent);
  return spent;
}

SpentAt Spending::in_all() {
  SpentAt spent;
  add_days(0, std::numeric_limits<std::int64_t>::max(), spent);
  return spent;
}

// Full pages of charges are cached in days_. The last page has no next cursor, so it is read again on each call.
void Spending::add_days(std::int64_t from_s, std::int64_t until_s, SpentAt& spent) {
  while (!stopping_) {
    const auto page = charges_.find({.filter = {.origin = site_}, .cursor = cursor_});
    for (const auto& row : page.rows) {
      const auto day = day_of(row.charge.value.written.unix_ms / 1'000);
      if (page.next != 0) {
        add_charge(row, days_[day]);
      } else if (day >= from_s && day < until_s) {
        add_charge(row, spent);
      }
    }
    if (page.next == 0) break;
    cursor_ = page.next;
  }
  for (auto day = days_.lower_bound(from_s); day != days_.end() && day->first < until_s; ++day) {
    for (const auto& [series, sum] : day->second) spent[series].add(sum);
  }
}

void Spending::add_from_journal(std::int64_t from_s, std::int64_t until_s, SpentAt& spent) const {
  if (from_s >= until_s) return;
  ChargeQuery query{.filter = {.origin = site_}, .from = {from_s * 1'000}, .until = {until_s * 1'000}};
  do {
    const auto page = charges_.find(query);
    for (const auto& row : page.rows) add_charge(row, spent);
    query.cursor = page.next;
  } while (query.cursor != 0 && !stopping_);
}

}  // namespace hansa::history
