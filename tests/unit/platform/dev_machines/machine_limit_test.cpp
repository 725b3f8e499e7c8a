#include "src/platform/dev_machines/machine_limit.hpp"

#include <gtest/gtest.h>

namespace hansa::dev_machines {
namespace {

using namespace std::chrono_literals;

// One site, which offers 10 an hour at once unless `change` says otherwise.
Duration limit_for_an_hour(const std::function<void(Duration, QuoteLine&)>& change, std::int64_t balance = 2'000) {
  const auto ask = [&](Duration limit) -> Result<Quote> {
    QuoteLine line{.offers = true, .price_per_hour = 10, .chosen = true};
    change(limit, line);
    return Quote{.lines = {line}, .budget = "main", .available = {Amount{balance * one_million}, "CNY"}};
  };
  return choose_limit(1h, ask)->limit;
}

TEST(MachineLimit, IsADayOrWhatAFifthOfTheBudgetCoversAndNeverLessThanTheChosenTime) {
  const auto as_it_is = [](Duration, QuoteLine&) {};
  EXPECT_EQ(limit_for_an_hour(as_it_is), 24h);
  EXPECT_EQ(limit_for_an_hour(as_it_is, 125), 150min);
  EXPECT_EQ(limit_for_an_hour(as_it_is, 15), 1h);
  EXPECT_EQ(limit_for_an_hour(as_it_is, -5), 1h);
}

TEST(MachineLimit, IsHalvedUntilAHostTakesItWithoutALaterStartOrAHigherPrice) {
  EXPECT_EQ(limit_for_an_hour([](Duration limit, QuoteLine& line) { line.offers = limit <= 10h; }), 6h);
  EXPECT_EQ(limit_for_an_hour([](Duration limit, QuoteLine& line) { line.start = limit > 4h ? 5h : 0h; }), 3h);
  EXPECT_EQ(limit_for_an_hour([](Duration limit, QuoteLine& line) { line.price_per_hour += limit > 1h ? 1 : 0; }), 1h);
}

TEST(MachineLimit, IsTheChosenTimeWhenNoSiteOffersIt) {
  EXPECT_EQ(limit_for_an_hour([](Duration, QuoteLine& line) { line.offers = line.chosen = false; }), 1h);
}

}  // namespace
}  // namespace hansa::dev_machines
