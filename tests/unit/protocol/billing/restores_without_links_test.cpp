// A site that lacks links to some members loses its disk: what returns, and whom it waits for.
#include <gmock/gmock.h>

#include <set>

#include "protocol/copies/job_copy.hpp"
#include "tests/unit/protocol/billing/paying_sites.hpp"

namespace hansa::test {
namespace {

struct KeepsEveryJob final : Policy {
  SendRuling on_send(const SendAsk&) const override { return {.allowed = false}; }
};

// `home` and some others. A ban stands for every change that the daemon hands to billing, such as a revoked token.
struct MissingLinks : PayingSites {
  using Names = std::vector<SiteName>;
  sim::DiskImage backup;
  std::int64_t paid = 1000;
  std::set<std::string> bans;

  void found(std::size_t count) {
    for (std::size_t i = 2; i < count; ++i) further_sites.push_back(options_of("site" + std::to_string(i), i + 1));
    start(paid);
    backup = home().back_up();
  }
  Names holders() { return home().controller().holders(); }
  void cut(const Names& peers) {
    for (const auto& peer : peers) federation.network().cut(home().name(), peer);
  }
  void pay_and_ban() {
    const auto name = "change " + std::to_string(bans.size());
    must(home(), AddToBudget{"lab", yuan(5000), name});
    paid += 5000;
    EXPECT_TRUE(must(home(), ExchangeChanges{name}).exchanged.is_sealed);
    bans.insert(name);
  }
  // `meanwhile` happens while the site is down.
  void lose_disk(const std::function<void()>& meanwhile = [] {}) {
    federation.crash(home(), &sim::SimSite::crash);
    meanwhile();
    home().restore(backup);
    federation.start(home());
  }
  // Whether the site accepts older tokens within 90 s. By the moment at which it does, every change must be back.
  bool accepts_tokens() {
    for (const auto end = federation.timeline().now() + 90s; federation.timeline().now() < end; pass(1s)) {
      const auto answer = ask(home(), root, billing_call(ExchangeChanges{}));
      if (!answer || as<BillingAnswer>(answer).report->exchanged.awaits_more) continue;
      const auto returned = as<BillingAnswer>(answer).report->exchanged.returned;
      EXPECT_EQ(std::set(returned.begin(), returned.end()), bans);
      EXPECT_EQ(lab().balance, yuan(paid));
      return true;
    }
    return false;
  }
  std::size_t warnings(std::string_view word) {
    const auto problems = as<SiteStatus>(ask(home(), root, GetStatus{})).problems;
    const auto has_word = [&](const SiteProblem& problem) { return to_word(problem.what.code) == word; };
    return static_cast<std::size_t>(std::ranges::count_if(problems, has_word));
  }
  std::size_t lines_at(const SiteName& site) {
    std::size_t lines = 0;
    for (const auto& [id, rows] : federation.site(site).disk().charges().lists()) {
      if (!rows.empty() && rows.front()->host == home().name()) lines += rows.size();
    }
    return lines;
  }
};

TEST_F(MissingLinks, AHostDoesNotLeaveWithResultsThatItCannotDeliver) {
  away_options.equip = [](ControllerParts& parts) { parts.admits_sites = true; };
  found(3);
  ASSERT_TRUE(ask(away(), root, TrustCall{CreateFederation{"east"}}).ok());
  submit(job_at("away"));
  pass(3s);
  cut({away().name()});
  pass(60s);
  EXPECT_EQ(refusal_in(ask(away(), root, TrustCall{LeaveFederation{}})), "results_lack_link");
  federation.network().heal_all();
  pass(120s);
  EXPECT_TRUE(ask(away(), root, TrustCall{LeaveFederation{}}).ok());
}

TEST_F(MissingLinks, AHostDoesNotLeaveWhileItStoresTheResultsOfAGuest) {
  away_options.equip = [](ControllerParts& parts) { parts.admits_sites = true; };
  found(3);
  ASSERT_TRUE(ask(away(), root, TrustCall{CreateFederation{"east"}}).ok());
  submit(job_at("away"));
  pass(3s);
  away().transfers().full = true;
  cut({away().name()});
  pass(60s);
  EXPECT_EQ(refusal_in(ask(away(), root, TrustCall{LeaveFederation{}})), "jobs_under_way");
}

TEST_F(MissingLinks, NeitherSiteLeavesWhileResultsTravelFromOneToTheOther) {
  home_options.equip = away_options.equip = [](ControllerParts& parts) { parts.admits_sites = true; };
  found(3);
  ASSERT_TRUE(ask(home(), root, TrustCall{CreateFederation{"west"}}).ok());
  ASSERT_TRUE(ask(away(), root, TrustCall{CreateFederation{"east"}}).ok());
  for (int job = 0; job < 20; ++job) submit(job_at("away"));  // only some simulated jobs have results
  home().transfers().full = true;
  pass(10min);
  EXPECT_EQ(refusal_in(ask(away(), root, TrustCall{LeaveFederation{}})), "results_not_fetched");
  EXPECT_EQ(refusal_in(ask(home(), root, TrustCall{LeaveFederation{}})), "jobs_under_way");
  home().transfers().full = false;
  pass(120s);
  EXPECT_TRUE(ask(away(), root, TrustCall{LeaveFederation{}}).ok());
}

TEST_F(MissingLinks, WhatWasWrittenForHoldersThatWereCutOffReturnsFromTheirSuccessors) {
  found(5);
  cut(holders());
  pay_and_ban();
  pass(60s);
  lose_disk();
  EXPECT_TRUE(accepts_tokens());
}

TEST_F(MissingLinks, ConnectedHoldersThatAcknowledgeNothingAreReplacedUntilTheyAnswer) {
  found(5);
  const auto first = holders();
  for (const auto& holder : first) federation.network().deafen(home().name(), holder);
  pay_and_ban();
  pass(30s);
  for (const auto& holder : holders()) {
    EXPECT_EQ(std::ranges::count(first, holder), 0);
    EXPECT_EQ(lines_at(holder), 4u) << "the budget, two top-ups and the ban";
  }
  federation.network().heal_all();
  pass(90s);
  EXPECT_EQ(holders(), first);
}

TEST_F(MissingLinks, TheAnswersOfFormerHoldersLetNoTokenIn) {
  found(5);
  cut(holders());
  pass(60s);
  pay_and_ban();
  pass(5s);
  lose_disk([&, last = holders()] {
    federation.network().heal_all();
    cut(last);
  });
  EXPECT_FALSE(accepts_tokens());
  EXPECT_EQ(warnings("restore_awaits_holder"), 2u);
  federation.network().heal_all();
  EXPECT_TRUE(accepts_tokens());
}

TEST_F(MissingLinks, StandInsLearnThatTheFirstHoldersAreBack) {
  found(5);
  const auto first = holders();
  cut(first);
  pass(60s);
  backup = home().back_up();
  federation.network().heal_all();
  pass(5s);
  pay_and_ban();
  pass(5s);
  lose_disk([&] { cut(first); });
  EXPECT_FALSE(accepts_tokens());
}

TEST_F(MissingLinks, AMemberThatWasNeverAHolderAndFailedBeforeTheLossIsNotAwaited) {
  found(5);
  pay_and_ban();
  for (const auto& site : federation.sites()) {
    if (site.get() != &home() && std::ranges::count(holders(), site->name()) == 0)
      federation.crash(*site, &sim::SimSite::crash);
  }
  pass(2s);
  lose_disk();
  EXPECT_TRUE(accepts_tokens());
}

TEST_F(MissingLinks, AnOperatorCanGiveUpAMemberThatMayHaveBeenAHolder) {
  found(3);
  pay_and_ban();
  pass(5s);
  lose_disk([&] { cut({away().name()}); });
  EXPECT_FALSE(accepts_tokens());
  as<Forgotten>(ask(home(), root, ActOnSite{.act = SiteAct::forget, .site = away().name(), .even_if_alive = true}));
  EXPECT_TRUE(accepts_tokens());
}

TEST_F(MissingLinks, ARestartOfAHolderOrOfTheSiteSendsNothingAgain) {
  found(5);
  const auto first = holders();
  for (auto* site : {&federation.site(first[0]), &home()}) {
    site->say_goodbye();
    pass(1s);
    federation.crash(*site, &sim::SimSite::crash);
    pass(8s);
    federation.start(*site);
    pass(60s);
  }
  for (const auto& site : federation.sites()) {
    if (site.get() == &home()) continue;
    EXPECT_EQ(lines_at(site->name()), 2u * static_cast<std::size_t>(std::ranges::count(first, site->name())));
  }
}

TEST_F(MissingLinks, ANewHolderGetsALongHistoryOnce) {
  found(4);
  for (int i = 0; i < 1500; ++i)
    home().call(root, billing_call(ExchangeChanges{std::to_string(i)}), [](const ApiReply&) {});
  pass(5s);
  cut({holders()[0]});
  pass(60s);
  EXPECT_EQ(lines_at(holders()[0]), 1503u) << "with the budget, its top-up, and the note of the missing link";
  EXPECT_EQ(lines_at(holders()[1]), 1503u);
}

TEST_F(MissingLinks, StatusAndFiguresSayWhenFewerThanTwoHoldTheCopies) {
  found(3);
  pass(20s);
  EXPECT_EQ(warnings("copies_at_one_holder"), 0u);
  cut({away().name()});
  pass(20s);
  EXPECT_EQ(warnings("copies_at_one_holder"), 1u);
  const auto figures = as<SiteFigures>(ask(home(), root, GetFigures{}));
  EXPECT_EQ(figures.holders, 1u);
  EXPECT_EQ(figures.holders_wanted, 2u);
  cut(holders());
  pass(20s);
  EXPECT_EQ(warnings("copies_at_no_holder"), 1u);
  federation.network().heal_all();
  pass(20s);
  EXPECT_EQ(warnings("copies_at_one_holder") + warnings("copies_at_no_holder"), 0u);
}

TEST_F(MissingLinks, AJobThatPolicyKeepsAtHomeReturnsWholeFromItsSealedCopy) {
  found(3);
  home().set_policy(std::make_shared<KeepsEveryJob>());
  auto request = job_at("home");
  request.home = JobHome{.mail_user = "li@ward.cn", .comment = "bed 7"};
  const auto id = run(request);
  const auto* copy = away().controller().shelf().find(id);
  ASSERT_TRUE(copy != nullptr && is_sealed(copy->record));
  const auto there = as<JobView>(ask(away(), root, GetJob{{home().name(), id.number}}));
  EXPECT_EQ(there.state + there.name + there.resources, "COMPLETED");
  EXPECT_EQ(there.time_limit, 0s);
  EXPECT_EQ(to_word(there.next.code), "copy_is_sealed");
  lose_disk();
  pass(90s);
  const auto back = view(id);
  EXPECT_EQ(back.state, "COMPLETED");
  EXPECT_EQ(back.name, "job");
  EXPECT_EQ(back.request->home->mail_user, "li@ward.cn");
  EXPECT_EQ(back.request->home->comment, "bed 7");
}

TEST_F(MissingLinks, ASealedJobStaysSealedAfterARestoreOfAPolicyWithoutItsRule) {
  found(3);
  home().set_policy(std::make_shared<KeepsEveryJob>());
  const auto id = run(job_at("home"));
  lose_disk();  // the daemon starts with the policy that it had at the backup
  pass(90s);
  const auto* copy = away().controller().shelf().find(view(id).id);
  ASSERT_NE(copy, nullptr);
  EXPECT_NE(copy->record.id.store, id.store) << "the restored site has sent it";
  EXPECT_TRUE(is_sealed(copy->record));
}

TEST_F(MissingLinks, AJobThatIsCancelledBehindAMissingLinkNamesTheLink) {
  found(3);
  const auto id = submit(job_at("away"));
  pass(3s);
  cut({away().name()});
  pass(60s);
  act(JobAct::cancel, id);
  EXPECT_EQ(to_text(view(id).reason), "Cancelling; NoLink(away)");
}

TEST_F(MissingLinks, ABudgetThatWaitsForALivingMemberAfterARestoreNamesAStepThatWorks) {
  found(3);
  lose_disk([&] { cut({away().name()}); });
  pass(90s);
  const auto id = submit(job_at("home"));
  pass(5s);
  EXPECT_THAT(to_text(view(id).next), testing::HasSubstr("--even-if-alive"));
  as<Forgotten>(ask(home(), root, ActOnSite{.act = SiteAct::forget, .site = away().name(), .even_if_alive = true}));
  pass(90s);
  EXPECT_EQ(view(id).state, "COMPLETED");
}

// --- Lasting topologies ---------------------------------------------------------------------------------------------

struct LastingTopology : MissingLinks, testing::WithParamInterface<std::uint64_t> {
  static constexpr std::size_t count = 7;
  Rng rng{GetParam()};

