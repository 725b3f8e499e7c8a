// The same stories for each row of the table of shared resources.
#include <gtest/gtest.h>

#include <algorithm>
#include <deque>

#include "hansa/types/platform_user.hpp"
#include "src/base/os/fair_queue.hpp"

namespace hansa {
namespace {

ShareHolder member(int company, int person, const std::string& site = {}) {
  const auto id = [](int number, std::size_t size) {
    return std::to_string(1'000'000'000'000'000 + number).substr(16 - size);
  };
  return holder_of_user(platform_user(id(company, organisation_id_size), id(person, person_id_size))).at({site});
}

class EachResource : public testing::TestWithParam<SharedResourceRow> {
 protected:
  // Work that never ends by itself.
  void push(const ShareHolder& holder, int count = 1) {
    for (int i = 0; i < count; ++i) {
      (void)queue_.push(holder, [this, holder](Share share) { running_.emplace_back(holder, std::move(share)); });
      queue_.start_what_fits();
    }
  }
  // How many running tasks must end before the holder's own starts.
  int wait_of(const ShareHolder& holder) {
    push(holder);
    int ended = 0;
    for (; std::ranges::count(running_, holder, &Running::first) == 0; ++ended) {
      running_.pop_front();
      queue_.start_what_fits();
    }
    return ended;
  }

  using Running = std::pair<ShareHolder, Share>;
  const ShareLimits limits_ = GetParam().rule.limits;
  const std::uint64_t for_users_ = limits_.total - limits_.reserve;
  const int many_ = static_cast<int>(std::min({limits_.total, limits_.per_site, limits_.per_party})) + 1;
  FairQueue queue_{GetParam().rule};
  std::deque<Running> running_;
};

TEST_P(EachResource, ACompanyWithManyMembersDelaysNoOtherCompany) {
  for (int person = 0; person < 12; ++person) push(member(1, person, "hub"), many_);
  const int wait = wait_of(member(2, 0, "hub"));
  EXPECT_LE(wait, for_users_ > 1 ? 0 : 2);
}

TEST_P(EachResource, ASiteThatMakesUpCompaniesDelaysNoOtherSite) {
  for (int company = 0; company < 40; ++company) push(member(company, 0, "rogue"), std::min(many_, 100));
  const int wait = wait_of(member(1, 0, "hub"));
  EXPECT_LE(wait, for_users_ >= 4 ? 0 : 2);
}

TEST_P(EachResource, AGreedyMemberGetsNoTurnBeforeAColleague) {
  push(member(1, 0), std::min(many_, 7));
  const int wait = wait_of(member(1, 1));
  EXPECT_LE(wait, 2);
}

INSTANTIATE_TEST_SUITE_P(Table, EachResource, testing::ValuesIn(shared_resources().begin(), shared_resources().end()),
                         [](const auto& row) {
                           std::string name(row.param.rule.name);
                           std::ranges::replace_if(
                               name, [](unsigned char c) { return std::isalnum(c) == 0; }, '_');
                           return name;
                         });

TEST(Stalls, AQueueIsNamedWhenAPartyHasWaitedTwoMinutesAndNoLongerOnceItsWorkStarts) {
  FairQueue queue({"saves", {.total = 1}});
  Share held;
  for (const auto& holder : {member(1, 0, "hub"), member(2, 0), member(2, 1)})
    ASSERT_TRUE(queue.push(holder, [&](Share share) { held = std::move(share); }));
  queue.start_what_fits();
  EXPECT_TRUE(stalled_queues().empty());
  const auto later = QueueClock::now() + std::chrono::minutes(2);
  const auto stalled = stalled_queues(later);
  ASSERT_EQ(stalled.size(), 1U);
  EXPECT_EQ(stalled[0].name, "saves");
  EXPECT_EQ(stalled[0].waiting.party, "org:00000002");
  EXPECT_EQ(stalled[0].tasks, 2U);
  EXPECT_EQ(stalled[0].holds_most, (ShareHolder{.party = "org:00000001", .site = "hub"}));
  for (int i = 0; i < 2; ++i) {
    held.reset();
    queue.start_what_fits();
  }
  EXPECT_TRUE(stalled_queues(later).empty());
}

TEST(Members, OneLeavesAQuarterOfTheCompanysShareButAFirstRequestMayTakeItAll) {
  Shares shares(shared_by_users(32));
  EXPECT_TRUE(shares.take(member(1, 0), 16));
  std::vector<Share> held;
  while (auto share = shares.take(member(1, 0))) held.push_back(share);
  EXPECT_EQ(held.size(), 12U);
  EXPECT_FALSE(shares.take(member(1, 1), 5));
  EXPECT_TRUE(shares.take(member(1, 1), 4));
}

}  // namespace
}  // namespace hansa
