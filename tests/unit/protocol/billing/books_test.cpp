// Refunds, references, and what is set aside.
#include "tests/unit/protocol/billing/companies.hpp"

namespace hansa::test {
namespace {

struct Books : Companies {
  RefundCharge refund(const JobId& id, std::int64_t amount, const std::string& why = "slow") {
    return {{home().name(), id.number}, yuan(amount), why};
  }
};

TEST_F(Books, ARefundReturnsToBothPayersOnceAndOutlastsARestore) {
  open();
  add(voucher(50, 100));
  const auto backup = home().back_up();
  const auto id = run_as(boss, "home");
  EXPECT_EQ(refusal_to(boss, refund(id, 4)), "billing_operators_only");
  for (const bool repeated : {false, true}) EXPECT_EQ(must(home(), refund(id, 4)).repeated, repeated);
  EXPECT_EQ(refusal_of(home(), refund(id, 7)), "refund_too_large");
  EXPECT_EQ(refusal_of(home(), refund(id, -1)), "amount_out_of_range");
  EXPECT_EQ(voucher_part(id), yuan(3));
  restore(home(), backup);
  EXPECT_EQ(budget().balance, yuan(997));
  EXPECT_TRUE(must(home(), refund(id, 4)).repeated);
  const auto lines = charges(home(), id);
  EXPECT_TRUE(lines.at(1).charge.value.corrects == lines.at(0).charge.value.id);
}

TEST_F(Books, OnlyItsHostRefundsARunAndNeedsNoBillForIt) {
  start();
  const auto id = submit(job_at("away"));
  EXPECT_EQ(refusal_of(away(), refund(id, 1)), "refund_no_charge");
  pass(7s);
  act(JobAct::requeue, id);
  pass(60s);
  const auto cost = lab().charged;
  EXPECT_EQ(refusal_of(home(), refund(id, 12)), "refund_at_host");
  for (const bool repeated : {false, true}) EXPECT_EQ(must(away(), refund(id, 12)).repeated, repeated);
  EXPECT_EQ(lab().charged, cost - yuan(12));
  EXPECT_EQ(charges(home(), id).size(), 4u);
}

TEST_F(Books, ALaterIncreaseCountsInTheMonthOfTheAward) {
  start(0);
  must(home(), SetBudget{.name = "lab", .monthly = yuan(100)});
  const auto id = run(job_at("away"));
  for (auto& site : federation.sites()) site->clock().skip(20 * 24h);
  pass(30s);
  must(away(), CorrectCharge{close_bill(away()).name, 1, yuan(5), "why"});
  for (auto* site : {&home(), &away()}) EXPECT_EQ(charges(*site, id).at(1).month, this_month() - 1);
  EXPECT_EQ(lab().charged, yuan(15));
  EXPECT_EQ(lab().available, yuan(100));
}

TEST_F(Books, ReferencesThatDifferByCaseOrWidthAreOnePayment) {
  open();
  EXPECT_TRUE(must(home(), TopUp{acme, yuan(1000), "Ｆｉrst"}).repeated);
  EXPECT_EQ(refusal_of(home(), AddToBudget{"lab", yuan(5), "FIRST"}), "reference_used");
  EXPECT_FALSE(must(home(), AddToBudget{"lab", yuan(5), "FIRST 2"}).repeated);
  run(job_at("away"));
  const auto bill = close_bill(away()).name;
  must(away(), RecordPayment{bill, yuan(2), "工行 Ü-1"});
  EXPECT_TRUE(must(away(), RecordPayment{bill, yuan(2), "工行　ü－１"}).repeated);
  EXPECT_FALSE(must(away(), RecordPayment{bill, yuan(2), "农行 Ü-1"}).repeated);
}

TEST_F(Books, RefundsKeepTheirTimesAndEqualLinesWhenTheyReturnBehindANewerCharge) {
  open();
  const auto backup = home().back_up();
  const auto id = submit(job_at("home"));
  pass(7s);
  act(JobAct::requeue, id);
  pass(60s);
  for (const auto amount : {12, 2}) must(home(), refund(id, amount));
  const auto lines = [&] {
    std::vector<std::pair<std::int64_t, Amount>> all;
    for (const auto& row : charges(home(), id)) all.emplace_back(row.charge.value.written.unix_ms, row.paid());
    return all;
  };
  const auto before = lines();
  on_the_way = [](Message& message) { return !std::holds_alternative<Charges>(message); };
  restore(home(), backup);
  auto newer = job_at("home");
  newer.user = root.user;
  const auto other = as<Submitted>(try_submit(root, newer)).jobs.at(0);
  pass(15s);
  EXPECT_EQ(charges(home(), other).size(), 1u);
  on_the_way = [](Message&) { return true; };
  pass(2min);
  auto after = lines();
  if (other.number == id.number) after.erase(after.begin());
  EXPECT_EQ(after, before);
  EXPECT_TRUE(must(home(), refund(id, 2)).repeated);
}

TEST_F(Books, ACompanysFreeRunAtHomeReturnsAfterARestore) {
  home_options.pools[0].price_per_unit_hour = 0;
  open();
  const auto backup = home().back_up();
  const auto id = run_as(boss, "home");
  restore(home(), backup);
  EXPECT_EQ(charges(home(), id).size(), 1u);
}

TEST_F(Books, AVouchersPartReturnsThoughTheBackupHadPromisedTheWholeCap) {
  open();
  add(voucher(30, 30));
  plan.duration = 95s;
  const auto longer = run_as(boss);
  const auto backup = home().back_up();
  plan.duration = 10s;
  const auto id = run_as(boss, "home");
  restore(home(), backup);
  pass(2min);
  EXPECT_EQ(charges(home(), id).at(0).subsidy.amount, yuan(3));
  EXPECT_EQ(charges(home(), longer).at(0).subsidy.amount, yuan(27));
}

TEST_F(Books, AVouchersPartReturnsThoughItNeededAHostsRefund) {
  open();
  add(voucher(30, 3));
  const auto first = run_as(boss);
  const auto backup = home().back_up();
  must(away(), refund(first, 10));
  const auto id = run_as(boss, "home");
  restore(home(), backup);
  EXPECT_EQ(charges(home(), id).at(0).subsidy.amount, yuan(3));
}

TEST_F(Books, RmbIsCny) {
  away_options.controller.billing.currency = "RMB";
  start();
  EXPECT_EQ(format_money(charges(home(), run(job_at("away"))).at(0).booked), "10.00 CNY");
}

TEST_F(Books, AVouchersPartIsNotSetAsideAndKeepsTheCapFromNoRunThatEnds) {
  open();
  add(voucher(30, 30));
  plan.duration = 50s;
  const auto longer = run_as(boss);
  EXPECT_EQ(budget().set_aside, yuan(70));
  plan.duration = 10s;
  EXPECT_EQ(voucher_part(run_as(boss)), yuan(3));
  pass(30s);
  EXPECT_EQ(voucher_part(longer), yuan(15));
  EXPECT_EQ(budget().available, yuan(1000 - 42));
}

TEST_F(Books, OnlyLeavingTheLastBudgetEndsAUsersLimit) {
  using Names = std::vector<std::string>;
  start();
  must(home(), SetBudget{.name = "other", .create = true, .members = Names{"mei", "ana", "li"}});
  EXPECT_EQ(must(home(), SetBudget{.name = "other", .members = Names{"li"}}).unlimited, Names{"ana"});
}

}  // namespace
}  // namespace hansa::test
