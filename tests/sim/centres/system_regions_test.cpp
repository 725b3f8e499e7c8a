// Which regions behind a centre are asked for a job whose site has published its system.
#include <gtest/gtest.h>

#include "hansa/types/site_abilities.hpp"
#include "protocol/market/home_system.hpp"

namespace hansa {
namespace {

struct SystemForOneRegion : testing::Test, MarketView {
  LinkFacts link(const SiteName& /*site*/) const override { return {}; }
  bool isolated() const override { return false; }
  std::optional<Instant> home_start(const JobId& /*job*/, Instant /*now*/) override { return std::nullopt; }
  bool may_have_system(const JobSystem& /*system*/, const SiteName& /*site*/) const override { return true; }
  bool may_have_system_in(const std::string& region) const override { return region == "cn/west"; }
  std::optional<Reason> why_not_sent_behind(const JobRequest& /*request*/, const SiteName& /*centre*/,
                                            const std::string& /*region*/) const override {
    return std::nullopt;
  }
};

TEST_F(SystemForOneRegion, AJobThatAsksForAnotherRegionGoesThereWithoutIt) {
  SiteRecord centre;
  centre.labels = {centre_label, systems_label};
  for (const auto* region : {"cn/north", "cn/west"}) {
    centre.pools.push_back({.name = std::string(region) + ":cpux4",
                            .nodes = 1,
                            .per_node = {.cores = 4},
                            .behind = PoolBehind{.region = region, .centres = {1}}});
  }
  JobRequest request;
  request.resources.per_node.cores = 1;
  request.system.edit().volumes.emplace_back();
  EXPECT_TRUE(gets_system(*this, request, centre));
  request.wishes.region = "cn/north";
  EXPECT_FALSE(gets_system(*this, request, centre));
  EXPECT_EQ(regions_behind(*this, request, centre).regions, std::vector<std::string>{"cn/north"});
}

}  // namespace
}  // namespace hansa
