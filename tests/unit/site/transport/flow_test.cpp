// Two flows over a link that buffers without end, as a proxy may, in virtual time.
#include <gtest/gtest.h>

#include "src/site/transport/flow.hpp"

namespace hansa::transport {
namespace {

using namespace std::chrono_literals;

constexpr Heartbeat hourly{.interval = 1h, .timeout = 6s};

struct FlowEnd {
  explicit FlowEnd(Lane lane) : outbox({256, 16u << 20}, lane), flow(lane, {"peer"}, outbox, bandwidth, 6s) {
    outbox.open();
  }

  Outbox outbox;
  Bandwidth bandwidth;
  Flow flow;
  Term term = 1;
  Clock::duration clock_ahead{};
  std::size_t floods_with = 0;  // frames of this size
  bool is_dead = false;
  std::deque<std::pair<Clock::time_point, std::string>> coming;
  Clock::time_point free_at{};
  std::size_t bytes = 0, messages = 0, frames = 0;
  std::string last_small;
};

struct FlowPair {
  explicit FlowPair(Lane which = Lane::bulk, Heartbeat heartbeat = hourly) : lane(which), near(which), far(which) {
    far.clock_ahead = 9h;
    near.flow.begin(1, Via::dialled, heartbeat, now);
    far.flow.begin(2, Via::accepted, heartbeat, now + far.clock_ahead);
    run(2s);
  }

  void receive(FlowEnd& end, const std::string& message) const {
    end.bytes += message.size();
    ++end.messages;
    const auto whole = end.flow.hear(unpack(message, lane).value(), message.size(), now + end.clock_ahead);
    const auto unpacked = unpack(whole ? *whole : message, lane).value();
    end.frames += unpacked.frames.size();
    for (const auto frame : unpacked.frames)
      if (frame.size() < 100) end.last_small = frame;
  }

