// What the API and the command show of centres, and of the regions behind them.
#include <gmock/gmock.h>

#include "src/api/json/json_views.hpp"
#include "src/clients/command/text/centre_text.hpp"
#include "src/clients/command/text/language.hpp"
#include "src/clients/command/verbs/top_screen.hpp"
#include "tests/unit/clients/command_fixture.hpp"
#include "tests/unit/gateway/centre_views.hpp"

namespace hansa {
namespace {

using testing::ContainsRegex;

SiteView member_with_16_cards() {
  const Pool pool{.name = "gpu", .model = "nvidia-a100", .nodes = 2, .per_node = {.accelerators = 8}};
  return {.record = {.value = {.site = {"wujiang"}, .region = "cn/east", .pools = {pool}}},
          .self = true,
          .pools = {{.pool = "gpu", .units_free = 16, .largest_nodes = 2}}};
}

TEST(CentresInJson, AFederationWithoutCentresGetsNoFieldOfThem) {
  const SiteList list{{member_with_16_cards()}};
  const auto text = gateway::site_list_json(list).dump() + gateway::capacity_json(list).dump();
  EXPECT_THAT(text, Not(ContainsRegex("centre|outer|passed|other_regions|\"region\":\"\"")));
  EXPECT_FALSE(gateway::job_json({}).contains("region_behind"));
}

TEST(CentresInJson, OfTwoCentresThatShowOnePoolTheNearerCounts) {
  const SiteList list{{member_with_16_cards(), centre_view("far", 4), centre_view("near", 2)}};
  const auto capacity = gateway::capacity_json(list);
  EXPECT_EQ(capacity["models"][0]["units"], 16);
  ASSERT_EQ(capacity["pools"].size(), 2u);
  EXPECT_EQ(capacity["pools"][1]["site"], "near");
  EXPECT_EQ(capacity["pools"][1]["region"], "cn/west/gansu");
  EXPECT_EQ(gateway::site_list_json(list)["other_regions"].dump(),
            R"([{"region":"cn/west/gansu","model":"nvidia-a100","through":["far","near"],)"
            R"("units":96,"units_free":80,"tflops":24000.0}])");
}

TEST(CentresInJson, AFailedCentreGivesWayToAFartherOne) {
  SiteList list{{centre_view("near", 2), centre_view("far", 4)}};
  list.sites[0].state = MemberState::failed;
  EXPECT_EQ(gateway::capacity_json(list)["pools"][0]["site"], "far");
  list.sites[1].state = MemberState::failed;
  EXPECT_FALSE(gateway::site_list_json(list).contains("other_regions"));
}

TEST(CentresInJson, AnOuterPeerIsListedAndAddsNoMachines) {
  SiteList list{{centre_view("jiangsu", 2), centre_view("lanzhou", 1)}};
  list.sites[0].self = true;
  list.sites[1].is_outer = true;
  const auto sites = gateway::site_list_json(list);
  EXPECT_EQ(sites["sites"][1]["is_outer"], true);
  EXPECT_EQ(sites["other_regions"][0]["units"], 96);
  const auto capacity = gateway::capacity_json(list);
  EXPECT_TRUE(capacity["models"].empty());
  ASSERT_EQ(capacity["pools"].size(), 1u);
  EXPECT_EQ(capacity["pools"][0]["site"], "jiangsu");
}

TEST(CentresInText, AnOfferNamesTheRegionOnlyIfItsPoolIsASum) {
  const nlohmann::json summed{{"site", "jiangsu"}, {"pool", summed_a100}};
  EXPECT_EQ(client::place_of_offer(summed), "cn/west/gansu through jiangsu");
  EXPECT_EQ(client::pool_of_offer(summed), "nvidia-a100x8");
  EXPECT_EQ(client::place_of_offer({{"site", "taihu"}, {"pool", "gpu:large"}}), "taihu");
}

class CentresShown : public CommandTest {
 protected:
  void SetUp() override {
    CommandTest::SetUp();
    api_.set_sites({{member_with_16_cards(), centre_view("jiangsu"), centre_view("wuxi")}});
  }
};

TEST_F(CentresShown, SitesAndCapacityListOtherRegionsBelowTheFederation) {
  const auto sites = hansa({"sites"}).out, capacity = hansa({"capacity"}).out;
  EXPECT_THAT(sites, ContainsRegex("jiangsu .* cn/east +\\(centre\\)\n"));
  EXPECT_THAT(sites, ContainsRegex("as sums:\nREGION.*\ncn/west/gansu +nvidia-a100 +80/96 +24.0 +jiangsu, wuxi\n\n"));
  EXPECT_THAT(capacity, ContainsRegex("as sums:\nTHROUGH[^\n]*\njiangsu +alive +cn/west/gansu:[^\n]*80/96[^\n]*\n\n"));
  for (const auto& text : {sites, capacity}) EXPECT_THAT(text, ContainsRegex("IN NOW\njiangsu +7 +2 +4 +1\n"));
}

TEST_F(CentresShown, TopHasALineForOtherRegions) {
  client::Daemon daemon({.socket_path = path("hansa.sock")});
  const auto screen = client::read_top_screen(daemon, {});
  ASSERT_TRUE(screen);
  EXPECT_EQ(screen->lines.at(1).at(1).text, "nvidia-a100 16/16  ");
  EXPECT_EQ(screen->lines.at(2).at(1).text, "nvidia-a100 80/96  ");
}

TEST_F(CentresShown, AScriptGetsOneTable) {
  EXPECT_EQ(std::ranges::count(hansa({"sites", "--noheader"}).out, '\n'), 3);
  EXPECT_EQ(std::ranges::count(hansa({"capacity", "--noheader"}).out, '\n'), 2);
}

TEST_F(CentresShown, SinfoNeverAddsOtherRegionsToTheFederationsNodes) {
  ASSERT_EQ(shell("$(dirname " HANSA_BINARY ")/slurm/sinfo -h -o %D > nodes"), 0);
  EXPECT_THAT(read_all(path("nodes")), testing::AnyOf("2\n12\n", "12\n2\n"));
}

TEST_F(CentresShown, AJobIsInARegionAndNotAtItsCentre) {
  ASSERT_EQ(hansa({"submit", "--wrap", "true"}).code, 0);
  api_.place_behind(1'042, {"jiangsu"}, summed_a100);
  EXPECT_THAT(hansa({"queue"}).out, ContainsRegex(" cn/west/gansu through jiangsu "));
  EXPECT_THAT(hansa({"job", "1042"}).out, ContainsRegex("a site in cn/west/gansu, through jiangsu, nvidia-a100x8\n"));
  EXPECT_THAT(hansa({"why", "1042"}).out, ContainsRegex(" in cn/west/gansu, through jiangsu\n"));
}

TEST(CentresInText, TheWayToAJobIsToldInChineseToo) {
  client::set_language(Language::zh);
  const auto way = client::way_to_job({{"host", "jiangsu"}, {"region_behind", "cn/west/gansu"}});
  client::set_language(Language::en);
  EXPECT_EQ(way, "位于 cn/west/gansu，经 jiangsu 转交");
}

}  // namespace
}  // namespace hansa
