// Every pair of times that the configuration accepts gives heartbeats that libzmq can keep.
#include <gtest/gtest.h>

#include "src/site/transport/sockets.hpp"

namespace hansa::transport {
namespace {

using namespace std::chrono_literals;

constexpr std::chrono::milliseconds wraps_at{65'536};  // in the peer's libzmq

TEST(HeartbeatTest, TheUsualTimesAreTakenAsTheyAre) {
  const auto control = heartbeat_of({}, Lane::control);
  EXPECT_EQ(control.interval, 2s);
  EXPECT_EQ(control.timeout, 6s);
  EXPECT_EQ(control.ttl, 6s);
}

TEST(HeartbeatTest, OnTheBulkLaneAllTakesTenTimesAsLong) {
  const auto bulk = heartbeat_of({}, Lane::bulk);
  EXPECT_EQ(bulk.interval, 20s);
  EXPECT_EQ(bulk.timeout, 60s);
  EXPECT_EQ(bulk.ttl, 60s);
}

TEST(HeartbeatTest, APeerIsToldNoTtlThatWrapsAndNoneThatEndsBeforeTheNextQuestion) {
  for (const auto heartbeat : {50ms, 2'000ms, 60'000ms}) {
    for (const auto silence : {100ms, 6'000ms, 6'550ms, 6'554ms, 65'500ms, 65'536ms, 600'000ms}) {
      for (const auto lane : {Lane::control, Lane::bulk}) {
        const auto told = heartbeat_of({.heartbeat = heartbeat, .silence = silence}, lane);
        EXPECT_LT(told.ttl, wraps_at);
        EXPECT_GT(told.interval, 0ms);
        EXPECT_LT(told.interval, told.timeout);
        EXPECT_TRUE(told.ttl == 0ms || told.interval < told.ttl);
      }
    }
  }
}

TEST(HeartbeatTest, WithManyPeersItIsRarerAndAsQuicklyMissed) {
  const auto rare = heartbeat_of({.rarer = 30}, Lane::control);
  EXPECT_EQ(rare.interval, 60s);
  EXPECT_EQ(rare.timeout, 6s);
  EXPECT_EQ(rare.ttl, 0s);
}

}  // namespace
}  // namespace hansa::transport
