// A peer's terms with prices by hour, and a platform's price list.
#include <fuzzer/FuzzedDataProvider.h>

#include "protocol/billing/books/hourly_prices.hpp"
#include "protocol/billing/selling/sale_rules.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace hansa;

namespace {

// Of any size, so that small ones are as likely as large ones.
std::int64_t any_number(FuzzedDataProvider& input) {
  const auto shift = input.ConsumeIntegralInRange(0, 63);
  return static_cast<std::int64_t>(input.ConsumeIntegral<std::uint64_t>() >> shift);
}

Terms any_terms(FuzzedDataProvider& input) {
  Terms terms{.price = {.amount = {any_number(input)}},
              .units = any_number(input),
              .time_limit = std::clamp(Duration(any_number(input)), Duration{1}, forever),
              .pool = "pool",
              .model = input.ConsumeRandomLengthString(16),
              .loan = {.by_time = input.ConsumeBool()}};
  terms.hours.dearest = {any_number(input)};
  while (input.ConsumeBool()) terms.hours.steps.push_back({{any_number(input)}, {any_number(input)}});
  return terms;
}

// Within the limits that a site checks before it keeps one.
SellingPrices any_price_list(FuzzedDataProvider& input) {
  const auto up_to = [&](std::int64_t most) {
    return Amount{input.ConsumeIntegralInRange<std::int64_t>(0, most * one_million)};
  };
  SellingPrices prices{.reclaimable_discount = up_to(100), .discounts = {{"org", up_to(100)}}};
  if (input.ConsumeBool()) prices.margin = up_to(1'000);
  while (input.ConsumeBool()) prices.list[input.ConsumeRandomLengthString(16)] = up_to(one_million);
  return prices;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  FuzzedDataProvider input(data, size);
  const auto terms = any_terms(input);
  const WallTime start{any_number(input)};
  (void)terms.mean_price(start, Duration(any_number(input)));
  if (!billing::has_sound_hours(terms) || terms.units < 0 || terms.price.amount < Amount{}) return 0;
  const auto sold = billing::selling_terms(any_price_list(input), "org", terms).value_or(terms);
  fuzz::promise(billing::has_sound_hours(sold), "sound terms are sold on sound terms");
  const auto time = std::clamp(Duration(any_number(input)), Duration{0}, terms.time_limit);
  const auto cost = cost_of(sold.mean_price(start, time), sold.units, time);
  fuzz::promise(cost >= Amount{} && cost <= sold.most(), "a run costs at most what was set aside");
  fuzz::promise(billing::worst_for_budget(terms, sold).bought <= terms.most(), "a host gets at most its terms");
  return 0;
}
