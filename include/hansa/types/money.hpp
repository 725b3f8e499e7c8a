// Money: whole millionths of a currency, and the terms on which a run is paid for.
// Contract: docs/contributors/protocol/08-billing.md.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/crypto.hpp"
#include "hansa/types/fields.hpp"
#include "hansa/types/ids.hpp"
#include "hansa/types/lending/loan.hpp"
#include "hansa/types/result.hpp"
#include "hansa/types/time.hpp"

namespace hansa {

inline constexpr std::int64_t one_million = 1'000'000;

// Millionths of the currency that its record names. Sums saturate, so no number from a peer can overflow them.
struct Amount {
  std::int64_t millionths = 0;

  bool is_zero() const { return millionths == 0; }
  Amount& operator+=(Amount other);
  Amount& operator-=(Amount other);
  friend Amount operator+(Amount a, Amount b) { return a += b; }
  friend Amount operator-(Amount a, Amount b) { return a -= b; }

  HANSA_FIELDS(millionths)
  auto operator<=>(const Amount&) const = default;
};

// The largest price, charge, entry or payment: a million million units.
inline constexpr Amount amount_max{one_million * one_million * one_million};

struct Money {
  Amount amount;
  std::string currency;  // "CNY", or a credit such as "PFLOPS-h"; empty: not named

  HANSA_FIELDS(amount, currency)
  bool operator==(const Money&) const = default;
};

// "12", "-0.5", "1200.000001"
Result<Amount> parse_amount(std::string_view text);
// Exact, with two to six decimals: "12.00", "0.003125".
std::string format_amount(Amount amount);
// "12.00 CNY"
std::string format_money(const Money& money);
// The nearest millionth of a price, from 0 to amount_max.
Amount amount_of(double price);
// Rounds halves away from zero.
Amount rounded_to_cents(Amount amount);
// Returns "CNY" for "RMB", in upper or lower case, and any other name unchanged.
std::string standard_currency(std::string_view name);
// A currency without a name matches every other.
bool currencies_match(std::string_view a, std::string_view b);

// Billed units are accelerators, or cores in a pool without any. They count in millionths: a job may take a part.
using MicroUnits = std::int64_t;

// Price × units × time, rounded once, and at most amount_max.
Amount cost_of(Amount per_unit_hour, MicroUnits units, Duration time);

// The price of a unit-hour until the next step, by the host's clock. The first step holds for earlier times too.
struct PriceStep {
  WallTime from;
  Amount price;

  HANSA_FIELDS(from, price)
  bool operator==(const PriceStep&) const = default;
};

inline constexpr std::size_t price_steps_max = 128;

struct HourlyPrices {
  std::vector<PriceStep> steps;  // ascending by time; empty if the price is constant
  Amount dearest;                // the highest mean price over the time limit, among all possible starts

  // The mean price over `time` from `start`. For a time of zero, the price at `start`.
  Amount mean(WallTime start, Duration time) const;

  HANSA_FIELDS(steps, dearest)
  bool operator==(const HourlyPrices&) const = default;
};

// What a bid promises about money.
struct Terms {
  Money price;           // for one billed unit and hour; with `hours`, the mean from the expected start
  MicroUnits units = 0;  // billed for the whole run, on the most nodes that it may take
  Duration time_limit{0};
  std::string pool;
  std::string model;
  Loan loan{};
  std::string rental = {};  // the rental's name, for a rented day or a run on rented nodes
  HourlyPrices hours{};

  bool exists() const { return !pool.empty(); }
  bool involves_money() const { return !price.amount.is_zero() || !price.currency.empty() || !hours.steps.empty(); }
  Amount dearest_price() const { return hours.steps.empty() ? price.amount : hours.dearest; }
  Amount most() const { return cost_of(dearest_price(), units, time_limit); }
  // The mean price of a unit-hour for a run in this period, lowered if the run would otherwise cost more than most().
  Amount mean_price(WallTime started, Duration time) const;

  HANSA_FIELDS(price, units, time_limit, pool, model, appended_group, loan, appended_group, rental, appended_group,
               hours)
  bool operator==(const Terms&) const = default;
};

// Year × 12 + month − 1.
using Month = std::int32_t;

Month month_of(WallTime time, std::int32_t utc_offset_minutes);
WallTime start_of_month(Month month, std::int32_t utc_offset_minutes);
// "2026-03"
std::string format_month(Month month);

// The most that a job may cost with all its runs, tasks and descendants (--max-cost).
struct CostCap {
  std::uint64_t job = 0;  // its number; 0: the job whose request holds the cap
  Amount amount;

  HANSA_FIELDS(job, amount)
  bool operator==(const CostCap&) const = default;
};

// The most cost caps that one job can have: its own, and those of its ancestors.
inline constexpr std::size_t cost_caps_max = 16;

// The terms of an award, and who pays. The host repeats it in the run's charge.
struct Agreement {
  Terms terms;
  std::string budget;
  Month month = 0;                      // of the award
  std::uint64_t family = 0;             // as in JobHome
  Signature signature;                  // the origin's signature; zero at home, and where the two sites share no list
  std::vector<CostCap> cost_caps = {};  // the caps that the run counts against, each with its job's number
  StoreId centre_store = {};            // of the centre that awards the run, since the run's id holds only an alias

  // The store that the site had when it awarded `run`.
  const StoreId& awarding_store(const RunKey& run) const {
    return centre_store.is_zero() ? run.job.store : centre_store;
  }

  HANSA_FIELDS(terms, budget, month, family, appended_group, signature, appended_group, cost_caps, appended_group,
               centre_store)
  bool operator==(const Agreement&) const = default;
};

// What a job has cost so far, over all its runs.
struct JobCost {
  Terms terms;  // of its last run; none before its first award
  std::string currency;
  MicroUnits billed_units = 0;  // of its last run
  Amount charged;
  Amount running;  // an estimate for the run that has no charge yet
  Amount set_aside;
  std::uint32_t runs_charged = 0;
  Duration billed_time{0};             // the sum over the charged runs
  Amount voucher_part{};               // the part of `charged` that vouchers pay
  std::optional<Amount> mean_price{};  // of its last run, once that has started

  bool operator==(const JobCost&) const = default;
};

}  // namespace hansa
