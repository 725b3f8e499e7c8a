// What a run holds at its host before and after its turn.
#include "tests/unit/protocol/controller/policy_site.hpp"

namespace hansa::test {
namespace {

TEST(RunTurns, AWaitingTaskGetsItsFolderWhenItsTurnHasCome) {
  PolicySite site;
  auto request = PolicySite::nodes(4);
  request.bundle_bytes = 1'000;
  const auto first = site.take_in(request, 1);
  const auto second = site.take_in(request, 2);
  site.take_in(request, 3);
  EXPECT_EQ(site.folders_made, std::vector{first});
  site.end(first);
  EXPECT_EQ(site.folders_made, (std::vector{first, second}));
  EXPECT_NE(site.start_of(second), nullptr);
  EXPECT_EQ(site.started.size(), 2U);
}

TEST(RunTurns, TheNextRunStartsWhileResultsAreStillCopiedAndTheUnitsAreGivenOnce) {
  PolicySite site;
  const auto first = site.take_in(PolicySite::nodes(4));
  const auto second = site.take_in(PolicySite::nodes(4));
  const auto third = site.take_in(PolicySite::nodes(4));
  site.hear_backend(UnitsFreed{first});
  EXPECT_NE(site.start_of(second), nullptr);
  EXPECT_EQ(site.count_said<Finished>(), 0);
  site.end(first);
  EXPECT_EQ(site.count_said<Finished>(), 1);
  EXPECT_EQ(site.start_of(third), nullptr);
}

}  // namespace
}  // namespace hansa::test
