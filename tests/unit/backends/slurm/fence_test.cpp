#include "src/backends/slurm/fence.hpp"

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>

namespace hansa {
namespace {

struct FenceTest : testing::Test {
  using enum Fence::State;
  std::string folder = testing::TempDir() + "fence-XXXXXX";
  std::optional<Fence> first;
  Instant now{};

  void SetUp() override {
    ASSERT_NE(::mkdtemp(folder.data()), nullptr);
    ASSERT_EQ(first.emplace(folder, "machine-1").look(now), held);
  }
  void TearDown() override { std::filesystem::remove_all(folder); }
};

TEST_F(FenceTest, ALivingOwnerKeepsOthersOutOnAnyMachine) {
  Fence near(folder, "machine-1"), far(folder, "machine-2");
  for (int beat = 0; beat < 60; ++beat) {
    ASSERT_EQ(first->look(now += Fence::beat), held);
    ASSERT_EQ(near.look(now), beat == 0 ? watching : refused);
    ASSERT_EQ(far.look(now), beat == 0 ? watching : refused);
  }
}

TEST_F(FenceTest, OneOfTwoReplacesASilentOwnerWhichNeverGetsItBack) {
  std::optional<Fence> second(std::in_place, folder, "machine-2");
  Fence third(folder, "machine-3");
  third.look(now);
  second->look(now);
  EXPECT_EQ(second->look(now += Fence::silence - Fence::beat), watching);
  EXPECT_EQ(second->look(now += Fence::beat), held);
  EXPECT_EQ(third.look(now), refused);
  EXPECT_EQ(first->look(now), lost);
  second.reset();
  EXPECT_EQ(first->look(now + 2 * Fence::silence), lost);
}

TEST_F(FenceTest, AnOwnerThatHasStoppedIsReplacedAtOnce) {
  first.reset();
  EXPECT_EQ(Fence(folder, "machine-2").look(now), held);
}

TEST_F(FenceTest, ItsOwnerMakesADeletedOneAgain) {
  std::filesystem::remove_all(folder + "/.owner");
  EXPECT_EQ(first->look(now += Fence::beat), held);
  EXPECT_EQ(Fence(folder, "machine-2").look(now), watching);
}

}  // namespace
}  // namespace hansa
