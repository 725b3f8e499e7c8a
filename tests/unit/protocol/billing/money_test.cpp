// Amounts, months, and what a run is billed for.
#include "protocol/billing/books/pricing.hpp"
#include "src/base/keys/sodium_signatures.hpp"
#include "tests/unit/protocol/billing/paying_sites.hpp"

namespace hansa::test {
namespace {

TEST(Amounts, AreReadAndWrittenExactly) {
  for (const auto* text : {"0.00", "-0.50", "12.003125", "999999999999.999999"})
    EXPECT_EQ(format_amount(*parse_amount(text)), text);
  for (const auto* text : {"", "-", ".", "1e3", "1,5", "1.2.3", "0.0000001", "1000000000000", "nan"})
    EXPECT_FALSE(parse_amount(text).ok()) << text;
  EXPECT_EQ(rounded_to_cents({5'000}), Amount{10'000});
  EXPECT_EQ(rounded_to_cents({-14'999}), Amount{-10'000});
}

TEST(Amounts, SaturateInsteadOfOverflowing) {
  EXPECT_GT(Amount{INT64_MAX} + Amount{INT64_MAX}, amount_max);
  EXPECT_LT(Amount{INT64_MIN} - amount_max, Amount{});
  EXPECT_EQ(cost_of({INT64_MAX}, INT64_MAX, forever), amount_max);
  EXPECT_EQ(cost_of(amount_of(6.8), 8 * one_million, 13s), Amount{196'444});
}

TEST(Months, EndAtMidnightOfTheSitesOffset) {
  const auto january = start_of_month(2027 * 12, 8 * 60);
  EXPECT_EQ(format_utc_seconds(january), "2026-12-31T16:00:00Z");
  EXPECT_EQ(format_month(month_of(january, 8 * 60)), "2027-01");
  EXPECT_EQ(format_month(month_of({january.unix_ms - 1}, 8 * 60)), "2026-12");
}

TEST(BilledUnits, AreTheLargestShareOfEachNode) {
  const Pool pool{.name = "a100", .nodes = 4, .per_node = {8, 128, 1024}};
  EXPECT_EQ(billing::billed_units(pool, {2, {1, 1, 1}}), 2 * one_million);
  EXPECT_EQ(billing::billed_units(pool, {1, {0, 8, 0}}), one_million / 2);
  EXPECT_EQ(billing::billed_units(pool, {1, {1, 1, 1024}}), 8 * one_million);
}

TEST(BilledTime, FollowsTheCauseOfTheEnd) {
  const auto billed = [](FinalState state, ReasonId why, Duration elapsed, WallTime checkpoint) {
    const Outcome outcome{.state = state, .usage = {.elapsed = elapsed}, .reason = why, .started = {1'000}};
    Charge charge{.agreement = {.terms = {.time_limit = 60s}}, .cause = billing::cause_of(outcome)};
    billing::measure(charge, outcome, {}, checkpoint);
    return charge.billed_time / 1s;
  };
  EXPECT_EQ(billed(FinalState::timeout, ReasonCode::time_limit, 90s, {}), 60);
  EXPECT_EQ(billed(FinalState::failed, ReasonCode::wrapper_killed, 13s, {}), 13);
  EXPECT_EQ(billed(FinalState::cancelled, ReasonCode::cancelled, 30s, {}), 30);
  EXPECT_EQ(billed(FinalState::cancelled, ReasonCode::slurm_cancelled, 30s, {}), 0);
  EXPECT_EQ(billed(FinalState::preempted, ReasonCode::none, 30s, {}), 0);
  EXPECT_EQ(billed(FinalState::node_fail, ReasonCode::none, 30s, {21'000}), 20);
}

TEST(SealedCopies, OpenOnlyUnchangedAndWithTheSitesOwnKey) {
  SiteKeys keys;
  const SodiumSignatures own(keys);
  keys.identity_secret.bytes[0] ^= 1;
  auto sealed = own.seal("a top-up");
  EXPECT_EQ(sealed.find("top-up"), std::string::npos);
  EXPECT_EQ(own.unseal(sealed), "a top-up");
  EXPECT_FALSE(SodiumSignatures(keys).unseal(sealed));
  sealed.back() ^= 1;
  EXPECT_FALSE(own.unseal(sealed));
  EXPECT_FALSE(own.unseal("short"));
}

}  // namespace
}  // namespace hansa::test
