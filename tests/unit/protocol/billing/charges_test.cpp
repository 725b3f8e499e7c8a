// What each run is charged, also beside sites that keep no lists.
#include "tests/unit/protocol/billing/paying_sites.hpp"

namespace hansa::test {
namespace {

using RunCharges = PayingSites;

TEST_F(RunCharges, EachRunOfARequeuedJobIsChargedWithoutItsGraceTime) {
  start();
  plan = {.duration = 30s, .ignores_term = true};
  const auto id = run(job_at("away"));
  act(JobAct::requeue, id);
  pass(60s);
  const auto rows = charges(home(), id);
  ASSERT_EQ(rows.size(), 2u);
  EXPECT_NEAR(seconds(rows[0].charge.value.billed_time), 15, 0.5);
  EXPECT_NEAR(seconds(rows[0].charge.value.usage.elapsed), 17, 0.5);
  EXPECT_EQ(view(id).cost->charged, rows[0].booked.amount + yuan(30));
  EXPECT_TRUE(charges(away(), id).at(1).charge == rows[1].charge);
}

TEST_F(RunCharges, OnlyTheHostsOperatorCancelsAGuestAndItsRunIsFree) {
  start();
  plan.duration = 90s;
  auto request = job_at("away");
  request.resources.per_node.cores = 3;
  const auto id = run(request);
  const ActOnJob cancel{.job = {home().name(), id.number}, .reason = "smoke"};
  EXPECT_EQ(as<JobView>(ask(away(), root, GetJob{cancel.job})).request->resources.per_node.cores, 3u);
  EXPECT_EQ(refusal_in(ask(away(), mei, cancel)), "operators_only");
  EXPECT_EQ(refusal_in(ask(away(), {.user = "mei", .sees_others = false}, cancel)), "job_elsewhere");
  EXPECT_EQ(refusal_in(ask(home(), mei, cancel)), "operators_only") << "a reason is an operator's";
  EXPECT_EQ(refusal_in(ask(away(), root, cancel)), "none");
  pass(10s);
  EXPECT_EQ(charges(home(), id).at(0).charge.value.cause, ChargeCause::cancelled_at_host);
  EXPECT_EQ(lab().charged + lab().set_aside, yuan(0));
}

TEST_F(RunCharges, ARunThatLostItsLeaseIsCharged) {
  start();
  plan.duration = 90s;
  auto leased = job_at("away");
  leased.on_partition = OnPartition::rerun;
  leased.lease = 40s;
  const auto id = run(leased);
  federation.network().cut(home().name(), away().name());
  pass(70s);
  EXPECT_EQ(lab().set_aside, yuan(100));
  federation.network().heal_all();
  pass(5s);
  EXPECT_EQ(charges(home(), id).at(0).charge.value.cause, ChargeCause::lease_over);
  EXPECT_GT(lab().charged, yuan(40));
}

TEST_F(RunCharges, ARunThatNeverStartedHasNoChargeAndReleasesItsMoney) {
  start();
  plan.wrapper_delay = 60s;
  const auto id = run(job_at("away"));
  EXPECT_EQ(lab().set_aside, yuan(100));
  act(JobAct::cancel, id);
  EXPECT_EQ(lab().available, yuan(1000));
  EXPECT_TRUE(charges(away(), id).empty());
}

TEST_F(RunCharges, ARangeOfNodesIsQuotedForTheMostAndChargedForWhatItTook) {
  start(10'000);
  auto range = job_at("away");
  range.resources.per_node.cores = 4;
  submit(range);
  range.resources.spread = {.nodes_max = 4, .grows = true};
  EXPECT_EQ(as<Quote>(ask(home(), mei, QuoteJob{range})).lines.at(0).terms.most(), yuan(1600));
  EXPECT_EQ(view(run(range)).cost->charged, yuan(3L * 4 * 10));
}

TEST_F(RunCharges, ABidInAnotherCurrencyIsPassedOver) {
  away_options.controller.billing.currency = "EUR";
  start();
  EXPECT_EQ(as<Quote>(ask(home(), mei, QuoteJob{job_at("away")})).lines.at(0).reason.code, ReasonCode::other_currency);
  EXPECT_EQ(view(run(job_at("away"))).epoch, 0u);
}

TEST_F(RunCharges, ABidWhoseTermsAskMoreThanItsPriceIsPassedOver) {
  start();
  on_the_way = [](Message& message) {
    if (auto* bid = std::get_if<Bid>(&message)) bid->price_per_hour /= 2;
    return true;
  };
  EXPECT_EQ(view(run(job_at("away"))).epoch, 0u);
}

TEST_F(RunCharges, WithoutSharedTermsEachSideKeepsAndBillsAListOfItsOwn) {
  start();
  on_the_way = [](Message& message) {  // as an older site sends and reads it
    if (auto* bid = std::get_if<Bid>(&message)) bid->terms = {};
    return true;
  };
  const auto id = run(job_at("away"));
  EXPECT_EQ(charges(home(), id).at(0).kind, ListKind::origin_only);
  EXPECT_EQ(charges(away(), id).at(0).kind, ListKind::host_only);
  EXPECT_EQ(lab().available, yuan(990));
  for (auto* site : {&home(), &away()}) EXPECT_EQ(close_bill(*site).bill.text.value.sum, yuan(10));
}

TEST_F(RunCharges, ALongListReturnsToARestoredHost) {
  start(100'000);
  const auto backup = away().back_up();
  plan.duration = 1s;
  as<Submitted>(ask(home(), mei, SubmitJobs{{{.request = job_at("away"), .array = *parse_array("1-300")}}}));
  pass(120s);
  restore(away(), backup);
  EXPECT_EQ(close_bill(away()).bill.text.value.sum, yuan(300));
}

TEST_F(RunCharges, AHostWithAnEmptyDiskAsksForItsListsThoughNobodyAsksIt) {
  start();
  const auto id = run(job_at("away"));
  on_the_way = [](Message& message) {
    const auto* question = std::get_if<AskCharges>(&message);
    return question == nullptr || question->heads.empty();
  };
  federation.crash(away(), &sim::SimSite::crash);
  away().lose_disk();
  federation.start(away());
  pass(60s);
  EXPECT_EQ(charges(away(), id).size(), 1U);
}

struct DoubledCharge : PayingSites {};

TEST_F(DoubledCharge, TheHostWithdrawsItOnceAndTheBudgetPaysOnce) {
  away_options.spares_runs = true;
  on_the_way = [](Message& message) { return !std::holds_alternative<OutputsAck>(message); };
  start();
  const auto empty_host = away().back_up();
  const auto id = submit(job_at("away"));
  pass(5s);
  const auto uncharged = home().back_up();
  pass(15s);
  const auto charged = home().back_up();
  const auto cost = charges(home(), id).at(0).booked.amount;
  ASSERT_GT(cost, Amount{});
  const auto restore_and_expect = [&](sim::SimSite& site, const sim::DiskImage& backup, std::size_t lines) {
    restore(site, backup);
    pass(2min);
    for (auto* each : {&home(), &away()}) {
      Amount asked, booked;
      for (const auto& row : charges(*each, id)) {
        asked += row.charge.value.amount;
        booked += row.booked.amount;
      }
      EXPECT_EQ(charges(*each, id).size(), lines);
      EXPECT_EQ(asked, cost);
      EXPECT_EQ(booked, cost);
    }
  };
  federation.crash(away(), &sim::SimSite::crash);
  away().restore(empty_host);
  restore(home(), uncharged);
  federation.start(away());
  pass(2min);
  ASSERT_EQ(charges(home(), id).size(), 1u);
  const auto charged_again = home().back_up();

  restore_and_expect(home(), charged, 3);
  restore_and_expect(home(), charged_again, 3);
  restore_and_expect(away(), empty_host, 3);
}

}  // namespace
}  // namespace hansa::test
