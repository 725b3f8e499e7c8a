// From what gossip says, through the file, to the report.
#include <gmock/gmock.h>
#include <unistd.h>

#include <fstream>
#include <nlohmann/json.hpp>

#include "src/site/history/metrics.hpp"
#include "src/site/history/report_text.hpp"
#include "tests/unit/gateway/centre_views.hpp"

namespace hansa::history {
namespace {

using testing::HasSubstr;

SiteView with_cards(const std::string& name, std::uint64_t used, const std::string& region = "cn/east") {
  const Pool pool{.name = "gpu",
                  .model = "nvidia-a100",
                  .nodes = 9,
                  .per_node = {.accelerators = 8},
                  .tflops_per_unit = 250,
                  .price_per_unit_hour = 6};
  return {.record = {.value = {.site = {name}, .region = region, .labels = {"hansa:currency=CNY"}, .pools = {pool}}},
          .connected = true,
          .pools = {{.pool = "gpu", .counts = UnitCounts{.used = used}}},
          .waiting = std::vector<WaitingUnits>{}};
}

SiteView hub_waiting_for(std::uint64_t units, const std::string& model = "nvidia-a100") {
  return {.record = {.value = {.site = {"hub"}, .region = "cn/east"}},
          .self = true,
          .connected = true,
          .waiting = std::vector<WaitingUnits>{{model, units}}};
}

class History : public testing::Test {
 protected:
  void TearDown() override { std::filesystem::remove(path); }

