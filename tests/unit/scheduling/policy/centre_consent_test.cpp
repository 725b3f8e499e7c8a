// A centre widens no consent: what the rules mean for the unnamed sites behind the centre gansu.
#include <gtest/gtest.h>

#include "src/scheduling/policy/rule_policy.hpp"

namespace hansa {
namespace {

const SiteName the_centre{"gansu"};
const SiteName hidden_origin = name_of_owner(the_centre, "0f");
const std::string hidden_region = "cn/west/qingyang";

GuestRuling on_hidden_guest(const PolicyRules& rules, std::vector<Volume> volumes = {}, std::string user = "u12") {
  const JobRequest request{.user = std::move(user),
                           .volumes = std::move(volumes),
                           .route = JobRoute{.owner = "0f", .region = hidden_region}};
  return RulePolicy(rules).on_guest(
      {.origin = the_centre, .region = hidden_region, .request = request, .pool = {.name = "cpu"}, .at = {}});
}

SendRuling on_hidden_host(const PolicyRules& rules) {
  return RulePolicy(rules).on_send(
      {.request = {.user = "ana"}, .site = the_centre, .region = hidden_region, .is_behind_centre = true});
}

bool accepts_only_by(GuestRule rule) {
  return on_hidden_guest({.accept_otherwise = false, .guests = {std::move(rule)}}).accepted;
}

bool sends_only_by(SendRule rule) {
  return on_hidden_host({.send_otherwise = false, .send = {std::move(rule)}}).allowed;
}

TEST(BehindACentre, DefaultRulesNeedNoSetting) {
  EXPECT_TRUE(on_hidden_guest({}, {{.kind = VolumeKind::image}, {.kind = VolumeKind::dataset}}).accepted);
  EXPECT_TRUE(on_hidden_host({}).allowed);
  EXPECT_TRUE(RulePolicy({.reach_users = {"*"}}).may_reach(hidden_origin, "u12"));
}

TEST(BehindACentre, ARuleThatAcceptsTheCentreAcceptsNobodyUnlessItNamesTheRegion) {
  EXPECT_FALSE(accepts_only_by({.sites = {"gansu"}}));
  EXPECT_FALSE(accepts_only_by({.users = {"*@gan*"}}));
  EXPECT_FALSE(accepts_only_by({.sites = {"gansu"}, .regions = {"cn/north"}}));
  EXPECT_FALSE(accepts_only_by({.sites = {"taihu"}, .regions = {"cn/west"}}));
  EXPECT_TRUE(accepts_only_by({.sites = {"gansu"}, .regions = {"cn/west"}}));
  EXPECT_TRUE(accepts_only_by({.regions = {"cn/west"}}));
  EXPECT_TRUE(accepts_only_by({.sites = {"*"}, .users = {"*@*"}}));
}

TEST(BehindACentre, ARuleThatLetsJobsGoToTheCentreLetsThemGoNoFurtherUnlessItNamesTheRegion) {
  EXPECT_FALSE(sends_only_by({.sites = {"gansu"}}));
  EXPECT_FALSE(sends_only_by({.sites = {"gansu"}, .regions = {"cn/east"}}));
  EXPECT_TRUE(sends_only_by({.sites = {"gansu"}, .regions = {"cn/west"}}));
  EXPECT_TRUE(sends_only_by({.sites = {"*"}}));
}

TEST(BehindACentre, ARuleAgainstTheCentreOrTheRegionAppliesAlsoAfterOptingIn) {
  const auto declined = on_hidden_guest({.guests = {{.accept = false, .sites = {"gansu"}}}, .through_centres = true});
  EXPECT_EQ(declined.why.code, ReasonCode::declined_by_rule);
  for (const auto& rule : {SendRule{.allow = false, .sites = {"gansu"}}, SendRule{.allow = false, .regions = {"cn"}}})
    EXPECT_EQ(on_hidden_host({.send = {rule}, .through_centres = true}).why.code, ReasonCode::may_not_leave);
}

TEST(BehindACentre, ARuleAgainstAnotherSiteAppliesUntilTheOperatorOptsIn) {
  PolicyRules rules{.guests = {{.accept = false, .sites = {"taihu"}}}, .send = {{.allow = false, .sites = {"taihu"}}}};
  EXPECT_FALSE(on_hidden_guest(rules).accepted);
  EXPECT_EQ(on_hidden_guest(rules).why.code, ReasonCode::centres_not_opted_into);
  EXPECT_FALSE(on_hidden_host(rules).allowed);
  EXPECT_EQ(on_hidden_host(rules).why.code, ReasonCode::centres_not_opted_into);
  rules.through_centres = true;
  EXPECT_TRUE(on_hidden_guest(rules).accepted);
  EXPECT_TRUE(on_hidden_host(rules).allowed);
}

TEST(BehindACentre, ARuleAgainstAnotherSiteDoesNotApplyIfItsOtherConditionsFail) {
  EXPECT_TRUE(on_hidden_guest({.guests = {{.accept = false, .sites = {"taihu"}, .pools = {"a100"}}}}).accepted);
  EXPECT_TRUE(on_hidden_host({.send = {{.allow = false, .users = {"bo"}, .sites = {"taihu"}}}}).allowed);
}

TEST(BehindACentre, APseudonymMayHideADeclinedUserButNotThatItIsAnOrganisations) {
  EXPECT_FALSE(on_hidden_guest({.guests = {{.accept = false, .users = {"bo@taihu"}}}}).accepted);
  const PolicyRules no_organisations{.guests = {{.accept = false, .users = {"org:*"}}}};
  EXPECT_TRUE(on_hidden_guest(no_organisations).accepted);
  EXPECT_FALSE(on_hidden_guest(no_organisations, {}, platform_user("12345678", "1234567812345678")).accepted);
}

TEST(BehindACentre, NobodyMayBringImagesOrDataSetsInTheCentresName) {
  EXPECT_FALSE(on_hidden_guest({.images = {.origins = {"gansu"}}}, {{.kind = VolumeKind::image}}).accepted);
  EXPECT_FALSE(on_hidden_guest({.datasets = {.sites = {"gansu"}}}, {{.kind = VolumeKind::dataset}}).accepted);
  EXPECT_TRUE(on_hidden_guest({.datasets = {.sites = {"*"}}}, {{.kind = VolumeKind::dataset}}).accepted);
}

TEST(BehindACentre, NobodyGetsAnAccountARightOrAShellInTheCentresName) {
  const RulePolicy policy({.accounts = {{"*@gansu", "partner"}, {"*", "guest"}},
                           .unfiltered = {"*@gansu"},
                           .cluster = std::vector<std::string>{"*@gansu"},
                           .reach_users = {"*@gansu"}});
  EXPECT_EQ(policy.account_of(hidden_origin, "u12"), "guest");
  EXPECT_FALSE(policy.rights_of(hidden_origin, "u12").unfiltered);
  EXPECT_FALSE(policy.rights_of(hidden_origin, "u12").may_use_cluster);
  EXPECT_FALSE(policy.may_reach(hidden_origin, "u12"));
}

TEST(BehindACentre, AnExceptionFromShellsHolds) {
  const auto may_reach = [](const std::string& except, bool opts_in) {
    return RulePolicy({.reach_users = {"*"}, .reach_except = {except}, .through_centres = opts_in})
        .may_reach(hidden_origin, "u12");
  };
  EXPECT_FALSE(may_reach("*@gansu", true));
  EXPECT_FALSE(may_reach("*@taihu", false));
  EXPECT_TRUE(may_reach("*@taihu", true));
}

TEST(BehindACentre, TheCentresNameOnlyNarrowsTheNetwork) {
  using enum GuestNetwork;
  const auto network = [](const NetworkRule& rule, std::optional<GuestNetwork> otherwise) {
    return RulePolicy({.networks = {rule}, .network_otherwise = otherwise}).network_of(hidden_origin, "u12");
  };
  EXPECT_EQ(network({"*@gansu", host}, std::nullopt), std::nullopt);
  EXPECT_EQ(network({"*@gansu", outbound}, std::nullopt), internet);
  EXPECT_EQ(network({"*@gansu", outbound}, none), none);
  EXPECT_EQ(network({"*@gansu", outbound}, host), outbound);
  EXPECT_EQ(network({"*@taihu", none}, host), none);
  EXPECT_FALSE(RulePolicy({.networks = {{"*@gansu", outbound}}}).rights_of(hidden_origin, "u12").may_use_cluster);
}

}  // namespace
}  // namespace hansa
