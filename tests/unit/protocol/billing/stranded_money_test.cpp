// What the status of each site says about money that stays set aside after a ban, and what settles it.
#include <gmock/gmock.h>

#include "tests/unit/protocol/billing/paying_sites.hpp"

namespace hansa::test {
namespace {

struct StrandedMoney : PayingSites {
  void start_job_away() {
    for (auto* site : {&home_options, &away_options}) {
      site->equip = [](ControllerParts& parts) { parts.admits_sites = true; };
    }
    plan.duration = 20s;
    start();
    submit(job_at("away"));
    pass(2s);
  }
  // The transport closes the connection to a site that is banned.
  void ban(sim::SimSite& site, const SiteName& other) {
    as<TrustView>(ask(site, root, TrustCall{BanSite{.site = other}}));
    federation.network().cut(site.name(), other);
    pass(90s);
  }
  Reason warning_at(sim::SimSite& site, const Caller& caller) {
    const auto status = as<SiteStatus>(ask(site, caller, GetStatus{}));
    for (const auto& problem : status.problems) {
      if (to_word(problem.what.code).starts_with("set_aside")) return problem.what;
    }
    return {};
  }
  Reason warning_at(sim::SimSite& site) { return warning_at(site, root); }
  void expect_settled_by_forgetting(bool even_if_alive) {
    EXPECT_EQ(warning_at(home()).text("amounts"), "lab: 100.00 CNY");
    EXPECT_EQ(warning_at(home()).text("step"), std::string("hansa site forget away") +
                                                   (even_if_alive ? " --even-if-alive" : "") +
                                                   " && hansa budget write-off lab");
    ASSERT_TRUE(
        ask(home(), root, ActOnSite{.act = SiteAct::forget, .site = away().name(), .even_if_alive = even_if_alive})
            .ok());
    EXPECT_EQ(lab().set_aside, yuan(100));
    EXPECT_EQ(warning_at(home()).text("step"), "hansa budget write-off lab");
    EXPECT_EQ(must(home(), WriteOff{"lab"}).written_off, yuan(100));
    EXPECT_TRUE(warning_at(home()).empty());
  }
};

TEST_F(StrandedMoney, IsNotNamedWhileTheSitesAreConnected) {
  start_job_away();
  EXPECT_EQ(lab().set_aside, yuan(100));
  EXPECT_TRUE(warning_at(home()).empty());
  EXPECT_TRUE(warning_at(away()).empty());
}

TEST_F(StrandedMoney, AnOriginThatBansItsHostWritesItOffAndTheHostClosesABill) {
  start_job_away();
  ban(home(), away().name());
  EXPECT_EQ(to_word(warning_at(home()).code), "set_aside_at_former_host");
  expect_settled_by_forgetting(false);
  EXPECT_EQ(to_word(warning_at(away()).code), "set_aside_by_silent_origin");
  EXPECT_EQ(close_bill(away()).bill.text.value.sum, yuan(20));
  EXPECT_TRUE(warning_at(away()).empty());
}

TEST_F(StrandedMoney, AHostThatBansItsOriginIsToldToSendTheChargesAndOnlyTheyFreeIt) {
  start_job_away();
  ban(away(), home().name());
  EXPECT_EQ(to_word(warning_at(home()).code), "set_aside_at_silent_host");
  EXPECT_EQ(to_word(warning_at(away()).code), "set_aside_by_banned_origin");
  EXPECT_EQ(warning_at(away()).text("most"), "100.00 CNY");
  EXPECT_EQ(lab().set_aside, yuan(100));
  as<TrustView>(ask(away(), root, TrustCall{BanSite{.site = home().name(), .lift = true}}));
  federation.network().heal_all();
  pass(2min);
  EXPECT_EQ(lab().charged, yuan(20));
  EXPECT_TRUE(warning_at(home()).empty());
  EXPECT_TRUE(warning_at(away()).empty());
}

TEST_F(StrandedMoney, ABannedOriginCanSettleItAlone) {
  start_job_away();
  ban(away(), home().name());
  expect_settled_by_forgetting(false);
}

TEST_F(StrandedMoney, ABannedOriginCanSettleItAloneWhileOthersSayThatTheHostIsAlive) {
  further_sites = {options_of("third", 3)};
  start_job_away();
  federation.network().cut(home().name(), away().name());
  pass(90s);
  expect_settled_by_forgetting(true);
}

TEST_F(StrandedMoney, IsShownToNoUser) {
  start_job_away();
  ban(away(), home().name());
  for (auto* site : {&home(), &away()}) {
    EXPECT_FALSE(warning_at(*site).empty());
    EXPECT_TRUE(warning_at(*site, mei).empty());
  }
}

}  // namespace
}  // namespace hansa::test
