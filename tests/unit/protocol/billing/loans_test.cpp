#include <gtest/gtest.h>

#include "protocol/billing/books/pricing.hpp"

namespace hansa::billing {
namespace {

constexpr Loan ten_minutes_lent{
    .by_time = true, .notice = std::chrono::seconds(60), .least_run = std::chrono::seconds(600)};

Outcome preempted_after(std::int64_t noticed_s, std::int64_t ended_s, std::int32_t signal = 0) {
  return {.state = FinalState::preempted,
          .exit = {.signal = signal},
          .usage = {.elapsed = std::chrono::seconds(ended_s)},
          .started = {1'000},
          .noticed = {1'000 + 1'000 * noticed_s}};
}

double billed_for_loan_s(const Outcome& outcome, WallTime checkpoint = {}) {
  Charge charge{.agreement = {.terms = {.time_limit = std::chrono::hours(1), .loan = ten_minutes_lent}},
                .cause = cause_of(outcome)};
  measure(charge, outcome, {}, checkpoint);
  return hansa::seconds(charge.billed_time);
}

TEST(Loans, ARunPaysUpToItsNoticeOrItsLastSignOfLifeAndNothingWithinItsLeastRun) {
  EXPECT_EQ(billed_for_loan_s(preempted_after(600, 660)), 600);
  EXPECT_EQ(billed_for_loan_s(preempted_after(599, 659), {500'000}), 0);
  EXPECT_EQ(billed_for_loan_s({.state = FinalState::node_fail, .started = {1'000}}, {701'000}), 700);
  EXPECT_EQ(billed_for_loan_s({.usage = {.elapsed = std::chrono::seconds(5)}}), 5);
}

TEST(Loans, AHostBreaksItsTermsByAnEarlyNoticeOrAnEarlyKill) {
  EXPECT_TRUE(keeps_loan(ten_minutes_lent, preempted_after(600, 601)));
  EXPECT_TRUE(keeps_loan(ten_minutes_lent, preempted_after(600, 660, 9)));
  EXPECT_FALSE(keeps_loan(ten_minutes_lent, preempted_after(600, 610, 9)));
  EXPECT_FALSE(keeps_loan(ten_minutes_lent, preempted_after(500, 560)));
  EXPECT_FALSE(keeps_loan({}, preempted_after(600, 660)));
}

TEST(Loans, AnOriginTakesOnlyALoanThatItsJobWished) {
  EXPECT_TRUE(is_wished({}, {}));
  EXPECT_FALSE(is_wished(ten_minutes_lent, {}));
  EXPECT_TRUE(is_wished(ten_minutes_lent, {.reclaimable = {true, std::chrono::seconds(60)}}));
  EXPECT_FALSE(is_wished(ten_minutes_lent, {.reclaimable = {true, std::chrono::seconds(61)}}));
  EXPECT_FALSE(is_wished({true, Duration::max()}, {.reclaimable = {true}}));
}

}  // namespace
}  // namespace hansa::billing
