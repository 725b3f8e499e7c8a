// Both sites lose the charge of a run, which its host takes up and charges again (B25a).
#include "tests/unit/protocol/billing/paying_sites.hpp"

namespace hansa::test {
namespace {

struct ChargedAgain : PayingSites {
  JobId id;
  sim::DiskImage host_before, origin_with_first, host_with_second;

  void SetUp() override {
    away_options.spares_runs = true;
    // So the run stays in its folder.
    on_the_way = [](Message& message) {
      return !std::holds_alternative<FinishedAck>(message) && !std::holds_alternative<OutputsAck>(message);
    };
    start();
    host_before = away().back_up();
    id = submit(job_at("away"));
    pass(5s);
    const auto origin_before = home().back_up();
    pass(15s);
    origin_with_first = home().back_up();
    restore_both(host_before, origin_before);
    host_with_second = away().back_up();
    restore_both(host_with_second, origin_with_first);
  }
  void restore_both(const sim::DiskImage& host, const sim::DiskImage& origin) {
    federation.crash(away(), &sim::SimSite::crash);
    restore(home(), origin);
    restore(away(), host);
    pass(1min);
  }
  void expect_one_price_in(std::size_t lines) {
    for (auto* site : {&home(), &away()}) {
      Amount sum;
      for (const auto& row : charges(*site, id)) sum += row.charge.value.amount;
      EXPECT_EQ(sum, yuan(10));
      EXPECT_EQ(charges(*site, id).size(), lines);
    }
    EXPECT_EQ(lab().charged, yuan(10));
  }
};

TEST_F(ChargedAgain, AHostThatWasRestoredTwiceWithdrawsTheSecondChargeOnce) {
  expect_one_price_in(3);
  restore(away(), host_before);
  pass(1min);
  expect_one_price_in(3);
}

TEST_F(ChargedAgain, AWithdrawalThatWasWrittenTwiceIsTakenBack) {
  const auto origin_with_withdrawal = home().back_up();
  restore_both(host_with_second, origin_with_first);
  restore(home(), origin_with_withdrawal);
  pass(1min);
  expect_one_price_in(5);
}

}  // namespace
}  // namespace hansa::test
