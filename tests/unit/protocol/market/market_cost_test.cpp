// How a job without a wish weighs time against money.
#include "tests/unit/protocol/market/helpers.hpp"

namespace hansa::market_test {
namespace {

// The parameter is the worth of the currency.
class Weighing : public MarketTest, public testing::WithParamInterface<double> {
 protected:
  struct Offer {
    double price = 0;
    Duration start{0};
  };

  // Where a job of eight hours goes: "home", "a" or "b".
  std::string choice(Offer home, const std::vector<Offer>& offers) {
    const std::vector<std::string> names{"a", "b"};
    for (std::size_t i = 0; i < offers.size(); ++i) site(names[i], 4, 32);
    request.resources.time_limit = std::chrono::hours(8);
    view.home[job(1)] = at(0) + home.start;
    market.place(now_at(0), {.job = job(1), .request = request, .home = at_home(home)});
    const auto call = call_in(tick(0)).call;
    for (std::size_t i = 0; i < offers.size(); ++i) {
      auto answer = bid(call, {i + 1}, offers[i].start);
      answer.price_per_hour = offers[i].price * GetParam();
      hear(names[i], answer);
    }
    const auto verdict = only_verdict();
    return verdict.kind == VerdictKind::home ? "home" : verdict.site.value;
  }
  static HomeOffer at_home(Offer offer) {
    return {.start = at(0) + offer.start, .pool = "a100", .price_per_hour = offer.price * GetParam()};
  }

  JobRequest request = gpus(8);
};

TEST_P(Weighing, TenMinutesAreNotWorthThreeTimesThePrice) {
  EXPECT_EQ(choice({24, minutes(10)}, {{76}}), "home");
}

TEST_P(Weighing, HalfTheTimeIsWorthATenthMore) {
  EXPECT_EQ(choice({24, minutes(240)}, {{26.4}}), "a");
}

TEST_P(Weighing, AFreeHomeOverflowsToTheOfferThatGivesMostForItsMoney) {
  EXPECT_EQ(choice({0, minutes(60)}, {{76}, {24, minutes(10)}}), "b");
}

TEST_P(Weighing, ACheapOfferThatIsLaterThanAFreeHomeStopsNoOverflow) {
  EXPECT_EQ(choice({0, minutes(60)}, {{76}, {24, minutes(90)}}), "a");
}

TEST_P(Weighing, AFreeHomeKeepsAJobThatWouldGainLessThanTheLeastGain) {
  EXPECT_EQ(choice({0, seconds(20)}, {{1}}), "home");
}

TEST_P(Weighing, AJobThatNamesFastestPaysASecondForEachUnitOfMoney) {
  request.wishes.names_fastest = true;
  EXPECT_EQ(choice({24, minutes(10)}, {{76}}), GetParam() <= 1 ? "a" : "home");
}

TEST_P(Weighing, ADearHomeCallsNoJobBackFromACheapQueueThatSoonStartsIt) {
  request.resources.time_limit = std::chrono::hours(8);
  EXPECT_TRUE(market.is_too_dear(at(0), request, at_home({76}), at_home({24, minutes(10)}), {}));
  EXPECT_FALSE(market.is_too_dear(at(0), request, at_home({76}), at_home({24, minutes(2'000)}), {}));
}

INSTANTIATE_TEST_SUITE_P(InAnyCurrency, Weighing, testing::Values(0.001, 1, 1'000));

}  // namespace
}  // namespace hansa::market_test
