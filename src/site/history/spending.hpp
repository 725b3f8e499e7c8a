// Spending: what this site's own jobs were charged, by host and model. One thread at a time.
//
// A charge is dated by the time at which its host wrote it, as on that host's bill. Charges never change, so each is
// read once into the sums of its day, and a year's report need not decode them again.
#pragma once

#include <atomic>
#include <map>

#include "hansa/ports/charge_reader.hpp"
#include "src/site/history/period.hpp"
#include "src/site/history/sample.hpp"

namespace hansa::history {

struct Spent {
  double cost = 0;  // includes a platform's margin; vouchers are not deducted
  double unit_hours = 0;

  void add(const Spent& more) {
    cost += more.cost;
    unit_hours += more.unit_hours;
  }
};
using SpentAt = std::map<Series, Spent>;

class Spending {
 public:
  // `charges` and `stopping` must outlive this object. Once `stopping` is set, answers are incomplete.
  Spending(const ChargeReader& charges, SiteName site, std::int32_t utc_offset_minutes,
           const std::atomic<bool>& stopping)
      : charges_(charges), site_(std::move(site)), utc_offset_minutes_(utc_offset_minutes), stopping_(stopping) {}

  // A series in the result has a region only if it is that of a summed pool: see by_region().
  SpentAt in(const Period& period);
  SpentAt in_all();

 private:
  std::int64_t day_of(std::int64_t at_s) const { return step_start(at_s, day_s, utc_offset_minutes_); }
  void add_days(std::int64_t from_s, std::int64_t until_s, SpentAt& spent);
  void add_from_journal(std::int64_t from_s, std::int64_t until_s, SpentAt& spent) const;

  const ChargeReader& charges_;
  SiteName site_;
  std::int32_t utc_offset_minutes_;
  const std::atomic<bool>& stopping_;
  std::map<std::int64_t, SpentAt> days_;
  std::uint64_t cursor_ = 0;  // the charges up to this cursor are summed in days_
};

}  // namespace hansa::history