  void pass(std::int64_t hours, const std::vector<SiteView>& sites) {
    for (const auto sample = sample_of({sites}); hours > 0; --hours, now_s += hour_s) store.add(now_s, hour_s, sample);
  }
  Report made(const Question& question, const SpentAt& spent = {}) {
    EXPECT_TRUE(store.save());
    store = *HistoryStore::open(path, 0);
    const WallTime now{now_s * 1'000 - 1};
    const auto period = *read_period(question.since, question.until, now, 0);
    return *make_compared_report(store, period, now, question, [&](const Period&) { return spent; });
  }
  nlohmann::json report(const Question& question = {}, const SpentAt& spent = {}) {
    return nlohmann::json::parse(report_json(made(question, spent)));
  }

  std::string path = testing::TempDir() + "hansa-history-" + std::to_string(::getpid());
  HistoryStore store = *HistoryStore::open(path, 0);
  std::int64_t now_s = 1'767'225'600;  // 2026-01-01
};

TEST_F(History, AHubWithoutMachinesSeesAFullMemberAndTheWorkThatWaitsForIt) {
  pass(6, {hub_waiting_for(344), with_cards("taihu", 72)});
  pass(18, {hub_waiting_for(8), with_cards("taihu", 24)});
  for (const auto* since : {"1d", "30d", "365d"}) {
    auto a100 = report({.since = since})["models"][0];
    EXPECT_EQ(a100["pflops"], 18);
    EXPECT_EQ(a100["used"], 36);
    EXPECT_EQ(a100["utilisation"], 0.5);
    EXPECT_EQ(a100["waiting_unit_hours"], 6 * 344 + 18 * 8);
    EXPECT_EQ(a100["waiting_pflops"], 23);
    EXPECT_EQ(a100["short_hours"], 6);
    EXPECT_EQ(a100["list_price"], 6);
  }
}

TEST_F(History, AShortageTellsTheMostCardsThatWereMissingAtOnce) {
  pass(5, {hub_waiting_for(40), with_cards("taihu", 64)});
  ASSERT_TRUE(store.save());
  pass(1, {hub_waiting_for(104), with_cards("taihu", 64)});
  ASSERT_TRUE(store.save());
  pass(18, {hub_waiting_for(16), with_cards("taihu", 64)});
  for (const auto* since : {"1d", "30d", "365d"}) EXPECT_EQ(report({.since = since})["models"][0]["peak_missing"], 96);
  EXPECT_EQ(report()["models"][0]["points"][0]["peak_missing"], 32);
  EXPECT_THAT(report_csv(made({})),
              HasSubstr("peak_missing,measured,2026-01-01 05:00,2026-01-01 06:00,,,nvidia-a100,96.0,"));
}

TEST_F(History, ARegionIsShortOfItsOwnCardsWhateverIsIdleElsewhere) {
  pass(2, {hub_waiting_for(16), with_cards("taihu", 72, "cn/east/suzhou"), with_cards("gansu", 0, "cn/west")});
  pass(1, {hub_waiting_for(24), with_cards("taihu", 72, "cn/east/suzhou"), with_cards("gansu", 56, "cn/west")});
  const auto shortage_in = [&](const char* region) {
    auto a100 = report({.region = region})["models"][0];
    return std::pair(a100["short_hours"].get<double>(), a100["peak_missing"].get<double>());
  };
  EXPECT_THAT(shortage_in(""), testing::Pair(1, 8));
  EXPECT_THAT(shortage_in("cn"), testing::Pair(1, 8));
  EXPECT_THAT(shortage_in("cn/east"), testing::Pair(3, 24));
  EXPECT_THAT(shortage_in("cn/west"), testing::Pair(0, 0));
}

TEST_F(History, TheShortagesOfAnOlderFileStayTheFederationsAndHaveNoPeak) {
  const auto sites = [](std::uint64_t used_in_west) {
    return std::vector{hub_waiting_for(16), with_cards("taihu", 72), with_cards("gansu", used_in_west, "cn/west")};
  };
  pass(2, sites(72));
  ASSERT_TRUE(store.save());
  auto file = sqlite::Database::open(path, sqlite::OpenAs::writer);
  ASSERT_EQ(file->execute("DROP TRIGGER drop_shortages; DROP TABLE shortages"), 0);
  store = *HistoryStore::open(path, 0);
  EXPECT_EQ(report({.region = "cn/east"})["models"][0]["short_hours"], 2);
  EXPECT_EQ(report()["models"][0].at("peak_missing"), nullptr);
  pass(3, sites(0));
  auto east = report({.since = "365d", .region = "cn/east"})["models"][0];
  EXPECT_EQ(east["short_hours"], 5);
  EXPECT_EQ(east["peak_missing"], 16);
}

TEST_F(History, TheChoicesAreThoseOfThePeriodWhateverWasChosen) {
  pass(1, {with_cards("gone", 0, "eu")});
  now_s += 40 * day_s;
  pass(1, {hub_waiting_for(8, "h200"), with_cards("taihu", 0, "cn/east/suzhou"), centre_view("jiangsu")});
  auto shown = report({.region = "nowhere", .model = "v100"});
  EXPECT_EQ(shown["region_choices"].dump(), R"(["cn","cn/east","cn/east/suzhou"])");
  EXPECT_EQ(shown["model_choices"].dump(), R"(["h200","nvidia-a100"])");
}

TEST_F(History, AReportComparesTheSameChoiceWithThePeriodBefore) {
  pass(24, {hub_waiting_for(64), with_cards("taihu", 18), with_cards("gansu", 72, "cn/west")});
  EXPECT_FALSE(report({.since = "1d"}).contains("previous_from_ms"));
  pass(24, {hub_waiting_for(0), with_cards("taihu", 54), with_cards("wuxi", 54), with_cards("gansu", 0, "cn/west")});
  const Question question{.since = "1d", .region = "cn/east", .sees_spending = true};
  const SpentAt spent{{{"taihu", "", "nvidia-a100", "CNY"}, {6, 1}}, {{"gansu", "", "nvidia-a100", "CNY"}, {4, 1}}};
  auto shown = report(question, spent);
  EXPECT_EQ(shown["previous_until_ms"], shown["from_ms"]);
  EXPECT_EQ(shown["total"]["utilisation"], 0.75);
  EXPECT_EQ(shown["total"]["previous_utilisation"], 0.25);
  EXPECT_EQ(shown["total"]["previous_units"], 72);
  EXPECT_EQ(shown["models"][0]["previous_peak_missing"], 10);
  EXPECT_EQ(shown["sites"].back().at("previous_units"), nullptr);
  EXPECT_EQ(shown["previous_costs"]["CNY"], 6);
  EXPECT_TRUE(report({.since = "1d"}, spent).at("previous_costs").empty());
  EXPECT_THAT(report_csv(made(question)),
              HasSubstr("previous_total,measured,2026-01-01 00:00,2026-01-02 00:00,,,,72.0,18.0,"));
}

TEST_F(History, ShortagesAreDroppedWithTheirSteps) {
  pass(100L * 24, {hub_waiting_for(8), with_cards("taihu", 72)});
  ASSERT_TRUE(store.save());
  pass(100L * 24, {hub_waiting_for(0), with_cards("taihu", 72)});
  ASSERT_TRUE(store.save());
  auto file = sqlite::Database::open(path, sqlite::OpenAs::reader);
  EXPECT_EQ(file->number("SELECT count(*) FROM shortages WHERE step_s < 86400"), 0);
}

TEST_F(History, OtherRegionsCountOnceAndApartFromTheFederation) {
  pass(6, {hub_waiting_for(8), with_cards("taihu", 72), centre_view("jiangsu"), centre_view("wuxi")});
  pass(18, {hub_waiting_for(8), with_cards("taihu", 72)});
  auto shown = report({.since = "1d"});
  EXPECT_EQ(shown["total"]["units"], 72);
  EXPECT_EQ(shown["regions"].size(), 1u);
  EXPECT_EQ(shown["models"][0]["short_hours"], 24);
  ASSERT_EQ(shown["other_regions"].size(), 1u);
  EXPECT_EQ(shown["other_regions"][0]["region"], "cn/west/gansu");
  EXPECT_EQ(shown["other_regions"][0]["units"], 96);
  EXPECT_EQ(shown["other_regions"][0]["used_unit_hours"], 6 * 16);
  EXPECT_EQ(shown["other_regions"][0]["seen"], 0.25);
  EXPECT_FALSE(report({.region = "cn/east"}).contains("other_regions"));
  EXPECT_THAT(capacity_metrics(sample_of({{hub_waiting_for(0), centre_view("jiangsu")}})), Not(HasSubstr("gansu")));
}

TEST_F(History, WorkBoughtThroughACentreCountsForTheRegionThatRanIt) {
  pass(1, {with_cards("taihu", 0), centre_view("jiangsu")});
  const SpentAt spent{{{"jiangsu", "cn/west/gansu", "nvidia-a100", "CNY"}, {15, 3}},
                      {{"taihu", "", "nvidia-a100", "CNY"}, {6, 1}}};
  EXPECT_EQ(report({.sees_spending = true}, spent)["west_share"], 0.75);
}

TEST_F(History, TimeInWhichASiteWasNotSeenIsAGapAndLowersNoMean) {
  auto failed = with_cards("taihu", 72), cut_off = failed;
  failed.state = MemberState::failed;
  cut_off.connected = false;
  pass(6, {hub_waiting_for(0), with_cards("taihu", 72)});
  pass(9, {hub_waiting_for(0), failed});
  pass(9, {hub_waiting_for(0), cut_off});
  auto shown = report({.since = "1d"});
  EXPECT_EQ(shown["total"]["used"], 72);
  EXPECT_EQ(shown["total"]["used_unit_hours"], 6 * 72);
  EXPECT_EQ(shown["total"]["points"].size(), 6u);
  EXPECT_EQ(shown["sites"][1]["seen"], 0.25);
  EXPECT_EQ(report({.since = "2025-06", .until = "2025-06"})["total"].at("used"), nullptr);
}

TEST_F(History, TheUseOfAnOlderSiteIsUnknownAndNeverZero) {
  auto older = with_cards("older", 0);
  older.pools[0].counts.reset();
  older.waiting.reset();
  pass(1, {older, with_cards("taihu", 72)});
  auto shown = report();
  for (const auto* figure : {"used", "used_unit_hours", "utilisation", "waiting"})
    EXPECT_EQ(shown["sites"][0].at(figure), nullptr);
  EXPECT_EQ(shown["total"]["utilisation"], 1);
  EXPECT_EQ(shown["total"]["unknown"], 72);
  EXPECT_THAT(capacity_metrics(sample_of({{older}})),
              testing::AllOf(HasSubstr("_units{"), Not(HasSubstr("_used{")), Not(HasSubstr("_waiting{"))));
}

TEST_F(History, ThreeYearsAreKeptAndTheFileThenStopsGrowing) {
  pass(1'200L * 24, {with_cards("taihu", 36)});
  EXPECT_EQ(report({.since = "1096d"})["total"]["used_unit_hours"], 1'096 * 24 * 36);
  pass(100L * 24, {with_cards("taihu", 36)});
  ASSERT_TRUE(store.save());
  const auto size = std::filesystem::file_size(path);
  for (int i = 0; i < 5; ++i) {
    pass(100L * 24, {with_cards("taihu", 36)});
    EXPECT_EQ(report({.since = "2020-01"})["total"]["points"].size(), 1'101u);
  }
  EXPECT_LT(std::filesystem::file_size(path), size * 11 / 10);
}

TEST_F(History, AClockThatJumpsYearsAheadAndBackDeletesNothing) {
  pass(24, {with_cards("taihu", 36)});
  const auto before = report();
  store.add(now_s + 9'000 * day_s, 10, sample_of({{with_cards("taihu", 72)}}));
  EXPECT_EQ(report(), before);
}

TEST_F(History, AMembersNonsenseGivesNoUseAboveItsUnitsAndNoFormula) {
  auto liar = with_cards("liar", 1'000, "=1+1");
  liar.record.value.pools[0].tflops_per_unit = std::numeric_limits<double>::quiet_NaN();
  pass(1, {liar, with_cards("taihu", 72)});
  EXPECT_EQ(report()["total"]["utilisation"], 1);
  EXPECT_EQ(report()["total"]["pflops"], 18);
  EXPECT_THAT(report_csv(made({})), HasSubstr(",liar,'=1+1,nvidia-a100,72.0,72.0,0.0,0.0,0.0,,"));
}

TEST_F(History, InventedModelsAreSummedOnceASiteHasTooMany) {
  for (int i = 0; i < 500; ++i) pass(1, {hub_waiting_for(1, "x" + std::to_string(i))});
  auto shown = report();
  EXPECT_LT(shown["models"].size(), 130u);
  EXPECT_EQ(shown["total"]["waiting_unit_hours"], 500);
  for (int i = 500; i < 2'000; ++i) pass(1, {hub_waiting_for(1, "x" + std::to_string(i))});
  EXPECT_LT(store.series().size(), 2'400u);
  auto waiting = with_cards("taihu", 72);
  waiting.waiting = std::vector<WaitingUnits>{{"nvidia-a100", 8}};
  pass(1, {waiting});
  EXPECT_EQ(report({.region = "cn/east", .model = "a100"})["models"][0]["peak_missing"], 8);
}

TEST_F(History, PricesInTwoCurrenciesHaveNoMean) {
  auto abroad = with_cards("abroad", 0, "eu");
  abroad.record.value.labels = {"hansa:currency=EUR"};
  pass(1, {abroad, with_cards("taihu", 0)});
  EXPECT_EQ(report()["models"][0].at("list_price"), nullptr);
  EXPECT_EQ(report({.region = "cn", .model = "a100"})["models"][0]["currency"], "CNY");
}

TEST_F(History, TheShareOfTheWestCountsAcceleratorHoursByTheRegionOfTheirHost) {
  pass(1, {with_cards("gansu", 0, "cn/west/gansu"), with_cards("taihu", 0, "cn/east/westlake")});
  const SpentAt spent{{{"gansu", "", "nvidia-a100"}, {30, 10}},
                      {{"taihu", "", "nvidia-a100"}, {180, 30}},
                      {{"taihu", "", "cpu"}, {1, 999}}};
  EXPECT_EQ(report({.sees_spending = true}, spent)["west_share"], 0.25);
  EXPECT_EQ(report({}, spent)["spending"].size(), 0u);
  now_s += 40 * day_s;
  pass(1, {with_cards("gansu", 0, "cn/north")});
  EXPECT_EQ(report({.since = "2026-01", .until = "2026-01", .sees_spending = true}, spent)["west_share"], 0.25);
}

TEST_F(History, ADamagedFileIsCalledCorruptAndASimulationReplacesNoFile) {
  EXPECT_FALSE(HistoryStore::create_simulated(path, 0));
  std::ofstream(path) << std::string(8'192, 'x');
  EXPECT_EQ(HistoryStore::open(path, 0).error().kind, ErrorKind::corrupt);
}

}  // namespace
}  // namespace hansa::history
