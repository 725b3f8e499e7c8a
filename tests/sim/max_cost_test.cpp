// --max-cost. Each run can cost 100 CNY, and costs 10 unless the test says otherwise.
#include "tests/sim/wishing_sites.hpp"

namespace hansa::test {
namespace {

struct MaxCost : WishingSites {
  const PlacementWishes at_away{.sites = {SiteName{"away"}}};

  static JobRequest each_run_within(std::int64_t most, JobRequest request = job()) {
    request.home.edit().run_cost_max = yuan(most);
    return request;
  }
};

TEST_F(MaxCost, AJobThatNoOfferKeepsWithinItWaitsAndSaysWhichTimeWouldDo) {
  start();
  const auto id = put(capped(job(), 50));
  pass(5s);
  EXPECT_EQ(reason_of_job(id), "max_cost");
  EXPECT_TRUE(to_text(view(id).next).ends_with("--time 0:00:50 would do")) << to_text(view(id).next);
  EXPECT_FALSE(best(capped(job(), 50)).chosen);
}

TEST_F(MaxCost, AnOfferWithinItWinsOverASoonerOne) {
  away_options.pools[0].price_per_unit_hour = 1800;
  start();
  EXPECT_EQ(best(capped(job(), 50)).site.value, "away");
  EXPECT_EQ(place_of(put(capped(job(), 50))), "away:cpu");
}

TEST_F(MaxCost, TasksShareItAlsoAcrossARestart) {
  start();
  const auto ids = tasks(put(capped(job(), 125), "1-9"), 9);
  pass(15s);
  federation.fall(home(), &sim::SimSite::crash);
  pass(3min);
  EXPECT_EQ(booked(ids), yuan(30));
  EXPECT_EQ(reason_of_job(ids.back()), "max_cost");
}

TEST_F(MaxCost, ALargeArrayShowsItsCostAndThatItWaitsForMoney) {
  start();
  const auto array = put(capped(job(at_away), 125), "1-1100");
  pass(5s);
  EXPECT_EQ(view(array).cost->set_aside, yuan(100));
  pass(10s);
  EXPECT_EQ(view(array).cost->charged, yuan(10));
  federation.fall(home(), &sim::SimSite::crash);
  pass(90s);
  EXPECT_EQ(view(array).cost->charged, yuan(30));
  EXPECT_EQ(to_word(view(array).next.code), "next_max_cost");
}

TEST_F(MaxCost, TheCostOfAnArrayCountsItsRunningTasksHereAndElsewhere) {
  plan.duration = 90s;
  start();
  for (const auto& request : {job(), job(at_away)}) {
    const auto array = put(request, "1-8");
    pass(80s);
    const auto seen = view(array);
    EXPECT_GT(seen.cost->running, yuan(75 * static_cast<std::int64_t>(seen.array_counts.at("RUNNING"))));
    pass(15s);
    EXPECT_EQ(view(array).cost->charged, yuan(720));
  }
}

TEST_F(MaxCost, TheCostSoFarIsShownAfterARestartBeforeTheHostReportsAgain) {
  plan.duration = 90s;
  start();
  const std::vector ids{put(job(at_away)), put(job(at_away), "1")};
  pass(50s);
  on_the_way = [](Message& message) { return !std::holds_alternative<Progress>(message); };
  federation.fall(home(), &sim::SimSite::crash);
  pass(10s);
  for (const auto& id : ids) {
    EXPECT_GT(view(id).cost->running, yuan(55));
    EXPECT_LT(view(id).cost->running, yuan(65));
  }
}

TEST_F(MaxCost, EveryRunCounts) {
  plan.duration = 90s;
  start();
  const auto id = put(capped(job(at_away), 130));
  for (int run = 0; run < 2; ++run) {
    pass(20s);
    act(JobAct::requeue, id);
  }
  pass(30s);
  EXPECT_EQ(charges(home(), id).size(), 2u);
  EXPECT_EQ(reason_of_job(id), "max_cost");
}

TEST_F(MaxCost, DescendantsShareItAndCannotRaiseIt) {
  plan.duration = 90s;
  start();
  const auto parent = put(capped(job(), 250));
  const auto child = put(capped(job(), 1000), "", parent);
  const auto grandchild = put(job(), "", child);
  pass(5s);
  EXPECT_EQ(view(child).state, "RUNNING");
  EXPECT_EQ(reason_of_job(grandchild), "max_cost");
}

TEST_F(MaxCost, AChildsOwnBindsItsDescendantsAlone) {
  plan.duration = 90s;
  start();
  const auto parent = put(capped(job(), 1000));
  const auto grandchild = put(job(), "", put(capped(job(), 150), "", parent));
  const auto sibling = put(job(), "", parent);
  pass(5s);
  EXPECT_EQ(reason_of_job(grandchild), "max_cost");
  EXPECT_EQ(view(sibling).state, "RUNNING");
}

TEST_F(MaxCost, AnOlderHostThatReportsMoreTimeThanTheLimitCannotPassIt) {
  on_the_way = [](Message& message) {
    as_an_older_host(message);
    if (auto* finished = std::get_if<Finished>(&message)) finished->outcome.usage.elapsed = 24h;
    return true;
  };
  start();
  const auto ids = tasks(put(capped(job(at_away), 250), "1-4"), 4);
  pass(2min);
  EXPECT_EQ(booked(ids), yuan(200));
}

TEST_F(MaxCost, AHostsCorrectionIsBookedOnlyWithinIt) {
  start();
  const auto ids = tasks(put(capped(job(at_away), 115), "1-2"), 2);
  pass(1min);
  const auto bill = close_bill(away()).name;
  for (const std::uint64_t charge : {1u, 2u}) must(away(), CorrectCharge{bill, charge, yuan(90), "more"});
  pass(5s);
  EXPECT_EQ(booked(ids), yuan(115));
}

TEST_F(MaxCost, WhatWasSpentSinceABackupStillCountsAfterARestore) {
  start();
  const auto array = put(capped(job(at_away), 125), "1-9");
  pass(2s);
  const auto backup = home().back_up();
  pass(2min);
  restore(home(), backup);
  for (const auto& task : tasks(array, 9))
    (void)ask(home(), root, ActOnJob{.act = JobAct::release, .job = {home().name(), task.number, task.task}});
  pass(5min);
  EXPECT_EQ(booked(tasks(array, 9)), yuan(30));
}

TEST_F(MaxCost, OfEachRunKeepsAllTasksFromADearerSite) {
  away_options.pools[0].price_per_unit_hour = 1800;
  start();
  EXPECT_EQ(best(each_run_within(50)).site.value, "away");
  const auto ids = tasks(put(each_run_within(50), "1-40"), 40);
  pass(3min);
  EXPECT_EQ(booked(ids), yuan(200));
}

TEST_F(MaxCost, OfEachRunLetsTheJobRunAgainAndSubmitOthers) {
  plan.duration = 90s;
  start();
  const auto id = put(each_run_within(100, job(at_away)));
  pass(20s);
  act(JobAct::requeue, id);
  pass(20s);
  const auto child = put(job(), "", id);
  pass(5s);
  EXPECT_EQ(view(id).state, "RUNNING");
  EXPECT_EQ(view(child).state, "RUNNING");
}

TEST_F(MaxCost, OfEachRunMayBeZeroAndOutlastsARestart) {
  start();
  const auto id = put(each_run_within(0));
  federation.fall(home(), &sim::SimSite::crash);
  pass(3min);
  EXPECT_EQ(reason_of_job(id), "max_cost");
  EXPECT_EQ(to_word(view(id).next.code), "next_run_cost");
}

}  // namespace
}  // namespace hansa::test
