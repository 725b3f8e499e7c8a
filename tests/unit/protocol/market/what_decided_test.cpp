// The sentence on a choice names what decided it.
#include "protocol/market/what_decided.hpp"

#include "messages/outlook.hpp"
#include "tests/unit/protocol/market/helpers.hpp"

namespace hansa::market_test {
namespace {

class Deciding : public MarketTest {
 protected:
  struct Offer {
    double price = 0;
    Duration start{0};
  };

  // The sentence for a job of one hour, for which the sites "a" and "b" bid.
  std::string how(std::optional<Offer> home, const std::vector<Offer>& offers) {
    const std::vector<std::string> names{"a", "b"};
    for (std::size_t i = 0; i < offers.size(); ++i) site(names[i], 4, 32);
    request.resources.time_limit = minutes(60);
    PlaceOrder order{.job = job(1), .request = request};
    if (home) {
      order.home = HomeOffer{.start = at(0) + home->start, .pool = "a100", .price_per_hour = home->price};
      view.home[job(1)] = order.home->start;
    }
    market.place(now_at(0), order);
    const auto call = call_in(tick(0)).call;
    for (std::size_t i = 0; i < offers.size(); ++i) {
      auto answer = bid(call, {i + 1}, offers[i].start);
      answer.price_per_hour = offers[i].price;
      hear(names[i], answer);
    }
    const auto verdict = only_verdict();
    return verdict.explanation ? to_text(verdict.explanation->how) : "";
  }

  static bool has(const std::string& sentence, std::string_view words) { return sentence.contains(words); }

  ReasonId decided_by(const ScoreCard& winner, const ScoreCard& loser) const {
    return what_decided({.option = {}, .card = winner}, {.option = {}, .card = loser}, request, "CNY").code;
  }

  JobRequest request = gpus(8);
};

TEST_F(Deciding, AnEarlierStartIsToldByBothStarts) {
  EXPECT_EQ(how(Offer{10, minutes(30)}, {{10}}), "a would start it in 0.0 s, this site in 30 min");
}

TEST_F(Deciding, HoursOfWaitingOutweighALowerPrice) {
  EXPECT_EQ(how(Offer{20, minutes(180)}, {{10}}), "a would start it in 0.0 s, this site in 3 h 0 min");
}

TEST_F(Deciding, AJobThatLeavesForALowerPriceIsToldBothCosts) {
  EXPECT_EQ(how(Offer{20, minutes(1)}, {{10}}),
            "a would start it in 0.0 s; the price decided: at most 10.00 at a, against 20.00 at wujiang");
}

TEST_F(Deciding, AJobThatStaysForALowerPriceIsToldBothCosts) {
  EXPECT_EQ(how(Offer{10, minutes(10)}, {{30}}),
            "a would start it in 0.0 s; the price decided: at most 10.00 at wujiang, against 30.00 at a");
}

TEST_F(Deciding, WithoutAHomeTheBestBidIsComparedWithTheNext) {
  EXPECT_PRED2(has, how(std::nullopt, {{10, minutes(20)}, {10, minutes(5)}}), "the start decided: b is ");
}

TEST_F(Deciding, ASingleBidIsCalledTheOnlyOne) {
  EXPECT_EQ(how(std::nullopt, {{10}}), "a would start it in 0.0 s; no other site made a usable offer");
}

TEST_F(Deciding, TheCheapestOfOneOfferIsCalledTheOnlyOneAndItsCostIsInCents) {
  request.wishes.prefer = Prefer::cheapest;
  EXPECT_EQ(how(std::nullopt, {{19.52056}}),
            "a is the cheapest: 19.52 in its pool a100; no other site made a usable offer");
}

TEST_F(Deciding, AWaitingJobIsToldItsOwnPlaceInTheQueue) {
  site("a", 4, 0, 7'200);
  place(1, gpus(8), minutes(10), true);
  ASSERT_TRUE(tick(0).empty());
  view.home[job(1)] = at(5'000) + minutes(60);
  time_ms = 5'000;
  if (digest("a", 32)) market.picture_improved(at(5'000));
  hear("a", bid(call_in(tick(5'000)).call, {1}));
  const auto verdict = only_verdict();
  ASSERT_TRUE(verdict.explanation);
  EXPECT_EQ(to_text(verdict.explanation->how), "a would start it in 0.0 s, this site in 60 min");
}

TEST_F(Deciding, TheTermWithTheLargestLeadDecides) {
  const ScoreCard winner{{{"start", 0}, {"run", 100}}};
  EXPECT_EQ(decided_by(winner, {{{"start", 60}, {"run", 200}}}), ReasonCode::decided_by_speed);
  EXPECT_EQ(decided_by(winner, {{{"start", 60}, {"transfer", 60}, {"run", 200}}}), ReasonCode::decided_by_start);
  EXPECT_EQ(decided_by(winner, {{{"run", 100}, {"reputation", 30}}}), ReasonCode::decided_by_promises);
  EXPECT_EQ(decided_by(winner, {{{"run", 100}, {"preference", 60}}}), ReasonCode::decided_by_model);
}

TEST_F(Deciding, ALeadOfMillisecondsDecidesNothing) {
  EXPECT_EQ(decided_by({{{"start", 0}, {"run", 100}}}, {{{"start", 0.002}, {"run", 100}}}), ReasonCode::offers_alike);
}

TEST_F(Deciding, AnOfferThatIsNoCheaperDoesNotWinByItsPrice) {
  EXPECT_EQ(decided_by({{{"start", 0}, {"price", 10}}}, {{{"start", 60}, {"price", 900}}}),
            ReasonCode::decided_by_start);
}

TEST_F(Deciding, AMissedDeadlineComesBeforeAllTerms) {
  const ScoreCard late{.terms = {{"start", 600}, {"run", 100}}, .before_terms = {.drawback = Drawback::late}};
  EXPECT_EQ(decided_by({{{"start", 0}, {"run", 100}}}, late), ReasonCode::decided_by_deadline);
}

}  // namespace
}  // namespace hansa::market_test
