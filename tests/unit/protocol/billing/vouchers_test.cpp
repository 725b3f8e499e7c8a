// How a charge is split between an organisation and a city.
#include "protocol/billing/budgets/vouchers.hpp"

#include "hansa/types/rng.hpp"
#include "tests/unit/protocol/billing/companies.hpp"

namespace hansa::test {
namespace {

using VoucherRules = Companies;

TEST_F(VoucherRules, ItPaysItsPercentageUntilItsCapIsReached) {
  open();
  const auto earlier = run_as(boss);
  add(voucher(30, 7));
  for (const auto& [site, part] : {std::pair("away", 3), {"home", 3}, {"away", 1}, {"away", 0}}) {
    EXPECT_EQ(voucher_part(run_as(boss, site)), yuan(part));
    crash_home();
    add(voucher(30, 7));
  }
  EXPECT_EQ(voucher_part(earlier), yuan(0));
  EXPECT_EQ(budget().balance, yuan(1000 - 50 + 7));
}

TEST_F(VoucherRules, OfSeveralThatApplyOnlyTheOneThatPaysMostIsUsed) {
  open();
  auto other_model = voucher(90, 100), later = voucher(80, 100), billed = voucher(50, 6), foreign = voucher(70, 100);
  other_model.models = {"a100"};
  ++later.first_month;
  billed.billed_only = true;
  billed.models = {"a100", "CPU"};
  foreign.organisation = rival;
  for (const auto& each : {other_model, later, billed, foreign, voucher(20, 100)}) add(each);
  for (const auto& [site, part] : {std::pair("home", 2), {"away", 5}, {"away", 2}})
    EXPECT_EQ(voucher_part(run_as(boss, site)), yuan(part));
}

TEST_F(VoucherRules, ABalanceNeedsOnlyItsOwnPartAndThePromiseOutlastsAWithdrawal) {
  open(70);
  plan.duration = 200s;
  const auto job = run_as(boss);
  EXPECT_EQ(view(job).state, "PENDING");
  const auto id = add(voucher(30, 40));
  pass(15s);
  crash_home();
  EXPECT_EQ(must(home(), WithdrawVoucher{id}).vouchers.at(0).left, yuan(10));
  pass(200s);
  EXPECT_EQ(voucher_part(job), yuan(30));
  EXPECT_EQ(budget().balance, yuan(0));
  must(home(), TopUp{acme, yuan(100), "second"});
  plan.duration = 10s;
  add(voucher(30, 40));
  EXPECT_EQ(voucher_part(run_as(boss)), yuan(0));
}

TEST_F(VoucherRules, RunsAtOnceNeverPassTheCapOrTheBalance) {
  open(400);
  const auto id = add(voucher(60, 333));
  Rng rng(3);
  for (int round = 0; round < 30; ++round) {
    plan.duration = std::chrono::milliseconds(1 + rng.below(99'000));
    run_as(boss, round % 2 == 0 ? "home" : "away");
    EXPECT_GE(budget().available, yuan(0));
  }
  pass(300s);
  const auto used = must(home(), ListVouchers{id}).vouchers.at(0).record.used;
  EXPECT_EQ(used.at(billing::year_of(this_month())), yuan(333));
}

TEST_F(VoucherRules, ACorrectionIsSharedByBothPayers) {
  open();
  add(voucher(50, 8));
  const auto job = run_as(boss);
  const auto bill = close_bill(away()).name;
  int cost = 10;
  for (const auto& [difference, part] : {std::pair(-4, 3), {14, 8}, {-2, 8}, {-18, 0}}) {
    must(away(), CorrectCharge{bill, 1, yuan(difference), "why"});
    cost += difference;
    EXPECT_EQ(voucher_part(job), yuan(part));
    EXPECT_EQ(budget().charged, yuan(cost - part));
  }
}

TEST_F(VoucherRules, ARunAndItsRefundCountInTheYearOfItsAward) {
  open();
  const billing::Context site{.crypto = home_key};
  billing::Vouchers vouchers(site);
  Effects out;
  const Month december = billing::year_of(this_month()) * 12 + 11;
  vouchers.put(City{.key = city.identity(), .changed = {1}}, out);
  vouchers.put(VoucherRecord{.id = "v", .voucher = billing::sign_voucher(voucher(50, 5), city)}, out);
  const auto part_in = [&](Month month) {
    return vouchers.for_run({.budget = acme + ":main", .month = month}, true, {yuan(20), yuan(20)});
  };
  const ChargeRow over_new_year{.month = december + 1, .booked = {yuan(20)}, .subsidy = part_in(december)};
  vouchers.book(over_new_year, out);
  EXPECT_EQ(part_in(december).amount, yuan(0));
  vouchers.book({.month = december + 1, .subsidy = vouchers.for_correction({over_new_year}, {yuan(-14), yuan(-14)})},
                out);
  EXPECT_EQ(part_in(december).amount, yuan(2));
  EXPECT_EQ(part_in(december + 1).amount, yuan(5));
  EXPECT_EQ(part_in(december + 13).amount, yuan(0));
}

TEST_F(VoucherRules, OnlyATrustedCitysVoucherForThisPlatformCounts) {
  open();
  const auto refusal_with = [&](const std::function<void(Voucher&)>& change) {
    auto text = voucher(30, 100);
    change(text);
    return refusal_to(boss, AddVoucher{billing::sign_voucher(text, city)});
  };
  EXPECT_EQ(refusal_with([&](Voucher& v) { v.origin_key = away_key.identity(); }), "voucher_foreign");
  EXPECT_EQ(refusal_with([&](Voucher& v) { v.organisation = rival; }), "voucher_foreign");
  EXPECT_EQ(refusal_with([&](Voucher& v) { v.city_key = away_key.identity(); }), "voucher_invalid");
  EXPECT_EQ(refusal_with([](Voucher& v) { v.basis_points = 10'001; }), "voucher_invalid");
  EXPECT_EQ(refusal_with([](Voucher& v) { v.cap.currency = "EUR"; }), "voucher_currency");
  EXPECT_EQ(refusal_with([](Voucher& v) { v.last_month = --v.first_month; }), "voucher_expired");
  EXPECT_EQ(refusal_with([](Voucher&) {}), "none");
  must(home(), SetCity{{.key = city.identity(), .trusted = false}});
  EXPECT_EQ(refusal_with([](Voucher& v) { v.reference = "second"; }), "city_not_trusted");
  EXPECT_EQ(voucher_part(run_as(boss)), yuan(0));
}

}  // namespace
}  // namespace hansa::test
