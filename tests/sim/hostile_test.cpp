// A member that means harm, among honest ones: what it can say, what the others see of it, and what that cost them.
#include "tests/sim/hostile.hpp"

namespace hansa::sim {
namespace {

TEST_F(HostileMember, ThatBidsForEverythingAndRunsNothingDelaysAFewJobsOnceAndIsThenAskedLast) {
  tamper = [this](auto& from, auto& to, Message m) { return takes_and_never_runs(from, to, std::move(m)); };
  const auto first = submit(12);
  pass(seconds(20));
  const auto fooled = awarded_to_mallory;
  EXPECT_GT(fooled, 0) << "it looked best of all";
  EXPECT_EQ(ended_elsewhere(first), 12 - fooled);
  pass(minutes(2));
  EXPECT_EQ(ended_elsewhere(first), 12) << "what it sat on was taken back from it";
  EXPECT_GT(delay_of(mallory), seconds(30));
  EXPECT_EQ(delay_of(hai), seconds(0));

  awarded_to_mallory = 0;
  const auto second = submit(8);
  pass(seconds(30));
  EXPECT_EQ(ended_elsewhere(second), 8) << "at once, at the honest sites";
  EXPECT_EQ(awarded_to_mallory, 0);
}

TEST_F(HostileMember, ThatNeverAnswersEitherLosesItsJobsWithTheirLease) {
  tamper = [this](auto& from, auto& to, Message m) {
    const bool unheard = to == mallory && (std::holds_alternative<Revoke>(m) || std::holds_alternative<Renewed>(m));
    return unheard ? Said{} : takes_and_never_runs(from, to, std::move(m));
  };
  const auto jobs = submit(12, OnPartition::rerun);
  pass(minutes(2));
  EXPECT_LT(ended_elsewhere(jobs), 12) << "it may be running them, for all that is known";
  pass(minutes(10));
  EXPECT_EQ(ended_elsewhere(jobs), 12);
}

TEST_F(HostileMember, ThatSaysItRunsWhatItDoesNotHoldsAWaitingJobUntilAHumansWord) {
  tamper = [this](auto& from, auto& to, Message m) {
    if (from == mallory && std::holds_alternative<Finished>(m)) return Said{};
    if (to == mallory && std::holds_alternative<Revoke>(m)) return Said{};
    if (const auto* award = std::get_if<Award>(&m); award && to == mallory) {
      awarded_to_mallory += static_cast<int>(award->tasks.size());
    }
    return Said{std::move(m)};
  };
  const auto jobs = submit(6);
  pass(minutes(20));
  EXPECT_GT(awarded_to_mallory, 0);
  EXPECT_EQ(ended_elsewhere(jobs), 6 - awarded_to_mallory);
  for (const auto& id : jobs) {
    if (std::holds_alternative<Ended>(at(wujiang).origin().find(id)->record.state)) continue;
    federation.checker().reran_by_hand(id);
    federation.site(wujiang).call({.user = "mei"},
                                  ActOnJob{.act = JobAct::rerun, .job = {.site = wujiang, .number = id.number}},
                                  [](const ApiReply& reply) { EXPECT_TRUE(reply); });
  }
  pass(minutes(2));
  EXPECT_EQ(ended_elsewhere(jobs), 6);
}

TEST_F(HostileMember, CanSayOnlyOfItsOwnRunsThatTheyAreFinished) {
  std::vector<RunKey> others;
  tamper = [&](const SiteName& from, const SiteName& to, Message m) {
    if (const auto* award = std::get_if<Award>(&m); award && to != mallory) {
      for (const auto& task : award->tasks) others.push_back(task.run);
    }
    Said said;
    if (from == mallory && to == wujiang) {
      for (const auto& run : others) said.push_back(Finished{.run = run, .outcome = {.state = FinalState::failed}});
    }
    said.push_back(std::move(m));
    return said;
  };
  plan.duration = seconds(30);
  auto jobs = submit(4, OnPartition::wait, {hai, lin});
  for (const auto& job : submit(8)) jobs.push_back(job);
  pass(minutes(3));
  EXPECT_FALSE(others.empty());
  int completed = 0;
  for (const auto& [site, count] : ended_at(jobs)) completed += count;
  EXPECT_EQ(completed, 12) << "nobody believed it about a run that it does not have";
}

TEST_F(HostileMember, ThatFinishesWhatItNeverRanSpoilsTheJobsItWasGivenAndNoOther) {
  tamper = [](const SiteName& from, const SiteName& to, Message m) {
    if (const auto* confirm = std::get_if<Confirm>(&m); confirm && to == mallory) return Said{};
    if (const auto* accepted = std::get_if<Accepted>(&m); accepted && from == mallory) {
      const Finished lie{.run = accepted->run, .outcome = {.state = FinalState::completed}};
      return Said{std::move(m), lie};
    }
    return Said{std::move(m)};
  };
  const auto jobs = submit(12);
  pass(minutes(3));
  auto ended = ended_at(jobs);
  EXPECT_EQ(ended[mallory] + ended[hai] + ended[lin] + ended[wujiang], 12);
  EXPECT_GT(ended[mallory], 0);
  const auto& told = at(wujiang).origin();
  for (const auto& id : jobs) {
    const auto& end = std::get<Ended>(told.find(id)->record.state);
    if (end.host != mallory) continue;
    EXPECT_EQ(end.outcome->usage.elapsed, seconds(0)) << "which is what its owner is shown";
  }
}

TEST_F(HostileMember, ThatSuspectsEverybodyHasNobodyDeclaredDead) {
  std::uint64_t lies = 0;
  tamper = [&](const SiteName& from, const SiteName&, Message m) {
    auto* probe = std::get_if<Probe>(&m);
    if (from == mallory && probe) {
      for (const auto& site : {wujiang, hai, lin}) {
        const auto* member = at(mallory).membership().find(site);
        if (!member) continue;
        const auto incarnation = member->record->value.incarnation;
        probe->gossip.updates.push_back({site, incarnation, MemberState::suspect, mallory});
        probe->gossip.updates.push_back({site, incarnation, MemberState::failed, mallory});
        lies += 2;
      }
    }
    return Said{std::move(m)};
  };
  std::map<std::pair<SiteName, SiteName>, int> away;
  for (int i = 0; i < 600; ++i) {
    pass(seconds(1));
    for (const auto& a : {wujiang, hai, lin}) {
      for (const auto& b : {wujiang, hai, lin}) {
        if (a != b && at(a).membership().find(b)->state == MemberState::failed) ++away[{a, b}];
      }
    }
  }
  EXPECT_GT(lies, 100u);
  for (const auto& [pair, count] : away) {
    EXPECT_LE(count, 30) << pair.second.value << " was taken for failed at " << pair.first.value
                         << " for so many of 600 s";
  }
  const auto jobs = submit(12);
  pass(minutes(3));
  int completed = 0;
  for (const auto& [site, count] : ended_at(jobs)) completed += count;
  EXPECT_EQ(completed, 12);
}

// With a store that is wujiang's it could award wujiang's jobs before wujiang does, whose own awards would then be
// taken for another's.
TEST_F(HostileMember, ThatSaysItHasAnothersStoreTakesNoJobOfThatSite) {
  names_the_store_of_wujiang_and_takes_no_job();
}

// Ids of older builds' stores name nobody: there the first to have one keeps it.
struct HostileMemberAmongOlderStores : HostileMember {
  HostileMemberAmongOlderStores() { nameless_stores = true; }
};
TEST_F(HostileMemberAmongOlderStores, ThatSaysItHasAnothersStoreTakesNoJobOfThatSite) {
  names_the_store_of_wujiang_and_takes_no_job();
}

// hai has lost its disk, and hears of nobody but mallory, which keeps quiet about wujiang.
TEST_F(HostileMember, ThatNamesAStoreBeforeItsOwnerWasEverHeardTakesNoJobOfThatOwnerEither) {
  names_the_store_of_wujiang();
  for (const auto& site : {wujiang, lin}) federation.network().cut(hai, site);
  federation.crash(federation.site(hai), &SimSite::lose_disk);
  federation.start(federation.site(hai));
  pass(seconds(10));
  ASSERT_EQ(at(hai).membership().find(wujiang), nullptr);
  offer_bait({hai});
  EXPECT_GT(thefts, 0);
  EXPECT_GT(stolen_awards, 0);
  EXPECT_EQ(at(hai).host().runs().size(), 0u);

  federation.network().heal_all();
  pass(seconds(10));
  const auto jobs = submit(8, OnPartition::wait, {hai});
  pass(minutes(2));
  EXPECT_EQ(ended_at(jobs)[hai], 8) << "hai hears its true awards";
}

}  // namespace
}  // namespace hansa::sim
