#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "src/site/config/advice.hpp"
#include "src/site/config/site_config.hpp"

namespace hansa {
namespace {

const std::string centre_table = "[centre]\nmargin = 0.1\n";
const std::string outer_table = "[[peer]]\nname = 'gansu'\nouter = true\ntransport_key = '" + std::string(64, 'a') +
                                "'\nidentity_key = '" + std::string(64, 'b') + "'\n";

Result<SiteConfig> jiangsu_with(const std::string& tables) {
  return parse_config("site = 'jiangsu'\n" + tables, "/srv/jiangsu/hansad.toml");
}

void expect_mistake(const std::string& tables, const std::string& words) {
  const auto config = jiangsu_with(tables);
  ASSERT_FALSE(config.ok()) << tables;
  EXPECT_THAT(config.error().text, testing::HasSubstr(words));
}

TEST(CentreSettings, ACentreIsWrittenAsItIsRead) {
  const auto config = jiangsu_with(centre_table + outer_table);
  ASSERT_TRUE(config.ok()) << config.error().text;
  EXPECT_EQ(config->centre_margin, 0.1);
  EXPECT_TRUE(config->peers.at(0).is_outer);
  EXPECT_EQ(*parse_config(sample_config(*config), "/srv/jiangsu/hansad.toml"), *config);
}

TEST(CentreSettings, EachMistakeNamesItsRemedy) {
  expect_mistake("[centre]\n", "needs a margin");
  for (const std::string margin : {"10", "-0.1", "nan", "'10%'"})
    expect_mistake("[centre]\nmargin = " + margin, "from 0 to 1, where 0.1 is a tenth");
  expect_mistake(outer_table, "this site is no centre");
  expect_mistake(centre_table + "[[pool]]\nname = 'cpu'\nnodes = 1\ncpus = 4\n", "delete its [[pool]] tables");
  expect_mistake(centre_table + "[backend]\nkind = 'slurm'\n", "the backend slurm brings pools");
}

TEST(CentreSettings, TheTableOfACentreMakesItAnOuterPeer) {
  EXPECT_THAT(peer_table(as_peer(*jiangsu_with(centre_table), {})), testing::HasSubstr("\nouter = true"));
  EXPECT_THAT(peer_table(as_peer(*jiangsu_with(""), {})), testing::Not(testing::HasSubstr("outer")));
}

TEST(CentreSettings, OnlyAnOuterPeerNeedsNoRestart) {
  const auto centre = *jiangsu_with(centre_table);
  EXPECT_THAT(keys_awaiting_restart(*jiangsu_with(""), centre), testing::ElementsAre("centre.margin"));
  EXPECT_THAT(keys_awaiting_restart(centre, *jiangsu_with("[centre]\nmargin = 0")),
              testing::ElementsAre("centre.margin"));
  EXPECT_THAT(keys_awaiting_restart(centre, *jiangsu_with(centre_table + outer_table)), testing::IsEmpty());
}

}  // namespace
}  // namespace hansa