  void step(FlowEnd& end, FlowEnd& to) const {
    const auto local = now + end.clock_ahead;
    for (; !end.coming.empty() && end.coming.front().first <= now; end.coming.pop_front())
      receive(end, end.coming.front().second);
    if (local >= end.flow.deadline() && end.flow.tick(local) == SilenceWatch::Verdict::dead) end.is_dead = true;
    while (auto message = end.flow.next(local)) {
      if (message->frames > 0 && end.floods_with > 0) flood(end);
      stamp(message->bytes.data(), end.term);
      to.free_at = std::max(to.free_at, now) + std::chrono::nanoseconds(message->bytes.size() * 8'000 / mbit);
      if (!is_cut) to.coming.emplace_back(to.free_at + one_way, std::move(message->bytes));
    }
  }

  // The Mbit/s that reached the far end.
  double run(std::chrono::milliseconds time) {
    const auto before = far.bytes;
    for (const auto end = now + time; now < end; now += 1ms) {
      step(near, far);
      step(far, near);
    }
    return static_cast<double>(far.bytes - before) / 125 / static_cast<double>(time.count());
  }

  static void flood(FlowEnd& end) {
    end.floods_with = 4u << 20;
    end.outbox.push(std::string(end.floods_with, 'x'), Haste::background);
  }

  const Lane lane;
  FlowEnd near, far;
  Clock::time_point now{1h};
  std::size_t mbit = 20;
  Clock::duration one_way = 25ms;
  bool is_cut = false;
};

TEST(Flow, ALogPassesLargeFramesThatFillAThinLinkBothWays) {
  FlowPair link;
  FlowPair::flood(link.far);
  link.run(2s);
  FlowPair::flood(link.near);
  link.run(2s);
  EXPECT_GT(link.run(10s), 17);
  link.near.outbox.push("log", Haste::urgent);
  link.run(1s);
  EXPECT_EQ(link.far.last_small, "log");
}

TEST(Flow, ALongFastLinkIsFullAfterAFewRoundTrips) {
  FlowPair link;
  link.mbit = 1'000;
  FlowPair::flood(link.near);
  link.run(250ms);
  EXPECT_GT(link.run(500ms), 980);
}

TEST(Flow, ARouteThatBecameLongerIsFilledAgain) {
  FlowPair link;
  FlowPair::flood(link.near);
  link.run(1s);
  link.one_way = 400ms;
  link.run(90s);
  EXPECT_GT(link.run(5s), 19);
  EXPECT_FALSE(link.near.is_dead);
}

TEST(Flow, TheCapOfEitherEndIsKeptAndFollowsTheHour) {
  for (const auto end : {&FlowPair::near, &FlowPair::far}) {
    FlowPair link;
    std::uint64_t of_all = 1'000'000;
    (link.*end).bandwidth.set([&](const SiteName& peer) { return peer.empty() ? of_all : 500'000; });
    FlowPair::flood(link.near);
    link.run(3s);
    EXPECT_NEAR(link.run(10s), 4, 0.2);
    of_all = 125'000;
    link.run(5s);
    EXPECT_NEAR(link.run(10s), 1, 0.05);
    EXPECT_FALSE(link.near.is_dead || link.far.is_dead);
  }
}

TEST(Flow, ADeadConnectionIsNoticedSixSecondsAfterItsUse) {
  for (const auto lane : {Lane::control, Lane::bulk, Lane::stream}) {
    FlowPair link(lane);
    link.near.outbox.push("gets no answer");
    link.run(10s);
    link.is_cut = true;
    link.near.outbox.push("is lost");
    link.run(5'900ms);
    EXPECT_FALSE(link.near.is_dead);
    link.run(200ms);
    EXPECT_TRUE(link.near.is_dead);
  }
}

TEST(Flow, OnlyTheControlLaneIsKeptAliveAndOnlyByItsDialler) {
  FlowPair control(Lane::control), bulk;
  control.run(80s);
  bulk.run(80s);
  EXPECT_EQ(control.far.messages, 4u);
  EXPECT_EQ(control.near.messages, 1u);
  EXPECT_EQ(bulk.far.messages, 1u);
}

TEST(Flow, TheDiallerPingsAnIdleConnectionAndGivesItUpAfterTheHeartbeatsTimeout) {
  FlowPair link(Lane::stream, {.interval = 20s, .timeout = 60s});
  link.run(80s);
  EXPECT_EQ(link.far.messages, 1u + 4u);
  link.is_cut = true;
  link.run(65s);
  EXPECT_FALSE(link.near.is_dead);
  link.run(5s);
  EXPECT_TRUE(link.near.is_dead);
  EXPECT_FALSE(link.far.is_dead);
}

TEST(Flow, APeerThatIsHeardGetsNoHeartbeats) {
  FlowPair link(Lane::control, {.interval = 3s, .timeout = 6s});
  for (int round = 0; round < 20; ++round) {
    link.near.outbox.push("question");
    link.far.outbox.push("answer");
    link.run(900ms);
  }
  EXPECT_EQ(link.far.messages, 1u + 20u);
}

TEST(Flow, AHeartbeatThatWaitsDoesNotDelayTheVerdictOnAConnectionInUse) {
  FlowPair link(Lane::bulk, {.interval = 20s, .timeout = 60s});
  link.is_cut = true;
  link.run(20s);
  link.near.outbox.push("is lost");
  link.run(6'100ms);
  EXPECT_TRUE(link.near.is_dead);
}

TEST(Flow, AFrameThatAnotherConnectionInterruptsArrivesOnce) {
  FlowPair link;
  link.near.outbox.push(std::string(4u << 20, 'x'));
  link.run(500ms);
  link.far.coming.clear();
  ++link.near.term;
  link.near.flow.begin(1, Via::accepted, hourly, link.now);
  link.run(5s);
  EXPECT_EQ(link.far.frames, 1u);
}

TEST(Flow, AnOlderPeerGetsNeitherPiecesNorPings) {
  FlowEnd end(Lane::bulk);
  const Clock::time_point now{1h};
  end.flow.begin(1, Via::dialled, hourly, now);
  end.flow.ping(Lane::bulk);
  end.outbox.push("whole");
  EXPECT_EQ(end.flow.next(now).value().bytes, pack({}));
  EXPECT_EQ(end.flow.next(now).value().bytes, pack({"whole"}));
  EXPECT_EQ(end.flow.deadline(), never);
}

TEST(Flow, APieceBeyondItsBoundsIsMalformed) {
  EXPECT_TRUE(unpack(pack_piece({.size = 4, .offset = 2, .bytes = "ab"}), Lane::bulk));
  EXPECT_FALSE(unpack(pack_piece({.size = 4, .offset = 3, .bytes = "ab"}), Lane::bulk));
  EXPECT_FALSE(unpack(pack_piece({.size = 7u << 20, .bytes = "ab"}), Lane::bulk));
  EXPECT_FALSE(unpack(pack_piece({.line = Haste{3}, .size = 2, .bytes = "ab"}), Lane::bulk));
}

}  // namespace
}  // namespace hansa::transport
