// The heartbeats of a lane follow from the configured times and the number of peers.
#include <gtest/gtest.h>

#include "src/site/transport/sockets.hpp"

namespace hansa::transport {
namespace {

using namespace std::chrono_literals;

TEST(HeartbeatTest, TheUsualTimesAreTakenAsTheyAre) {
  const auto control = heartbeat_of({}, Lane::control);
  EXPECT_EQ(control.interval, 2s);
  EXPECT_EQ(control.timeout, 6s);
}

TEST(HeartbeatTest, OnTheBulkLaneAllTakesTenTimesAsLong) {
  const auto bulk = heartbeat_of({}, Lane::bulk);
  EXPECT_EQ(bulk.interval, 20s);
  EXPECT_EQ(bulk.timeout, 60s);
}

TEST(HeartbeatTest, WithManyPeersItIsRarerAndAsQuicklyMissed) {
  const auto rare = heartbeat_of({.rarer = 30}, Lane::control);
  EXPECT_EQ(rare.interval, 60s);
  EXPECT_EQ(rare.timeout, 6s);
}

}  // namespace
}  // namespace hansa::transport