  // Two regions joined by one pair, a star, or random missing links, in turns. `home` takes any place in it.
  void cut_pairs() {
    const auto shift = rng.below(count);
    const auto name = [&](std::size_t place) { return federation.sites()[(place + shift) % count]->name(); };
    for (std::size_t a = 0; a < count; ++a) {
      for (std::size_t b = a + 1; b < count; ++b) {
        const bool between_regions = a < 4 && b >= 4 && !(a == 3 && b == 4);
        const bool between_rays = a != 0;
        const bool by_chance = b != a + 1 && rng.below(2) == 0;
        if (std::array{between_regions, between_rays, by_chance}[GetParam() % 3])
          federation.network().cut(name(a), name(b));
      }
    }
  }
};

TEST_P(LastingTopology, NoPaymentOrBanThatIsAMinuteOldIsLostInARestore) {
  found(count);
  federation.network().set_faults({.loss = 0.02, .repetition = 0.02});
  const auto cut_before = rng.below(4);
  for (std::uint64_t change = 0; change < 4; ++change) {
    if (change == cut_before) cut_pairs();
    pay_and_ban();
    if (change < 3) pass(std::chrono::seconds(rng.below(20)));
  }
  pass(60s);
  lose_disk();
  EXPECT_TRUE(accepts_tokens());
}

INSTANTIATE_TEST_SUITE_P(Seeds, LastingTopology, testing::Range<std::uint64_t>(1, 13));

}  // namespace
}  // namespace hansa::test
