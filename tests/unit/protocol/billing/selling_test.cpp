// A platform's own prices. At the hosts, a job can cost 100 CNY and costs 10.
#include "protocol/billing/billing.hpp"
#include "src/api/bills/claim_file.hpp"
#include "tests/sim/wishing_sites.hpp"
#include "tests/unit/protocol/billing/companies.hpp"

namespace hansa::test {
namespace {

struct OwnPrices : Companies {
  void set(const SetSelling& change) { must(home(), change); }
  JobRequest order(const std::string& site = "away") {
    auto request = job_at(site);
    request.user = boss.user;
    return request;
  }
  QuoteLine quoted(const std::string& site) {
    const auto lines = as<Quote>(ask(home(), boss, QuoteJob{order(site)})).lines;
    return *std::ranges::find(lines, SiteName{site}, &QuoteLine::site);
  }
  Amount paid(const JobId& id) { return view(id).cost->charged; }
  void next_midnight() {
    const Duration shown = std::chrono::milliseconds(home().clock().both().wall.unix_ms) % 24h;
    for (auto& site : federation.sites()) site->clock().skip(24h - shown);
    pass(5s);
  }
  void store(std::uint64_t gib) { must(home(), ChargeStorage{{{acme, gib << 30}}}); }
};

TEST_F(OwnPrices, ACompanyPaysTheMarginLessItsDiscountAndTheHostGetsItsOwnPrice) {
  open();
  must(home(), TopUp{rival, yuan(1000), "first"});
  set({.margin = yuan(50), .discounts = {{acme, yuan(20)}}});
  for (const auto* site : {"home", "away"}) {
    EXPECT_EQ(quoted(site).terms.most(), yuan(120));
    EXPECT_EQ(quoted(site).figures.cost, yuan(120));
    EXPECT_EQ(quoted(site).price_per_hour, 4320);
    EXPECT_EQ(paid(run_as(boss, site)), yuan(12));
  }
  EXPECT_EQ(paid(run_as(other_boss)), yuan(15));
  EXPECT_EQ(paid(run(job_at("away"))), yuan(10)) << "local users buy nothing of the platform";
  EXPECT_EQ(budget().balance, yuan(976));
  EXPECT_EQ(close_bill(away()).bill.text.value.sum, yuan(30));
}

TEST_F(OwnPrices, TheBalanceAndBothCostLimitsCountTheSellingPrice) {
  open(149);
  set({.margin = yuan(50)});
  const auto job = run_as(boss);
  EXPECT_EQ(to_word(view(job).reason.code), "budget");
  must(home(), TopUp{acme, yuan(1000), "second"});
  auto capped = order(), limited = order();
  capped.home.edit().cost_caps = {{.amount = yuan(149)}};
  limited.home.edit().run_cost_max = yuan(149);
  for (const auto& request : {capped, limited}) {
    const auto id = as<Submitted>(try_submit(boss, request)).jobs.at(0);
    pass(15s);
    EXPECT_EQ(to_word(view(id).reason.code), "max_cost");
  }
  EXPECT_EQ(paid(job), yuan(15));
}

TEST_F(OwnPrices, OffersAboveTheListLoseUntilTheOperatorAllowsALoss) {
  open();
  set({.list = {{"a100", yuan(1)}}});
  EXPECT_EQ(to_word(quoted("away").reason.code), "model_not_sold");
  set({.list = {{"cpu", yuan(1800)}}});
  std::vector<JobId> jobs;
  for (const auto* site : {"home", "away"}) {
    EXPECT_EQ(to_word(quoted(site).reason.code), "above_selling_price");
    EXPECT_FALSE(quoted(site).chosen);
    jobs.push_back(run_as(boss, site));
    EXPECT_EQ(to_word(view(jobs.back()).next.code), "next_not_sold");
  }
  EXPECT_EQ(budget().jobs_waiting, 0u);
  add(voucher(100, 1000));
  set({.allows_loss = true});
  pass(15s);
  for (const auto& job : jobs) {
    EXPECT_EQ(charges(home(), job).at(0).margin, yuan(-5));
    EXPECT_EQ(voucher_part(job), yuan(5));
  }
}

TEST_F(OwnPrices, TheListHoldsAtAFreeHostThatSendsNoTerms) {
  away_options.pools[0].price_per_unit_hour = 0;
  away_options.controller.billing.currency = "";
  open();
  const auto backup = home().back_up();
  set({.list = {{"cpu", yuan(7200)}}});
  EXPECT_EQ(quoted("away").terms.most(), yuan(200));
  EXPECT_EQ(paid(run_as(boss)), yuan(20));
  restore(home(), backup);
  pass(30s);
  EXPECT_EQ(budget().charged, yuan(20));
}

TEST_F(OwnPrices, AReclaimableRunGetsItsDiscountOffTheListAndAWholeNameGoesFirst) {
  open();
  set({.list = {{"a100", yuan(1)}, {"nvidia-a100", yuan(10)}}, .reclaimable_discount = yuan(40)});
  const Terms lent{.pool = "gpu", .model = "nvidia-a100", .loan = {.by_time = true, .notice = 20s}};
  EXPECT_EQ(home().controller().books().budgets.selling().terms_for(acme, lent)->price.amount, yuan(6));
}

TEST_F(OwnPrices, ThePriceOfTheAwardOutlastsNewPricesAndARestore) {
  home_options.spares_runs = true;
  open();
  const auto backup = home().back_up();
  run_as(boss);
  plan.duration = 90s;
  run_as(boss);
  set({.margin = yuan(50)});
  run_as(boss);
  run_as(boss, "home");
  set({.margin = yuan(300)});
  crash_home();
  EXPECT_EQ(budget().set_aside, yuan(400));
  restore(home(), backup);
  pass(200s);
  EXPECT_EQ(budget().charged, yuan(10 + 90 + 135 + 135));
  EXPECT_EQ(must(home(), ShowSelling{}).selling.margin, yuan(300));
}

TEST_F(OwnPrices, ARunAtHomeThatIsOlderThanTheBackupKeepsItsPrice) {
  home_options.spares_runs = true;
  open();
  plan.duration = 90s;
  set({.margin = yuan(50)});
  run_as(boss, "home");
  set({.margin = yuan(300)});
  restore(home(), home().back_up());
  pass(200s);
  EXPECT_EQ(budget().charged, yuan(135));
}

TEST_F(OwnPrices, CorrectionsArePassedOnInProportionAndARefundIsAtTheCompanysPrice) {
  open();
  set({.margin = yuan(50)});
  const auto far = run_as(boss), near = run_as(boss, "home");
  set({.removes_margin = true});
  const auto bill = close_bill(away()).name;
  for (const auto& [difference, sum] : {std::pair(-4, 9), {14, 30}, {-20, 0}}) {
    must(away(), CorrectCharge{bill, 1, yuan(difference), "why"});
    EXPECT_EQ(paid(far), yuan(sum));
  }
  const RefundCharge refund{{home().name(), near.number}, yuan(12), "slow"};
  must(home(), refund);
  EXPECT_TRUE(must(home(), refund).repeated);
  EXPECT_EQ(charges(home(), near).at(1).margin, yuan(-4));
  EXPECT_EQ(budget().charged, yuan(3));
}

TEST_F(OwnPrices, OnlyAVoucherThatSaysSoPaysOnTheMarginAndTheCityChecksThat) {
  open();
  set({.margin = yuan(100)});
  auto text = voucher(30, 1000);
  for (const bool covers : {false, true}) {
    text.covers_margin = covers;
    add(text);
    const auto row = charges(home(), run_as(boss, "home")).at(0);
    EXPECT_EQ(row.subsidy.amount, yuan(covers ? 6 : 3));
    const billing::Claim claim{.voucher = billing::sign_voucher(text, city),
                               .first_month = this_month(),
                               .last_month = this_month(),
                               .runs = {{{row.charge, yuan(6), row.margin}}}};
    const auto read = billing::read_claim_file(billing::claim_file(claim, home_key), city);
    ASSERT_TRUE(read.ok());
    EXPECT_EQ(billing::ClaimCheck(city.identity(), {}, city).add(*read).ok(), covers);
  }
}

TEST_F(OwnPrices, ARentalKeepsThePriceOfItsAcceptanceAndItsRunsAreFree) {
  for (auto* site : {&home_options, &away_options}) site->controller.labels.emplace_back(rentals_label);
  open(1200);
  const auto backup = home().back_up();
  must(away(), OfferRental{{"home"}, "cpu", 2, "tomorrow", 3, yuan(1)});
  const AcceptRental accept{.name = "away-r1", .organisation = acme};
  set({.list = {{"cpu", Amount{1}}}});
  EXPECT_EQ(refusal_of(home(), accept), "above_selling_price");
  set({.list = {{"cpu", yuan(3)}}});
  EXPECT_EQ(refusal_of(home(), accept), "rental_not_covered");
  set({.list = {{"cpu", yuan(2)}}});
  must(home(), accept);
  set({.list = {{"cpu", yuan(9)}}});
  restore(home(), backup);
  pass(30s);
  EXPECT_EQ(budget().set_aside, yuan(1152));
  next_midnight();
  EXPECT_EQ(view(run_as(boss)).state, "COMPLETED");
  next_midnight();
  const auto seen = as<BillingAnswer>(ask(home(), boss, billing_call(ListRentals{}))).report->rentals.at(0);
  EXPECT_EQ(seen.contract.offer.value.day.price.amount, yuan(2));
  EXPECT_EQ(seen.charged, yuan(384));
  EXPECT_EQ(budget().charged, yuan(384));
}

TEST_F(OwnPrices, ARestoreDoesNotSetAVouchersPartAsideFromTheBalance) {
  for (auto* site : {&home_options, &away_options}) site->controller.labels.emplace_back(rentals_label);
  open(1200);
  const auto backup = home().back_up();
  add(voucher(50, 1000));
  set({.list = {{"cpu", yuan(2)}}});
  must(away(), OfferRental{{"home"}, "cpu", 2, "tomorrow", 3, yuan(1)});
  must(home(), AcceptRental{.name = "away-r1", .organisation = acme});
  EXPECT_EQ(budget().set_aside, yuan(1152 - 288));
  restore(home(), backup);
  pass(30s);
  EXPECT_EQ(budget().set_aside, yuan(1152 - 288));
}

TEST_F(OwnPrices, StorageIsChargedOnceADayAndWhatTheBalanceLacksIsOwed) {
  open(10);
  const auto backup = home().back_up();
  auto generous = voucher(50, 1000);
  generous.covers_margin = true;
  add(generous);
  set({.storage_price = yuan(2), .free_gib = yuan(5)});
  for (const std::uint64_t gib : {5, 8, 8}) store(gib);
  EXPECT_EQ(budget().balance, yuan(4));
  next_midnight();
  store(8);
  restore(home(), backup);
  pass(30s);
  store(8);
  EXPECT_EQ(budget().balance, yuan(0));
  EXPECT_EQ(must(home(), TopUp{acme, yuan(10), "second"}).storage.owed, yuan(2));
  next_midnight();
  store(0);
  EXPECT_EQ(budget().balance, yuan(8));
}

// From 22:20 on, which is in 400 s, a core costs three times as much.
TEST_F(OwnPrices, ARunThatIsLateEnoughForADearHourIsTakenBackAlsoAfterARestart) {
  for (auto* site : {&home_options, &away_options}) {
    site->pools[0].nodes = site->pools[0].per_node.cores = 1;
    WishingSites::set_policy(*site, night_from(WishingSites::at_22_20, 3));
  }
  open();
  set({.list = {{"cpu", yuan(7200)}}});
  must(home(), AddToBudget{"lab", yuan(100'000), "more"});
  plan.duration = 59s;
  std::vector<JobId> jobs;
  for (const auto* site : {"home", "away"}) {
    auto brief = job_at(site);
    brief.resources.time_limit = 60s;
    submit(brief);
    jobs.push_back(run_as(boss, site));
  }
  EXPECT_EQ(budget().set_aside, yuan(400));
  for (auto& site : federation.sites()) site->clock().skip(250s);
  crash_home();
  pass(10min);
  EXPECT_EQ(budget().available, yuan(1000));
  for (const auto& job : jobs) EXPECT_EQ(to_word(view(job).next.code), "next_not_sold");
  set({.allows_loss = true});
  pass(2min);
  for (const auto& job : jobs) EXPECT_EQ(charges(home(), job).at(0).margin, yuan(-59));
}

TEST_F(OwnPrices, DaysWithoutAMeasurementAreChargedInTheirMonthsButNotThoseWithinTheFreeAmount) {
  open();
  const auto backup = home().back_up();
  set({.storage_price = yuan(2), .free_gib = yuan(5)});
  for (const std::uint64_t gib : {8, 5, 5, 8}) {
    next_midnight();
    store(gib);
  }
  EXPECT_EQ(budget().charged, yuan(12));
  for (auto& site : federation.sites()) site->clock().skip(15 * 24h);  // from 18 November
  restore(home(), backup);
  pass(30s);
  for (int again = 0; again < 2; ++again) store(8);
  EXPECT_EQ(budget().charged, yuan(12 + 90));
  EXPECT_EQ(budget().charged_this_month, yuan(18));
}

TEST_F(OwnPrices, AQuoteInsideAJobDoesNotTellWhichCapCoversTheSellingPrice) {
  open();
  set({.margin = yuan(50)});
  plan.duration = 90s;
  auto inside = boss;
  inside.job = run_as(boss);
  inside.family_only = true;
  const auto chosen = [&](const Caller& caller) {
    const auto quote = as<Quote>(ask(home(), caller, QuoteJob{WishingSites::capped(order(), 149)}));
    return std::ranges::count(quote.lines, true, &QuoteLine::chosen);
  };
  EXPECT_EQ(chosen(boss), 0);
  EXPECT_EQ(chosen(inside), 1);
}

TEST_F(OwnPrices, OnlyOperatorsSetThemAndOnlyWithinTheirRanges) {
  open();
  EXPECT_EQ(refusal_to(boss, ShowSelling{}), "billing_operators_only");
  EXPECT_EQ(refusal_to(boss, SetSelling{}), "billing_operators_only");
  for (const auto& change : {SetSelling{.margin = yuan(-1)}, SetSelling{.list = {{"cpu", amount_max}}},
                             SetSelling{.discounts = {{acme, yuan(101)}}}, SetSelling{.free_gib = yuan(-1)}})
    EXPECT_EQ(refusal_of(home(), change), "amount_out_of_range");
  EXPECT_TRUE(must(home(), ShowSelling{}).selling == SellingPrices{});
}

}  // namespace
}  // namespace hansa::test
