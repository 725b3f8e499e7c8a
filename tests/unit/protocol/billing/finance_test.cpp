// What a finance office reads, what an operator is told to do, requested top-ups, and the report on lending.
#include <nlohmann/json.hpp>

#include "protocol/billing/finance/due_date.hpp"
#include "src/api/bills/json_billing.hpp"
#include "src/api/bills/lending_report.hpp"
#include "src/api/bills/paper.hpp"
#include "tests/unit/protocol/billing/companies.hpp"

namespace hansa::test {
namespace {

TEST(Paper, CapitalsHaveOneZeroForEachGap) {
  const std::pair<const char*, const char*> cases[] = {{"1409.50", "壹仟肆佰零玖元伍角"},
                                                       {"6007.14", "陆仟零柒元壹角肆分"},
                                                       {"1680.32", "壹仟陆佰捌拾元零叁角贰分"},
                                                       {"107000.53", "壹拾万柒仟元零伍角叁分"},
                                                       {"16409.02", "壹万陆仟肆佰零玖元零贰分"},
                                                       {"100000001", "壹亿零壹元整"},
                                                       {"100100010", "壹亿零壹拾万零壹拾元整"},
                                                       {"999999999999.995", "壹万亿元整"},
                                                       {"0.05", "伍分"},
                                                       {"-0.004", "零元整"},
                                                       {"-10", "负壹拾元整"}};
  for (const auto& [amount, words] : cases) EXPECT_EQ(billing::in_chinese_capitals(*parse_amount(amount)), words);
}

TEST(Paper, TaxIsWithinTheTotalAndPoolsAddUpToIt) {
  billing::Paper paper{.payment = {.tax_rate = 60'000}, .currency = "CNY"};
  for (const auto* pool : {"a", "b", "c"}) paper.add({.agreement = {.terms = {.pool = pool}}}, {33'334'000});
  const auto shown = billing::paper_json(paper);
  EXPECT_EQ(shown["pools"][0]["total"], "33.33");
  EXPECT_EQ(shown["rounding"], "0.01");
  EXPECT_EQ(shown["tax"], "5.66");
  EXPECT_EQ(shown["net"], "94.34");
  EXPECT_EQ(shown["total_in_capitals"], "人民币壹佰元整");
  EXPECT_EQ(billing::tax_within(yuan(-113'000'000'000), 130'000), yuan(-13'000'000'000));
}

TEST(Paper, ABillIsDueUntilTheEndOfItsIssuersDay) {
  const auto april = start_of_month(2026 * 12 + 3, 480), may = start_of_month(2026 * 12 + 4, 480);
  const billing::DueDate due(april, 29, 480);
  EXPECT_EQ(due.text(), "2026-04-30");
  EXPECT_FALSE(due.has_passed({may.unix_ms - 1}));
  EXPECT_TRUE(due.has_passed(may));
  EXPECT_FALSE(billing::DueDate(april, 0, 480).has_passed(may));
}

TEST(LendingReport, OwnPeopleEarnNothingAndUnknownPowerIsNotFree) {
  const Month april = 2026 * 12 + 3;
  const auto sum = [&](const char* origin, const char* budget, const char* pool, const char* currency, double kwh) {
    return UsageSum{.month = april,
                    .origin = {origin},
                    .budget = budget,
                    .pool = pool,
                    .booked = {yuan(100), currency},
                    .unit_hours = 72,
                    .kwh = kwh};
  };
  const auto shown = billing::lending_json(
      {.filter = {.host = {"here"}, .first_month = april, .last_month = april},
       .sums = {sum("here", "lab", "a", "CNY", 40), sum("here", "aaaaaaaa:main", "a", "CNY", 40),
                sum("far", "", "a", "CNY", 40), sum("far", "", "b", "CNY", 0), sum("far", "", "c", "USD", 40)},
       .report = {.currency = "CNY", .bids = {{april - 1, "a", {"far"}, 1}}, .pool_units = {{"a", 2}}},
       .power_price = 0.5,
       .now = start_of_month(april + 2, 0)});
  const auto& months = shown["months"];
  ASSERT_EQ(months.size(), 3u);
  EXPECT_EQ(months[0]["own_percent"], 5);
  EXPECT_EQ(months[0]["guest_percent"], 10);
  EXPECT_EQ(months[0]["after_power"], "160.00");
  EXPECT_TRUE(months[1]["power_cost"].is_null());
  EXPECT_TRUE(months[2]["power_cost"].is_null());
  EXPECT_EQ(shown["totals"][0]["earned"], "300.00");
}

struct Finance : Companies {
  std::string to_do(sim::SimSite& site, const Caller& caller) {
    std::string codes;
    const auto status = as<SiteStatus>(ask(site, caller, GetStatus{}));
    for (const auto& each : status.problems) codes.append(codes.empty() ? "" : " ").append(to_word(each.what.code));
    return codes;
  }
  std::string of_both() {
    const auto at_home = to_do(home(), root);
    return at_home + "|" + to_do(away(), root);
  }
  void switch_off_for(Duration time) {
    for (auto& site : federation.sites()) federation.crash(*site, &sim::SimSite::crash);
    pass(time);
    for (auto& site : federation.sites()) federation.start(*site);
    pass(30s);
  }
};

TEST_F(Finance, BothOperatorsAreToldOfABillUntilItIsSignedAndPaid) {
  away_options.controller.billing.payment.days = 1;
  start();
  run(job_at("away"));
  const auto name = close_bill(away()).name;
  must(away(), SignBill{name});
  EXPECT_EQ(of_both(), "bill_to_sign|bill_awaits_signature");
  EXPECT_EQ(to_do(home(), mei), "");
  must(home(), SignBill{name});
  EXPECT_EQ(of_both(), "|");
  switch_off_for(48h);
  must(away(), RecordPayment{name, yuan(4), "part"});
  EXPECT_EQ(of_both(), "bill_overdue|bill_not_received");
  must(away(), RecordPayment{name, {}, "rest"});
  EXPECT_EQ(of_both(), "|");
}

TEST_F(Finance, TermsOfPaymentAreSignedAndAddNoFieldToTheBillsFile) {
  away_options.controller.billing.payment = {.tax_number = "91A", .bank_account = "6222 0"};
  home_options.controller.billing.payment.tax_number = "91H";
  start();
  run(job_at("away"));
  const auto name = close_bill(away()).name;
  const auto bill = must(home(), ListBills{name}).bills.at(0).bill;
  EXPECT_EQ(billing::paper_of(bill).customer.tax_number, "91H");
  EXPECT_NE(bill.text.bytes.find("6222 0"), std::string::npos);
  EXPECT_EQ(billing::signed_bill_json(name, bill).dump().find("6222 0"), std::string::npos);
}

TEST_F(Finance, ACreditLimitIsNamedAtBothSitesWhileItHoldsAJob) {
  limits->credit = yuan(50).millionths;
  start();
  EXPECT_EQ(of_both(), "|");
  const auto id = run(job_at("away"));
  pass(11min);
  EXPECT_EQ(of_both(), "credit_holds_jobs|credit_holds_guests");
  limits->credit = yuan(500).millionths;
  pass(70s);
  EXPECT_EQ(view(id).state, "COMPLETED");
  EXPECT_EQ(of_both(), "|");
}

TEST_F(Finance, ARequestMovesNoMoneyAndOutlivesARestore) {
  open(0);
  const auto backup = home().back_up();
  for (const auto* reference : {"AAAAAAAAT1", "AAAAAAAAT1", ""})
    EXPECT_EQ(refusal_to(boss, RequestTopUp{acme, yuan(500), reference}), "none");
  EXPECT_EQ(refusal_to(boss, RequestTopUp{acme, yuan(7), "AAAAAAAAT1"}), "top_up_other_reference");
  must(home(), TopUp{acme, yuan(490), "aaaaaaaat1"});
  restore(home(), backup);
  pass(30s);
  const auto report = must(home(), ListTopUpRequests{acme});
  ASSERT_EQ(report.top_up_requests.size(), 1u);
  EXPECT_EQ(report.next_reference, "AAAAAAAAT3");
  EXPECT_EQ(budget().balance, yuan(490));
  EXPECT_EQ(to_do(home(), root), "top_ups_requested");
  must(home(), DismissTopUpRequest{acme, "AAAAAAAAT2"});
  crash_home();
  EXPECT_EQ(to_do(home(), root), "");
}

TEST_F(Finance, OnlyItsAdministratorRequestsAndOnlyFiveWait) {
  open(0);
  const RequestTopUp request{acme, yuan(5), ""};
  for (const auto& caller : {clerk, other_boss, mei}) EXPECT_EQ(refusal_to(caller, request), "billing_operators_only");
  EXPECT_EQ(refusal_to(boss, ListTopUpRequests{}), "billing_operators_only");
  for (int i = 0; i < 6; ++i) EXPECT_EQ(refusal_to(boss, request), i < 5 ? "none" : "top_ups_too_many");
}

TEST_F(Finance, ABidIsLostUnlessItsAwardComes) {
  start();
  run(job_at("away"));
  std::uint64_t dropped = 0;
  on_the_way = [&](Message& message) { return !std::holds_alternative<Bid>(message) || ++dropped > 1; };
  run(job_at("away"));
  pass(60s);
  must(away(), SetBudget{.name = "commit", .create = true, .members = std::vector<std::string>{"mei"}});
  switch_off_for(1s);
  const auto count = must(away(), ShowLending{}).bids.at(0);
  EXPECT_EQ(count.won, 2u);
  EXPECT_EQ(count.lost_free, 1u);
}

}  // namespace
}  // namespace hansa::test
