// Sites that were away, and federations that lose their sponsor.
#include <gmock/gmock.h>

#include "tests/unit/protocol/admission/town.hpp"

namespace hansa::test {
namespace {

struct OverTheYears : ::testing::Test {
  Town town;

  OverTheYears() {
    for (const auto* name : {"taihu", "wujiang", "kunshan", "late", "fresh"}) town.add(name);
    town.found("taihu");
    for (const auto* name : {"wujiang", "kunshan"}) town.join(name, "taihu");
    town.settle();
  }
  void late_is_away_while_the_others_renew() {
    town.elapse(58 * day);
    town.join("late", "taihu");
    town.settle();
    town.take_down("late");
    town.elapse(33 * day);
  }
  void come_back(const std::string& name) {
    town.at(name).restart(town.now());
    town.at(name).up = true;
    town.settle();
  }
  void vote(const std::string& voter, const std::string& site) {
    ASSERT_TRUE(
        town.act(voter, [&](Admissions& own, Effects& out) { return own.name_sponsor(town.now(), {site}, out); }).ok());
    town.settle();
  }
  bool may_admit(const std::string& site) { return town["kunshan"].find({site})->second.right.granted; }
};

TEST_F(OverTheYears, ASiteThatMissedAllRenewalsCatchesUp) {
  late_is_away_while_the_others_renew();
  ASSERT_TRUE(town.evict("taihu", "kunshan").ok());
  ASSERT_TRUE(town.evict("wujiang", "kunshan").ok());
  town.settle();
  come_back("late");
  EXPECT_TRUE(town.admits("late", "taihu") && town.admits("late", "wujiang"));
  EXPECT_EQ(town.seen("late", "kunshan"), "evicted");
  EXPECT_TRUE(town["late"].doubted().empty());
}

TEST_F(OverTheYears, ASiteThatWasEvictedInItsAbsenceStaysOut) {
  late_is_away_while_the_others_renew();
  for (const auto* voter : {"taihu", "wujiang"}) ASSERT_TRUE(town.evict(voter, "late").ok());
  town.settle();
  come_back("late");
  EXPECT_TRUE(town.at("late").linked.empty());
}

TEST_F(OverTheYears, ASiteFromAnOldBackupLearnsOfItsOwnRenewal) {
  const auto backup = town.at("kunshan").documents;
  town.elapse(100 * day);
  town.at("kunshan").documents = backup;
  come_back("kunshan");
  EXPECT_TRUE(town.admits("kunshan", "taihu"));
}

TEST_F(OverTheYears, HalvesThatWereApartFindEachOtherAgain) {
  town.join("late", "taihu");
  town.settle();
  for (const bool apart : {true, false}) {
    for (const auto* east : {"taihu", "wujiang"}) {
      for (const auto* west : {"kunshan", "late"}) town.cut(east, west, apart);
    }
    town.elapse(apart ? 100 * day : hour);
    EXPECT_EQ(town.admits("late", "wujiang"), !apart);
    EXPECT_EQ(town.admits("wujiang", "late"), !apart);
  }
}

TEST_F(OverTheYears, ASiteThatExpiredInSightOfTheMajorityGetsNoLink) {
  town.take_down("taihu");
  town.elapse(91 * day);
  come_back("wujiang");
  come_back("taihu");
  EXPECT_TRUE(town.at("taihu").linked.empty());
}

TEST_F(OverTheYears, AMajorityNamesASponsorWhoseAdmissionsLast) {
  town.take_down("taihu");
  town.elapse(91 * day);
  vote("wujiang", "wujiang");
  vote("wujiang", "wujiang");
  EXPECT_FALSE(may_admit("wujiang"));
  vote("kunshan", "wujiang");
  ASSERT_TRUE(may_admit("wujiang"));
  town.join("fresh", "wujiang");
  town.join("late", "wujiang");
  town.elapse(200 * day);
  come_back("kunshan");
  EXPECT_TRUE(town.admits("kunshan", "fresh") && town.admits("fresh", "late") && may_admit("wujiang"));
}

TEST_F(OverTheYears, VotesThatLieMoreThanThirtyDaysApartNameNoSponsor) {
  vote("wujiang", "wujiang");
  town.elapse(31 * day);
  vote("kunshan", "wujiang");
  EXPECT_FALSE(may_admit("wujiang"));
  vote("wujiang", "wujiang");
  EXPECT_TRUE(may_admit("wujiang"));
}

TEST_F(OverTheYears, ACertificateFromBeforeTheMajorityNeverCounts) {
  vote("wujiang", "wujiang");
  const AdmissionCertificate early{
      .site = {"fresh"}, .identity = town.at("fresh").signatures.identity(), .expires = later(town.now().wall, day)};
  const Statement said{.federation = town["taihu"].book().federation(), .at = town.now().wall, .what = early};
  town.tell("taihu", "wujiang", TrustNews{.statements = {sign_statement(town.at("wujiang").signatures, said)}});
  town.settle();
  vote("kunshan", "wujiang");
  EXPECT_EQ(town.seen("taihu", "fresh"), "not vouched for");
}

TEST_F(OverTheYears, ANewcomerThatCouldNotReadTheVotesIsToldToUpgrade) {
  vote("taihu", "wujiang");
  town.at("fresh").reads_sponsor_votes = false;
  EXPECT_THAT(town.enrol("fresh", town.invite("taihu")).refusal, ::testing::HasSubstr("upgrade"));
}

}  // namespace
}  // namespace hansa::test
