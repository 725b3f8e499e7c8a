// A run through two centres happens exactly once, whatever befalls them.
#include <gtest/gtest.h>

#include "tests/sim/centres/regional.hpp"

namespace hansa::sim {
namespace {

using std::chrono::seconds;

// One job runs at gansu, for 90 s. Ningxia could take it if it were placed again.
struct CentreFaults : Regional {
  JobId id;
  DiskImage backup;  // of the origin's centre, from before the job

  void SetUp() override {
    plan.duration = seconds(90);
    found(Layout::two_regions, {{"gansu", 1, 1, 1}, {"ningxia", 1}});
    backup = named("centre-0a").back_up();
    auto wanted = request();
    wanted.wishes.prefer = Prefer::cheapest;
    id = submit(0, wanted);
    pass(seconds(5));
    ASSERT_EQ(named("gansu").machine().alive(), 1U);
  }
  void strike(const std::vector<std::string>& sites, void (SimSite::*how)(), Duration away) {
    for (const auto& name : sites) federation.crash(named(name), how);
    pass(away);
    for (const auto& name : sites) federation.start(named(name));
  }
  void expect_one_completed_run() {
    expect_rest();
    EXPECT_TRUE(completed(0, id));
    EXPECT_EQ(seen("runs through 2 centres"), 1U);
    EXPECT_EQ(booked("suzhou", "suzhou", "centre-0a"), "0.121");
  }
};

TEST_F(CentreFaults, BothCentresCrashUntilTheRunIsOver) {
  strike({"centre-0a", "centre-1a"}, &SimSite::lose_power, seconds(200));
  expect_one_completed_run();
}

TEST_F(CentreFaults, TheOuterLinkIsCutUntilTheRunIsOver) {
  federation.network().cut(SiteName{"centre-0a"}, SiteName{"centre-1a"});
  pass(seconds(200));
  EXPECT_EQ(view(id).state, "UNKNOWN");
  federation.network().heal_all();
  expect_one_completed_run();
}

TEST_F(CentreFaults, ACentreIsRestoredFromABackupThatLacksTheRun) {
  federation.restore(named("centre-0a"), backup);
  federation.start(named("centre-0a"));
  expect_one_completed_run();
}

TEST_F(CentreFaults, BothCentresLoseTheirDisksAtOnce) {
  strike({"centre-0a", "centre-1a"}, &SimSite::lose_disk, seconds(2));
  expect_one_completed_run();
}

TEST_F(CentreFaults, ACentreWithAnEmptyDiskDeniesNothingWhileTheHostIsAway) {
  federation.crash(named("gansu"), &SimSite::crash);
  strike({"centre-0a", "centre-1a"}, &SimSite::lose_disk, seconds(2));
  pass(seconds(600));
  EXPECT_FALSE(std::holds_alternative<Ended>(job(0, id).state));
  EXPECT_EQ(runs_at("ningxia"), 0U);
  federation.start(named("gansu"));
  expect_one_completed_run();
}

TEST_F(CentreFaults, AHostThatFallsSilentBehindTheCentresIsReported) {
  EXPECT_EQ(view(id).state, "RUNNING");
  federation.crash(named("gansu"), &SimSite::crash);
  pass(seconds(45));
  EXPECT_EQ(view(id).state, "UNKNOWN");
  federation.start(named("gansu"));
  pass(seconds(25));
  EXPECT_EQ(view(id).state, "RUNNING");
  expect_one_completed_run();
}

TEST_F(CentreFaults, AHostThatLosesItsDiskFailsTheJobInsteadOfLeavingItRunning) {
  const auto store = named("gansu").disk().id();
  strike({"gansu"}, &SimSite::lose_disk, seconds(2));
  federation.checker().disk_lost(SiteName{"gansu"}, store);
  expect_rest();
  EXPECT_EQ(view(id).state, "NODE_FAIL");
}

TEST_F(CentreFaults, AHostThatItsCentreForgetsFailsTheJob) {
  federation.crash(named("gansu"), &SimSite::lose_power);
  pass(seconds(60));
  const auto forgotten = ask<Forgotten>(named("centre-1a"), ActOnSite{.act = SiteAct::forget, .site = {"gansu"}});
  EXPECT_EQ(forgotten.jobs_given_up, 1U);
  pass(seconds(30));
  EXPECT_EQ(view(id).state, "NODE_FAIL");
}

TEST_F(CentreFaults, ACancelledJobEndsAsCancelledWhenItsHostIsForgotten) {
  federation.crash(named("gansu"), &SimSite::lose_power);
  ask<Acknowledged>(site(0), ActOnJob{.act = JobAct::cancel, .job = {site(0).name(), id.number}});
  pass(seconds(60));
  ask<Forgotten>(named("centre-1a"), ActOnSite{.act = SiteAct::forget, .site = {"gansu"}});
  pass(seconds(30));
  EXPECT_EQ(view(id).state, "CANCELLED");
}

TEST_F(CentreFaults, ACentresOperatorCancelsARunThroughACrashAndBearsItsCost) {
  auto& centre = named("centre-0a");
  const auto listed = ask<JobList>(centre, ListJobs{.selector = {.source = JobSource::guests}});
  ASSERT_EQ(listed.jobs.size(), 1U);
  EXPECT_EQ(listed.jobs[0].state + " at " + listed.jobs[0].host.value, "RUNNING at centre-1a");
  federation.network().cut(SiteName{"centre-0a"}, SiteName{"centre-1a"});
  ask<Acknowledged>(centre, ActOnJob{.act = JobAct::cancel, .job = {site(0).name(), id.number}, .reason = "abuse"});
  strike({"centre-0a"}, &SimSite::lose_power, seconds(2));
  federation.network().heal_all();
  expect_rest();
  EXPECT_EQ(to_text(view(id).outcome->reason.why()), "cancelled by the operator of centre-0a: abuse");
  EXPECT_EQ(booked("suzhou", "suzhou", "centre-0a"), "0.00");
  EXPECT_NE(booked("centre-0a", "centre-0a", "centre-1a"), "0.00");
}

TEST_F(CentreFaults, ARestoredOriginGetsItsRunsEnd) {
  federation.restore(site(0), site(0).back_up());
  federation.start(site(0));
  expect_rest();
  id.store = site(0).disk().id();
  expect_one_completed_run();
}

using CheckpointBehindCentres = Regional;

TEST_F(CheckpointBehindCentres, IsAwaitedWhileItsHostIsHeardAndGivenUpWhenThatFallsSilent) {
  plan.duration = seconds(90);
  found(Layout::two_regions, {{"gansu", 1, 1, 1}, {"ningxia", 1}});
  named("gansu").transfers().state_of = [](const RunKey& /*run*/) {
    return CheckpointState{.list = {{{1}}}, .list_bytes = 10, .bytes = 1'000};
  };
  auto wanted = request();
  wanted.wishes.prefer = Prefer::cheapest;
  wanted.checkpoint = "state";
  const auto id = submit(0, wanted);
  pass(seconds(10));
  site(0).transfers().full = true;  // so the checkpoint does not arrive
  federation.checker().reran_by_hand(id);
  ask<Acknowledged>(site(0), ActOnJob{.act = JobAct::requeue, .job = {site(0).name(), id.number}});
  pass(std::chrono::minutes(20));
  ASSERT_TRUE(job(0, id).checkpoint->awaited());
  federation.crash(named("gansu"), &SimSite::crash);
  pass(std::chrono::minutes(20));
  EXPECT_EQ(runs_at("ningxia"), 1U);
}

}  // namespace
}  // namespace hansa::sim
