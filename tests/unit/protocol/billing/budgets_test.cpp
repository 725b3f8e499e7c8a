// Which budget pays, what is set aside, and when a job waits.
#include "tests/unit/protocol/billing/paying_sites.hpp"

#include "messages/health.hpp"

namespace hansa::test {
namespace {

using BudgetRules = PayingSites;

TEST_F(BudgetRules, TheMostIsSetAsideAndTheRestReturnsWithTheCharge) {
  start();
  const auto id = submit(job_at("away"));
  submit(job_at("home"));
  pass(5s);
  EXPECT_EQ(lab().set_aside, yuan(200));
  EXPECT_GT(view(id).cost->running, yuan(4));
  pass(10s);
  EXPECT_EQ(lab().available, yuan(980));
  EXPECT_EQ(view(id).cost->charged, yuan(10));
}

TEST_F(BudgetRules, AJobSaysWhatIsMissingAndRunsSoonAfterATopUp) {
  start(70);
  const std::vector ids{submit(job_at("home")), submit(job_at("away"))};
  pass(20min);
  for (const auto& id : ids) {
    const auto job = view(id);
    EXPECT_EQ(to_text(job.reason), "Budget(lab)");
    EXPECT_EQ(job.next.text("missing"), "30.00 CNY");
    EXPECT_EQ(job.next.within("also").text("time"), "0:01:00");
  }
  must(home(), AddToBudget{"lab", yuan(130), "second"});
  pass(3s);
  for (const auto& id : ids) EXPECT_EQ(view(id).state, "RUNNING");
}

TEST_F(BudgetRules, AJobThatCannotPayCallsForBidsRarely) {
  start(70);
  submit(job_at("away"));
  pass(10min);
  EXPECT_LT(as<SiteFigures>(ask(home(), root, GetFigures{})).messages_sent.at("CallForBids"), 40u);
}

TEST_F(BudgetRules, AsManyTasksRunAsTheBudgetCovers) {
  start(250);
  as<Submitted>(ask(home(), mei, SubmitJobs{{{.request = job_at("away"), .array = *parse_array("1-20")}}}));
  pass(5s);
  EXPECT_EQ(lab().set_aside, yuan(200));
  EXPECT_EQ(lab().jobs_waiting, 18u);
  pass(200s);
  EXPECT_EQ(lab().charged, yuan(160));
  EXPECT_EQ(lab().jobs_waiting, 4u);
}

TEST_F(BudgetRules, AnOfferThatIsNotCoveredLosesToOneThatIs) {
  away_options.pools[0].price_per_unit_hour = 360;
  start(50);
  auto anywhere = job_at("home");
  anywhere.wishes = {};
  EXPECT_EQ(view(run(anywhere)).host.value, "away");
}

TEST_F(BudgetRules, AReferenceCountsOnce) {
  start();
  EXPECT_TRUE(must(home(), AddToBudget{"lab", yuan(1000), "first"}).repeated);
  EXPECT_EQ(refusal_of(home(), AddToBudget{"lab", yuan(1), "first"}), "reference_used");
  EXPECT_EQ(refusal_in(ask(home(), mei, billing_call(AddToBudget{"lab", yuan(1), "own"}))), "billing_operators_only");
  EXPECT_EQ(lab().balance, yuan(1000));
}

TEST_F(BudgetRules, ARunCountsInTheMonthOfItsAwardAndAnAllowanceLapses) {
  start(0);
  must(home(), SetBudget{.name = "lab", .monthly = yuan(150)});
  plan.duration = 50s;
  run(job_at("away"));
  const auto second = run(job_at("away"));
  EXPECT_EQ(view(second).state, "PENDING");
  home().clock().set_wall_error(31 * 24h);
  pass(12s);
  EXPECT_EQ(view(second).state, "RUNNING");
  pass(60s);
  EXPECT_EQ(lab().charged, yuan(100));
  EXPECT_EQ(lab().balance, yuan(100));
}

TEST_F(BudgetRules, OnlyMembersUseABudgetAndOtherAccountsFallToTheDefault) {
  home_options.controller.billing.budget_required = true;
  start();
  must(home(), SetBudget{.name = "other", .create = true, .accounts = std::vector<std::string>{"physics"}});
  EXPECT_EQ(refusal_in(try_submit(mei, job_at("home", "physics"))), "budget_not_yours");
  EXPECT_EQ(refusal_in(try_submit({.user = "mei", .kind = UserKind::namesake}, job_at("home", "lab"))),
            "budget_not_yours");
  const auto submitted = as<Submitted>(try_submit(mei, job_at("home", "unknown")));
  EXPECT_EQ(submitted.request->home->budget, "lab");
  EXPECT_EQ(submitted.budget_warnings.at(0).code, ReasonCode::account_not_a_budget);
  must(home(), SetBudget{.name = "lab", .closed = true});
  EXPECT_EQ(refusal_in(try_submit(mei, job_at("home", "lab"))), "budget_closed");
  EXPECT_EQ(refusal_in(try_submit(mei, job_at("home"))), "budget_closed");
  EXPECT_EQ(refusal_in(try_submit({.user = "mei", .kind = UserKind::namesake}, job_at("home"))), "budget_required");
  pass(15s);
  EXPECT_EQ(view(submitted.jobs.at(0)).state, "COMPLETED");
}

TEST_F(BudgetRules, DescendantsKeepTheBudgetAndShareOneCap) {
  limits->descendants = yuan(105).millionths;
  start();
  must(home(),
       SetBudget{.name = "other", .create = true, .members = std::vector<std::string>{"mei"}, .is_default = true});
  Caller inside{.user = "mei", .job = submit(job_at("away", "lab"))};
  EXPECT_EQ(refusal_in(try_submit(inside, job_at("home", "other"))), "budget_is_inherited");
  inside.job = as<Submitted>(try_submit(inside, job_at("home"))).jobs.at(0);
  const auto grandchild = as<Submitted>(try_submit(inside, job_at("home"))).jobs.at(0);
  pass(15s);
  federation.fall(home(), &sim::SimSite::crash);
  pass(15s);
  EXPECT_EQ(to_text(view(grandchild).reason), "DescendantsCost");
  EXPECT_EQ(lab().charged, yuan(20));
}

TEST_F(BudgetRules, MembersAreWarnedBeforeItRunsOut) {
  start(100);
  EXPECT_FALSE(lab().low);
  plan.duration = 95s;
  submit(job_at("home"));
  pass(100s);
  EXPECT_EQ(as<Submitted>(try_submit(mei, job_at("home"))).budget_warnings.at(0).text("balance"), "5.00 CNY");
}

TEST_F(BudgetRules, AWriteOffFreesOnlyGivenUpRunsAndALateChargeIsStillBooked) {
  start();
  const auto id = submit(job_at("away"));
  pass(2s);
  federation.network().cut(home().name(), away().name());
  pass(60s);
  EXPECT_EQ(must(home(), WriteOff{"lab"}).written_off, yuan(0));
  act(JobAct::rerun, id);
  EXPECT_EQ(must(home(), WriteOff{"lab"}).written_off, yuan(100));
  federation.network().heal_all();
  pass(120s);
  EXPECT_EQ(lab().charged, yuan(20));
  EXPECT_EQ(lab().set_aside, yuan(0));
}

TEST_F(BudgetRules, ARestoredOriginWaitsForItsPeersAndGetsEverythingBack) {
  start();
  const auto backup = home().back_up();
  must(home(), AddToBudget{"lab", yuan(500), "second"});
  run(job_at("home"));
  run(job_at("away"));
  plan.duration = 90s;
  run(job_at("away"));
  federation.network().cut(home().name(), away().name());
  restore(home(), backup);
  plan.duration = 1s;
  const auto id = run(job_at("home"));
  EXPECT_EQ(view(id).next.code, ReasonCode::charges_awaited);
  EXPECT_EQ(refusal_of(home(), CloseBills{}), "charges_awaited");
  federation.network().heal_all();
  pass(15s);
  EXPECT_EQ(lab().set_aside, yuan(100));
  pass(60s);
  EXPECT_EQ(lab().available, yuan(1500 - 10 - 10 - 90 - 1));
}

}  // namespace
}  // namespace hansa::test
