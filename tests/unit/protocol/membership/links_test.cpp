#include <gtest/gtest.h>

#include "messages/links.hpp"
#include "tests/unit/protocol/membership/federation.hpp"

namespace hansa::testing {
namespace {

void dial_the_first_only(Federation& star, int spoke) {
  auto record = star.record(spoke);
  record.endpoints.clear();
  star.at(spoke).set_own_record(record);
  star.at(spoke).link_made(site(0));
  star.at(0).link_made(site(spoke));
  for (int other = 1; other < spoke; ++other) star.cut_both(spoke, other);
}

TEST(Links, SitesThatOnlyDialOutProbeEachOtherThroughOneThatListens) {
  Federation star(12, 1);
  for (int spoke = 1; spoke < star.size(); ++spoke) dial_the_first_only(star, spoke);
  star.run_for(std::chrono::minutes(3));
  ASSERT_TRUE(star.all_see_all_alive());
  for (int each = 0; each < star.size(); ++each) EXPECT_EQ(star.at(each).counters().suspicions_total, 0u);
  const auto& first = star.at(1);
  EXPECT_TRUE(first.missing_link(star.now(), *first.find(site(2))).value().code == ReasonCode::both_only_dial);
  EXPECT_EQ(first.linkable_members(), std::vector{site(0)});
  star.kill(5);
  EXPECT_TRUE(star.run_until([&] { return star.all_see(5, MemberState::failed); }, std::chrono::minutes(1)));
}

}  // namespace
}  // namespace hansa::testing
