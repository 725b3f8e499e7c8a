#include <gtest/gtest.h>

#include <future>

#include "src/base/os/fair_workers.hpp"

namespace hansa {
namespace {

const ShareHolder ann{"ann"};
const ShareHolder bob{"bob"};
const ShareHolder root{.party = "root", .is_operator = true};

TEST(Shares, AUserGetsAShareAndAllUsersLeaveTheReserve) {
  Shares shares({.total = 10, .per_party = 5, .reserve = 2});
  const auto anns = shares.take(ann, 5);
  EXPECT_TRUE(anns);
  EXPECT_FALSE(shares.take(ann));
  EXPECT_FALSE(shares.take(bob, 4));
  const auto bobs = shares.take(bob, 3);
  EXPECT_TRUE(bobs);
  EXPECT_TRUE(shares.take(root, 2));
  EXPECT_FALSE(shares.take(root, 3));
  EXPECT_FALSE(shares.take(root, UINT64_MAX));
}

TEST(Shares, EachGreedyUserLeavesHalfOfTheRest) {
  Shares shares(shared_by_users(16));
  std::vector<Share> held;
  const auto take_all = [&](const ShareHolder& holder) {
    const auto before = held.size();
    while (auto share = shares.take(holder)) held.push_back(share);
    return held.size() - before;
  };
  EXPECT_EQ(take_all(ann), 8u);
  EXPECT_EQ(take_all(bob), 4u);
  EXPECT_EQ(take_all(ann), 0u);
  EXPECT_EQ(take_all(root), 6u);
}

TEST(Shares, TheLastCopyGivesBack) {
  Share copy;
  Shares shares({.total = 1, .per_party = 1});
  auto share = shares.take(ann);
  copy = share;
  share.reset();
  EXPECT_FALSE(shares.take(ann));
  copy.reset();
  copy = shares.take(ann);
  EXPECT_TRUE(copy);
}

TEST(FairWorkers, TasksThatHangStopNeitherAnotherUserNorAnOperator) {
  std::promise<void> release, bob_ran, root_ran;
  const auto hang = [released = release.get_future().share()] { released.wait(); };
  FairWorkers workers({"test", {.total = 3, .per_party = 1, .reserve = 1}, 4});
  for (int i = 0; i < 5; ++i) EXPECT_TRUE(workers.post(ann, hang));
  EXPECT_FALSE(workers.post(ann, hang));
  EXPECT_TRUE(workers.post(bob, [&] { bob_ran.set_value(); }));
  bob_ran.get_future().wait();
  EXPECT_TRUE(workers.post(bob, hang));
  EXPECT_TRUE(workers.post({"cid"}, hang));
  EXPECT_TRUE(workers.post(root, [&] { root_ran.set_value(); }));
  root_ran.get_future().wait();
  release.set_value();
}

TEST(FairWorkers, UsersTakeTurns) {
  std::promise<void> release, done;
  std::string order;
  FairWorkers workers({"test", {.total = 1, .per_party = 1}, 4});
  EXPECT_TRUE(workers.post(root, [&] { release.get_future().wait(); }));
  for (const char task : {'a', 'b', 'c'}) EXPECT_TRUE(workers.post(ann, [&order, task] { order += task; }));
  for (const char task : {'1', '2'}) EXPECT_TRUE(workers.post(bob, [&order, task] { order += task; }));
  EXPECT_TRUE(workers.post(ann, [&] { done.set_value(); }));
  release.set_value();
  done.get_future().wait();
  EXPECT_EQ(order, "a1b2c");
  workers.stop();
  EXPECT_FALSE(workers.post(ann, [] {}));
}

}  // namespace
}  // namespace hansa
