// A run pays for the hours in which it ran.
#include "protocol/billing/books/hourly_prices.hpp"

#include "hansa/types/rng.hpp"
#include "tests/sim/wishing_sites.hpp"

namespace hansa::test {
namespace {

// At both sites a card's second costs 1 CNY, and 0.25 from 22:20 on, which is in 400 s.
struct ByHour : WishingSites {
  ByHour() {
    home_options.pools = away_options.pools = {cards("a100", 3600)};
    for (auto* site : {&home_options, &away_options}) set_policy(*site, night_from(at_22_20, 0.25));
  }
  static JobRequest on_card(const std::string& site) { return job({.sites = {SiteName{site}}}, 1); }
  void fill(const std::string& site, Duration limit) {
    auto request = job({.sites = {SiteName{site}}}, 2);
    request.resources.time_limit = limit;
    put(request);
    pass(2s);
  }
  Charge queued_behind(const std::string& site, Duration limit) {
    fill(site, limit);
    const auto id = put(on_card(site));
    pass(30s);
    const auto row = charges(home(), id).at(0);
    EXPECT_EQ(row.fault, ChargeFault::none);
    EXPECT_EQ(view(id).cost->mean_price, row.charge.value.unit_price());
    return row.charge.value;
  }
};

TEST_F(ByHour, AJobThatStartsEarlierThanExpectedPaysThePriceOfThatHour) {
  start();
  for (const auto* site : {"home", "away"}) {
    const auto charge = queued_behind(site, 1h);
    EXPECT_EQ(charge.amount, yuan(10));
    EXPECT_EQ(charge.agreement.terms.most(), yuan(100));
  }
  pass(400s);
  for (const auto* site : {"home", "away"}) EXPECT_EQ(queued_behind(site, 12h).unit_price(), yuan(900));
}

TEST_F(ByHour, AnOlderOriginPaysThePriceOfTheExpectedStart) {
  on_the_way = [](Message& message) {
    if (auto* call = std::get_if<CallForBids>(&message)) call->hourly_prices = false;
    return true;
  };
  start();
  const auto charge = queued_behind("away", 1h);
  EXPECT_TRUE(charge.agreement.terms.hours.steps.empty());
  EXPECT_EQ(charge.unit_price(), yuan(900));
}

TEST_F(ByHour, ARunIntoTheNightPaysBothPricesAlsoAcrossARestart) {
  plan.duration = 80s;
  start();
  pass(350s);
  const auto id = put(on_card("away"));
  pass(5s);
  federation.fall(home(), &sim::SimSite::crash);
  pass(5min);
  const auto started = charges(home(), id).at(0).charge.value.started;
  const auto by_day = at_22_20 * 60.0 - static_cast<double>(started.unix_ms % 86'400'000) / 1000;
  EXPECT_EQ(booked({id}), amount_of(by_day + (80 - by_day) / 4));
}

TEST_F(ByHour, UnderMaxCostAJobWaitsForTheNightAlsoBehindAQueue) {
  start();
  auto request = capped(on_card("away"), 25);
  request.wishes.deadline = in(2h);
  const auto alone = put(request);
  fill("away", 10min);
  const auto queued = put(request);
  for (const auto& id : {alone, queued}) EXPECT_EQ(reason_of_job(id), "better_hour");
  pass(11min);
  EXPECT_EQ(booked({alone, queued}), yuan(5));
}

TEST_F(ByHour, ABidBelowAllItsHoursLoses) {
  on_the_way = [](Message& message) {
    if (auto* bid = std::get_if<Bid>(&message)) bid->terms.edit().price.amount = yuan(1);
    return true;
  };
  start();
  EXPECT_FALSE(best(on_card("away")).offers);
}

TEST(HourlyTerms, TheMostCoversEachExpectedStartAndBoundsAllOthers) {
  Rng rng(1);
  const auto below = [&](std::uint64_t end) { return static_cast<std::int64_t>(rng.below(end)); };
  for (int round = 0; round < 2000; ++round) {
    std::vector<PriceStep> steps;
    for (std::int64_t at = 0; at < 200'000; at += 1 + below(50'000)) steps.push_back({{at}, {below(90'000'000)}});
    Terms terms{.units = 8 * one_million, .time_limit = 60s};
    billing::set_hours(terms, steps, {1}, {50'000});
    const WallTime started{1 + below(100'000)};
    const Duration time = 1ms * (1 + below(60'000));
    const auto paid = cost_of(terms.mean_price(started, time), terms.units, time);
    EXPECT_LE(paid, terms.most());
    if (started.unix_ms > 50'000) continue;
    EXPECT_LE(cost_of(terms.hours.mean(started, time), terms.units, time), paid + Amount{1});
  }
}

}  // namespace
}  // namespace hansa::test
