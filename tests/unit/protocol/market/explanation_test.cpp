#include "protocol/market/explanation.hpp"

#include <gtest/gtest.h>

#include <limits>

namespace hansa {
namespace {

TEST(Explanation, IsWrittenAsJsonWithTheBreakdownOfEachScore) {
  Explanation explanation{.at = {1'700'000'000'500}, .jobs = 2, .score = "balanced", .how = said("taihu is \"best\"")};
  explanation.sites.push_back({.site = {"taihu"},
                               .part = Part::bid,
                               .pool = "a100",
                               .model = "nvidia-a100",
                               .start = std::chrono::milliseconds(1500),
                               .tflops = 312,
                               .price_per_hour = 6.8,
                               .offered = 3,
                               .chosen = 2,
                               .card = {{{"start", 1.5}, {"run", 1800}}}});
  explanation.sites.push_back({.site = {"kunshan"}, .part = Part::declined, .reason = said("policy:\nnights only")});
  EXPECT_EQ(
      to_json(explanation),
      R"({"at":1700000000.5,"jobs":2,"score":"balanced","how":"taihu is \"best\"",)"
      R"("how_code":"said","how_values":{"text":"taihu is \"best\""},"sites":[)"
      R"({"site":"taihu","part":"bid","pool":"a100","model":"nvidia-a100","start":1.5,"transfer":0,"tflops":312,)"
      R"("price_per_hour":6.8,"terms":{"start":1.5,"run":1800},"total":1801.5,"offered":3,"chosen":2},)"
      R"({"site":"kunshan","part":"declined","reason":"policy:\u000anights only",)"
      R"("reason_code":"said","reason_values":{"text":"policy:\u000anights only"},"chosen":0}],"sites_left_out":0})");
}

TEST(Explanation, TellsProgramsWhatARefusalIsMadeOf) {
  const Reason too_long{ReasonCode::too_long, {{"most_s", 1'800}, {"asked_s", 3'600}}};
  Explanation explanation;
  explanation.sites.push_back({.site = {"kunshan"},
                               .part = Part::declined,
                               .reason = {ReasonCode::policy, {{"rule", "short"}, {"why", too_long}}}});
  const std::string values = R"("reason_code":"policy","reason_values":{"rule":"short",)"
                             R"("why":[{"code":"too_long","values":{"most_s":1800,"asked_s":3600}}]})";
  EXPECT_NE(to_json(explanation).find(values), std::string::npos) << to_json(explanation);
}

// A note that is no JSON would be shown to users as it is stored.
TEST(Explanation, IsJsonWhateverBytesAPeerSends) {
  Explanation explanation;
  explanation.sites.push_back({.site = {"kunshan"}, .part = Part::declined, .reason = said("ferm\xe9 太湖")});
  EXPECT_NE(to_json(explanation).find(R"("reason":"ferm\\xE9 太湖")"), std::string::npos) << to_json(explanation);
}

TEST(Explanation, IsJsonWhateverNumberAPeerNames) {
  Explanation explanation;
  const auto reason =
      Reason(ReasonCode::too_long, {{"most_s", std::numeric_limits<double>::infinity()}, {"asked_s", 3600}});
  explanation.sites.push_back({.site = {"kunshan"}, .part = Part::declined, .reason = reason});
  EXPECT_NE(to_json(explanation).find(R"("most_s":0,"asked_s":3600)"), std::string::npos) << to_json(explanation);
}

}  // namespace
}  // namespace hansa
