// The cheapest, the greenest, and deadlines.
#include "tests/sim/wishing_sites.hpp"

namespace hansa::test {
namespace {

const PlacementWishes cheapest{.prefer = Prefer::cheapest};

// The dearest pools have the highest peak speed.
struct Cheapest : WishingSites {
  Cheapest() {
    home_options.pools = {cards("h800", 1008, 990), cards("a100", 720, 312)};
    away_options.pools = {cards("h100", 900, 990), cards("v100", 360, 125)};
  }
};

TEST_F(Cheapest, AQuoteShowsEachPoolOfEachSiteAndTheJobGoesWhereItSays) {
  start();
  std::map<std::uint32_t, std::string> ranked;
  for (const auto& line : quote(job(cheapest, 1)).lines)
    ranked[line.rank] = line.pool + " " + format_amount(line.figures.cost) + (line.chosen ? " <-" : "");
  EXPECT_EQ(ranked, (decltype(ranked){{1, "v100 10.00 <-"}, {2, "a100 20.00"}, {3, "h100 25.00"}, {4, "h800 28.00"}}));
  EXPECT_EQ(place_of(put(job(cheapest, 1))), "away:v100");
}

TEST_F(Cheapest, ASecondPoolOfTheOwnSiteCompetes) {
  home_options.pools[1].price_per_unit_hour = 359.99;
  start();
  EXPECT_EQ(place_of(put(job(cheapest, 1))), "home:a100");
}

TEST_F(Cheapest, AModelIsFasterWhereTheJobSaysSo) {
  start();
  const auto request = job({.prefer = Prefer::cheapest, .speeds = {{"h100", 4}}}, 1);
  EXPECT_EQ(format_amount(best(request).figures.cost), "6.25");
  EXPECT_EQ(place_of(put(request)), "away:h100");
}

TEST_F(Cheapest, AJobThatAsksForComputeIsFasterWhereItGetsMore) {
  start();
  auto request = job(cheapest);
  request.resources.pflops = 0.125;
  EXPECT_EQ(best(request).pool, "h100");
}

TEST_F(Cheapest, ThreeRunsOnEachOfTwoModelsShowWhichIsFasterAlsoAfterARestart) {
  start();
  const auto run_on = [&](const char* model, Duration time) {
    auto request = job({}, 1);
    request.resources.models = {model};
    plan.duration = time;
    put(request);
    pass(15s);
  };
  for (const auto time : {12s, 12s, 12s}) run_on("v100", time);
  for (const auto time : {3s, 3s}) run_on("h100", time);
  EXPECT_EQ(best(job(cheapest, 1)).pool, "v100");
  run_on("h100", 3s);
  federation.fall(home(), &sim::SimSite::crash);
  pass(30s);
  EXPECT_EQ(best(job(cheapest, 1)).figures.speed, 4);
  auto other = job(cheapest, 1);
  other.name = "other";
  EXPECT_EQ(best(other).pool, "v100");
}

TEST_F(Cheapest, TasksQueueAtTheCheapestPoolThoughOthersAreFree) {
  start();
  const auto array = put(job(cheapest, 1), "1-6");
  pass(40s);
  for (const auto& task : tasks(array, 6)) EXPECT_EQ(place_of(task), "away:v100");
}

TEST_F(Cheapest, EqualCostsGoByTheEarliestEnd) {
  home_options.pools = away_options.pools = {cards("a100", 720)};
  plan.duration = 90s;
  start();
  EXPECT_EQ(place_of(put(job(cheapest, 2))), "home:a100");
  EXPECT_EQ(view(put(job(cheapest, 2))).host.value, "away");
}

TEST_F(Cheapest, AnOlderHostCompetesWithItsOneBid) {
  away_options.pools = {cards("v100", 360)};
  on_the_way = [](Message& message) { return as_an_older_host(message), true; };
  start();
  EXPECT_EQ(place_of(put(job(cheapest, 1))), "away:v100");
}

struct Greenest : WishingSites {
  Greenest() {
    home_options.pools = {cards("a100", 360, 312, 360)};
    away_options.pools = {cards("a100", 720, 312, 720)};
    home_options.controller.billing.carbon_by_hour = {600};
    away_options.controller.billing.carbon_by_hour = {150};
  }
};

TEST_F(Greenest, WattsTimesCarbonDecideAndTheChargeCarriesTheEstimateToTheOrigin) {
  start();
  const auto request = job({.greenest = true}, 1);
  EXPECT_NEAR(best(request).figures.energy.co2_kg, 0.003, 1e-9);
  const auto id = put(request);
  EXPECT_EQ(place_of(id), "away:a100");
  const auto energy = charges(home(), id).at(0).charge.value.energy;
  EXPECT_NEAR(energy.kwh, 0.002, 1e-6);
  EXPECT_NEAR(energy.co2_kg, 0.0003, 1e-6);
}

TEST_F(Greenest, ASiteThatNamesNoCarbonComesLast) {
  away_options.controller.billing.carbon_by_hour.clear();
  start();
  EXPECT_EQ(place_of(put(job({.greenest = true}, 1))), "home:a100");
}

TEST_F(Greenest, WithADeadlineItWaitsForTheHourOfCleanPower) {
  auto& billing = home_options.controller.billing;
  billing.utc_offset_minutes = 45;  // 22:58:20 there
  billing.carbon_by_hour.assign(24, 600);
  billing.carbon_by_hour[23] = 0;
  start();
  const auto id = put(job({.greenest = true, .deadline = in(1h)}, 1));
  EXPECT_EQ(reason_of_job(id), "better_hour");
  pass(100s);
  EXPECT_EQ(place_of(id), "home:a100");
  EXPECT_EQ(charges(home(), id).at(0).charge.value.energy.co2_kg, 0);
}

// From 22:20 on, a second away costs 0.25 instead of 1.
struct Deadline : WishingSites {
  Deadline() { set_policy(away_options, night_from(at_22_20, 0.25)); }
};

TEST_F(Deadline, WorkWaitsForTheNightsPriceAlsoAcrossARestart) {
  start();
  const auto request = job({.deadline = in(20min)});
  EXPECT_TRUE(best(request).figures.deferred);
  const auto id = put(request);
  EXPECT_EQ(to_text(view(id).next).substr(0, 33), "waits until 2023-11-14T22:20:01Z ");
  federation.fall(home(), &sim::SimSite::crash);
  pass(5min);
  EXPECT_EQ(reason_of_job(id), "better_hour");
  pass(2min);
  EXPECT_EQ(format_amount(booked({id})), "2.50");
}

TEST_F(Deadline, WorkIsPlacedAtOnceWhenWaitingWouldMissIt) {
  start();
  EXPECT_EQ(place_of(put(job({.deadline = in(5min)}))), "home:cpu");
}

TEST_F(Deadline, ACheaperQueueThatEndsTooLateLoses) {
  away_options.pools = {cards("a100", 360)};
  home_options.pools = {cards("a100", 720)};
  plan.duration = 100s;
  start();
  put(job(cheapest, 2));
  EXPECT_EQ(place_of(put(job({.deadline = in(150s)}, 2))), "home:a100");
}

TEST_F(Deadline, OnlyAsManyTasksWaitAsTheNightCanFinish) {
  away_options.pools = home_options.pools = {cards("a100", 3600)};
  plan.duration = 99s;
  start();
  const auto deadline = in(12min);
  const auto ids = tasks(put(job({.deadline = deadline}, 2), "1-8"), 8);
  pass(13min);
  for (const auto& id : ids) {
    EXPECT_EQ(view(id).state, "COMPLETED");
    EXPECT_LE(view(id).ended, deadline);
  }
  EXPECT_LT(booked(ids), yuan(std::int64_t{7} * 198));
}

TEST_F(Deadline, AJobLeavesAQueueThatSlipsPastIt) {
  away_options.pools = {cards("a100", 360)};
  home_options.pools = {cards("a100", 720)};
  set_policy(away_options, nullptr);
  plan = {.wrapper_delay = 1h};  // the run ahead takes the pool and never ends
  start();
  put(job(cheapest, 2));
  pass(1s);
  plan = {.duration = 99s};
  const auto deadline = in(10min);
  const auto id = put(job({.deadline = deadline}, 2));
  EXPECT_EQ(view(id).host.value, "away");
  pass(11min);
  EXPECT_EQ(view(id).state, "COMPLETED");
  EXPECT_LE(view(id).ended, deadline);
}

TEST_F(Deadline, AnImpossibleOneIsRefusedAndOneBehindFullQueuesIsWarnedOf) {
  away_options.pools = home_options.pools = {cards("a100", 360)};
  plan.duration = 100s;
  start();
  EXPECT_EQ(refusal_in(try_submit(root, job({.deadline = in(99s)}, 2))), "deadline_too_soon");
  const auto warning = [&] { return as<Submitted>(try_submit(root, job({.deadline = in(130s)}, 2))).deadline_warning; };
  EXPECT_TRUE(warning().empty());
  EXPECT_TRUE(warning().empty());
  pass(3s);
  EXPECT_EQ(to_word(warning().code), "deadline_at_risk");
}

TEST_F(Deadline, UnderSlurmsMeaningAJobWaitsForNoPriceAndIsRemovedIfItCannotStartInTime) {
  away_options.pools = home_options.pools = {cards("a100", 360)};
  plan.duration = 99s;
  start();
  const auto ids = tasks(put(job({.deadline = in(20min), .start_by = in(50s)}, 2), "1-4"), 4);
  pass(3min);
  std::multiset<std::string> ends;
  for (const auto& id : ids) ends.insert(view(id).state + " " + to_text(view(id).reason));
  EXPECT_EQ(ends, (decltype(ends){"COMPLETED ", "COMPLETED ", "CANCELLED DeadLine", "CANCELLED DeadLine"}));
}

}  // namespace
}  // namespace hansa::test
