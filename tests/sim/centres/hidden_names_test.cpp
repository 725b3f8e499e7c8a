// What a centre puts in the place of names.
#include "protocol/centre/hidden_names.hpp"

#include <gtest/gtest.h>

#include "hansa/types/platform_user.hpp"
#include "protocol/centre/pseudonyms.hpp"
#include "src/simulator/engine/fake_signatures.hpp"

namespace hansa::sim {
namespace {

struct HiddenNamesTest : testing::Test {
  HiddenNames::Names names{"taihu", "taihu-b", "east"};
  HiddenNames hidden{names, "cn/east"};
};

TEST_F(HiddenNamesTest, ASitesNameBecomesItsRegionAlsoInTheNamesOfJobsAndMachines) {
  EXPECT_EQ(hidden.text("taihu: job taihu-17 failed on taihu-gpu3"), "cn/east: job cn/east-17 failed on cn/east-gpu3");
}

TEST_F(HiddenNamesTest, TheLongestNameCounts) {
  EXPECT_EQ(hidden.text("at taihu-b."), "at cn/east.");
}

TEST_F(HiddenNamesTest, PartsOfWordsAndOfTheRegionStay) {
  EXPECT_EQ(hidden.text("taihulight in cn/east"), "taihulight in cn/east");
}

TEST_F(HiddenNamesTest, AnotherRegionStaysWholeButAPathDoesNot) {
  EXPECT_EQ(hidden.text("cn/west/taihu:cpux4 at taihu"), "cn/west/taihu:cpux4 at cn/east");
  EXPECT_EQ(hidden.text("/srv/cn/taihu"), "/srv/cn/cn/east");
}

TEST_F(HiddenNamesTest, NamesInANestedReasonAreHiddenToo) {
  const auto nested = [](const char* site) {
    return Reason(ReasonCode::centre_has_no_host, {{"why", Reason(ReasonCode::centre_has_no_host, {{"site", site}})}});
  };
  EXPECT_EQ(hidden.reason(nested("taihu")), nested("cn/east"));
}

struct PseudonymsTest : testing::Test {
  FakeSignatures key{"centre"};
  FakeSignatures other_key{"rival"};

  Shared<JobRequest> passed(const std::string& origin, const std::string& user) const {
    return Pseudonyms(key).passed_on({.name = "x", .user = user}, FakeSignatures::identity_of(origin), "cn/east");
  }
};

TEST_F(PseudonymsTest, AnAliasFollowsFromTheCentresKeyAndTheStoreAlone) {
  const StoreId store{{1}};
  const auto alias = Pseudonyms(key).alias_of(store);
  EXPECT_EQ(alias, Pseudonyms(key).alias_of(store));
  EXPECT_NE(alias, Pseudonyms(key).alias_of(StoreId{{2}}));
  EXPECT_TRUE(is_alias_by(alias, key.identity()));
  EXPECT_FALSE(is_alias_by(Pseudonyms(other_key).alias_of(store), key.identity()));
}

TEST_F(PseudonymsTest, UsersOfOneSiteShareAnOwnerAndNamesakesAtTwoSitesShareNothing) {
  EXPECT_EQ(passed("taihu", "mei")->route->owner, passed("taihu", "wei")->route->owner);
  EXPECT_NE(passed("taihu", "mei")->user, passed("taihu", "wei")->user);
  EXPECT_NE(passed("taihu", "mei")->route->owner, passed("huqiu", "mei")->route->owner);
  EXPECT_NE(passed("taihu", "mei")->user, passed("huqiu", "mei")->user);
}

TEST_F(PseudonymsTest, APayloadLosesTheNamesThatHansaWroteIntoItAndKeepsTheUsersOwn) {
  JobPayload payload;
  payload.environment = {{"HANSA_JOB_ID", "taihu-17"}, {"HANSA_SITE", "taihu"}, {"SAMPLE", "7"}};
  payload.checkpoint.source.site = {"taihu"};
  payload.passed_through.mail_user = "mei@taihu.example";
  const auto bytes = without_addresses(encode(payload));
  EXPECT_FALSE(bytes->contains("taihu"));
  const auto passed = decode<JobPayload>(*bytes);
  EXPECT_EQ(passed->environment.at("SAMPLE"), "7");
  EXPECT_TRUE(passed->checkpoint.source.exists());
}

TEST_F(PseudonymsTest, ColleaguesStayInOneOrganisationUnderAnotherId) {
  const std::string organisation(organisation_id_size, 'a');
  const auto one = passed("taihu", platform_user(organisation, std::string(person_id_size, '1')))->user;
  const auto other = passed("taihu", platform_user(organisation, std::string(person_id_size, '2')))->user;
  ASSERT_TRUE(is_platform_user(one));
  EXPECT_NE(one, other);
  EXPECT_EQ(organisation_id_of(one), organisation_id_of(other));
  EXPECT_NE(organisation_id_of(one), organisation);
}

}  // namespace
}  // namespace hansa::sim
