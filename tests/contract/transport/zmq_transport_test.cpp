// What ZmqTransport does with ports, keys, endpoints and dead lines.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "tests/contract/transport/zmq_site.hpp"
#include "tests/support/tcp_line.hpp"

namespace hansa::test {
namespace {

using namespace std::chrono_literals;
using ::testing::AllOf;
using ::testing::Each;
using ::testing::HasSubstr;

TEST_F(ZmqTransportTest, APortInUseIsSaidInOneSentenceThatNamesIt) {
  start_site();
  auto options = quick(b_keys_);
  options.listen = site_->endpoints(Lane::control);
  const auto second = ZmqTransport::start(options, heard_);
  ASSERT_FALSE(second.ok());
  EXPECT_THAT(second.error().text, AllOf(HasSubstr(options.listen.front()), HasSubstr("control lane"),
                                         HasSubstr("another process has this port")));
}

TEST_F(ZmqTransportTest, AnEndpointThatMakesNoSenseIsNamed) {
  for (const auto* endpoint : {"ipc:///tmp/x", "tcp://", "tcp://127.0.0.1", "7700", "tcp://127.0.0.1:port"}) {
    auto options = quick(b_keys_);
    options.bulk_listen = {endpoint};
    const auto started = ZmqTransport::start(options, heard_);
    ASSERT_FALSE(started.ok()) << endpoint;
    EXPECT_THAT(started.error().text, AllOf(HasSubstr(endpoint), HasSubstr("bulk lane")));
  }
}

TEST_F(ZmqTransportTest, KeysThatDoNotBelongTogetherAreRefused) {
  auto options = quick(site_keys_);
  options.public_key = b_keys_.public_key;
  EXPECT_FALSE(ZmqTransport::start(options, heard_).ok());
}

TEST_F(ZmqTransportTest, StreamsLoseNoFrameWhenThePreferredSideCanDialOnlyLater) {
  if (b_keys_.public_key < site_keys_.public_key) std::swap(site_keys_, b_keys_);
  start_site();
  Recorder heard_by_b;
  const auto b = start(quick(b_keys_), heard_by_b);
  b->set_peers({site_address()});
  site_->keep_stream_lane({"b"}, 1h);
  b->keep_stream_lane({"a"}, 1h);
  ASSERT_TRUE(until([&] { return heard_by_b.is_up({"a"}, Lane::stream); }));
  constexpr std::size_t count = 3'000;
  for (std::size_t i = 0; i < count; ++i) {
    if (i == 300) set_peers({{.site = {"b"}, .key = b_keys_.public_key, .bulk_endpoints = b->endpoints(Lane::bulk)}});
    const auto frame = i + 1 < count ? std::string(8'000, 'x') : "last";
    ASSERT_TRUE(until([&] { return b->send({"a"}, Lane::stream, frame); }));
    ASSERT_TRUE(until([&] { return site_->send({"b"}, Lane::stream, frame); }));
  }
  ASSERT_TRUE(until([&] { return heard_.has("last") && heard_by_b.has("last"); }));
  EXPECT_EQ(heard_.frames({"b"}, Lane::stream).size(), count);
  EXPECT_EQ(heard_by_b.frames({"a"}, Lane::stream).size(), count);
}

// Large frames are still on their way when the side with the smaller key could open a second connection.
TEST_F(ZmqTransportTest, LargeFramesAreNotLostWhenThePreferredSideCanDialOnlyLater) {
  for (int round = 0; round < 10; ++round) {
    if (b_keys_.public_key < site_keys_.public_key) std::swap(site_keys_, b_keys_);
    Recorder heard_by_a, heard_by_b;
    const auto a = start(quick(site_keys_), heard_by_a);
    const auto b = start(quick(b_keys_), heard_by_b);
    const auto address_of = [](const char* name, const TransportKeyPair& keys, const ZmqTransport& site) {
      return PeerAddress{.site = {name},
                         .key = keys.public_key,
                         .endpoints = site.endpoints(Lane::control),
                         .bulk_endpoints = site.endpoints(Lane::bulk)};
    };
    a->set_peers({{.site = {"b"}, .key = b_keys_.public_key}});
    b->set_peers({address_of("a", site_keys_, *a)});
    ASSERT_TRUE(until([&] { return heard_by_a.is_up({"b"}) && heard_by_a.is_up({"b"}, Lane::bulk); }));

    constexpr std::size_t count = 8;
    for (std::size_t i = 0; i < count; ++i) {
      for (const Lane lane : {Lane::control, Lane::bulk}) ASSERT_TRUE(a->send({"b"}, lane, std::string(500'000, 'x')));
    }
    a->set_peers({address_of("b", b_keys_, *b)});
    for (const Lane lane : {Lane::control, Lane::bulk})
      ASSERT_TRUE(until([&] { return heard_by_b.frames({"a"}, lane).size() == count; })) << "in round " << round;
  }
}

TEST_F(ZmqTransportTest, EndpointsAreTriedInOrderUntilOneAnswers) {
  start_site();
  std::uint16_t closed_port = 0, mute_port = 0;
  close(tcp_listen(closed_port));
  const int mute = tcp_listen(mute_port);  // takes connections and says nothing
  auto options = quick(b_keys_);
  options.listen = options.bulk_listen = {};
  Recorder heard_by_b;
  const auto b = start(options, heard_by_b);
  auto address = site_address();
  address.endpoints.insert(address.endpoints.begin(),
                           {"ipc:///nowhere", "tcp://127.0.0.1:" + std::to_string(closed_port),
                            "tcp://127.0.0.1:" + std::to_string(mute_port)});
  b->set_peers({address});
  EXPECT_TRUE(until([&] { return heard_by_b.is_up({"a"}); }));
  close(mute);
}

TEST_F(ZmqTransportTest, AHostNameIsDialledAtEachOfItsAddresses) {
  start_site();
  auto options = quick(b_keys_);
  options.listen = options.bulk_listen = {};
  Recorder heard_by_b;
  const auto b = start(options, heard_by_b);
  auto address = site_address();
  address.endpoints = {"tcp://no-such-host.invalid:7700",
                       "tcp://localhost:" + std::to_string(port_of(endpoint()))};  // which may be ::1 first
  b->set_peers({address});
  EXPECT_TRUE(until([&] { return heard_by_b.is_up({"a"}); }));
}

TEST_F(ZmqTransportTest, WhatWasSentBeforeAnOrderlyEndStillArrives) {
  start_site();
  for (int i = 0; i < 2; ++i) {  // the side that dialled, and the side that was dialled
    Recorder heard_by_b;
    auto options = quick(b_keys_);
    if (i == 0) options.listen = options.bulk_listen = {};
    auto b = start(options, heard_by_b);
    PeerAddress address = site_address();
    if (i == 1) {
      address.endpoints = address.bulk_endpoints = {};
      set_peers({{.site = {"b"}, .key = b_keys_.public_key, .endpoints = b->endpoints(Lane::control)}});
    }
    b->set_peers({address});
    ASSERT_TRUE(until([&] { return heard_.is_up({"b"}) && heard_by_b.is_up({"a"}); }));
    for (int n = 0; n < 1000; ++n) ASSERT_TRUE(b->send({"a"}, Lane::control, "word"));
    b->send({"a"}, Lane::control, "goodbye" + std::to_string(i));
    b.reset();
    EXPECT_TRUE(until([&] { return heard_.has("goodbye" + std::to_string(i)); }))
        << i << ": " << heard_.count(Recorder::Entry::frame) << " frames came, dropped "
        << site_->counters().frames_dropped_total << ", refused " << site_->counters().frames_refused_total;
    ASSERT_TRUE(until([&] { return !heard_.is_up({"b"}); }));
  }
}

// As when a ban is lifted. The peer's process is the same, and remembers how far the site had counted its connections.
TEST_F(ZmqTransportTest, APeerThatWasRemovedAndIsAddedAgainHearsTheSite) {
  start_site();
  Recorder heard_by_b;
  const auto b = start(quick(b_keys_), heard_by_b);
  b->set_peers({site_address()});
  const auto hears = [&](const std::string& word) {
    return until([&] { return site_->send({"b"}, Lane::control, word) && heard_by_b.has(word); });
  };
  for (int i = 0; i < 3; ++i) {
    ASSERT_TRUE(hears("connection " + std::to_string(i)));
    const auto losses = heard_.count(Recorder::Entry::down);
    site_->cut_off({"b"}, 0);
    ASSERT_TRUE(until([&] { return heard_.count(Recorder::Entry::down) > losses; }));
  }
  ASSERT_TRUE(hears("the last connection"));
  set_peers({});
  set_peers({{.site = {"b"}, .key = b_keys_.public_key}});
  EXPECT_TRUE(hears("a new link"));
}

// Whether all other threads of this process wait for something.
bool others_sleep() {
  const auto self = std::to_string(::gettid());
  for (const auto& thread : std::filesystem::directory_iterator("/proc/self/task")) {
    if (thread.path().filename() == self) continue;
    std::ifstream stat(thread.path() / "stat");
    std::string line;
    std::getline(stat, line);
    const auto name_end = line.rfind(") ");
    if (name_end != std::string::npos && line[name_end + 2] != 'S') return false;
  }
  return true;
}

TEST_F(ZmqTransportTest, APeerThatIsSlowToReadCostsNoProcessorTime) {
  start_site();
  Recorder heard_by_b;
  const auto b = start(quick(b_keys_), heard_by_b);
  b->set_peers({site_address()});
  ASSERT_TRUE(until([&] { return heard_.is_up({"b"}) && heard_by_b.is_up({"a"}); }));
  heard_by_b.hold_up();
  while (site_->send({"b"}, Lane::control, std::string(60'000, '.'))) {
  }
  // Once the connection takes no more, nobody has work: a thread that asks again and again would be seen running.
  int looks = 0;
  EXPECT_TRUE(until([&] {
    looks = others_sleep() ? looks + 1 : 0;
    return looks == 30;
  }));
  heard_by_b.let_go();
}

// With libzmq's own heartbeats, this aborts the process. The first one meets the closed connection, the second aborts.
TEST_F(ZmqTransportTest, ASiteOutlivesAConnectionThatBreaksWhileItsReaderIsBehind) {
  start_site();
  Recorder heard_by_b;
  const auto b = start(quick(b_keys_), heard_by_b);
  b->set_peers({site_address()});
  ASSERT_TRUE(until([&] { return heard_.is_up({"b"}) && heard_by_b.is_up({"a"}); }));
  heard_by_b.hold_up();
  while (site_->send({"b"}, Lane::control, std::string(60'000, '.'))) {
  }
  site_.reset();
  const auto five_heartbeats_later = std::chrono::steady_clock::now() + 5 * quick(b_keys_).heartbeat_interval;
  until([&] { return std::chrono::steady_clock::now() > five_heartbeats_later; });
  heard_by_b.let_go();
  EXPECT_TRUE(until([&] { return !heard_by_b.is_up({"a"}); }));
}

TEST_F(ZmqTransportTest, IdleLinksStayUpWhileHeartbeatsAreAnsweredAndFallWhenTheyAreNot) {
  start_site();
  TcpLine control(port_of(endpoint())), bulk(port_of(endpoint(Lane::bulk)));
  auto dials = quick(b_keys_);
  dials.heartbeat_interval = 10ms;
  dials.silence_max = 2s;
  dials.listen = dials.bulk_listen = {};
  Recorder heard_by_b;
  const auto b = start(dials, heard_by_b);
  b->set_peers({{.site = {"a"},
                 .key = site_keys_.public_key,
                 .endpoints = {control.endpoint()},
                 .bulk_endpoints = {bulk.endpoint()}}});
  ASSERT_TRUE(until([&] { return heard_by_b.is_up({"a"}) && heard_by_b.is_up({"a"}, Lane::bulk); }));
  // Nothing but heartbeats passes now: a question and an answer, again and again.
  const auto control_before = control.passed(), bulk_before = bulk.passed();
  ASSERT_TRUE(until([&] { return control.passed() >= control_before + 20 && bulk.passed() >= bulk_before + 4; }));
  EXPECT_EQ(heard_.count(Recorder::Entry::down), 0u);
  EXPECT_EQ(heard_by_b.count(Recorder::Entry::down), 0u);
  control.freeze();
  EXPECT_TRUE(until([&] { return !heard_by_b.is_up({"a"}); }));
}

TEST_F(ZmqTransportTest, WhatIsSentAfterItsStopIsDropped) {
  start_site();
  Recorder heard_by_b;
  const auto b = start(quick(b_keys_), heard_by_b);
  b->set_peers({site_address()});
  ASSERT_TRUE(until([&] { return heard_.is_up({"b"}) && heard_by_b.is_up({"a"}); }));
  b->stop();
  for (int i = 0; i < 1000; ++i) b->send({"a"}, Lane::control, "too late");
  b->set_peers({});
  b->cut_off({"a"}, 1);
  b->stop();
  ASSERT_TRUE(until([&] { return !heard_.is_up({"b"}); }));
  EXPECT_FALSE(heard_.has("too late"));
}

TEST_F(ZmqTransportTest, ADeadLineIsNoticedAndWhatWaitedForItIsDropped) {
  auto of_site = quick(site_keys_), options = quick(b_keys_);
  of_site.silence_max = options.silence_max = 1s;
  start_site(of_site);
  TcpLine line(port_of(endpoint()));
  options.listen = options.bulk_listen = {};
  Recorder heard_by_b;
  const auto b = start(options, heard_by_b);
  auto address = site_address();
  address.endpoints = {line.endpoint()};
  b->set_peers({address});
  ASSERT_TRUE(until([&] { return heard_.is_up({"b"}) && heard_by_b.is_up({"a"}); }));
  line.freeze();
  while (b->send({"a"}, Lane::control, "probe" + std::string(60'000, '.'))) {
  }
  while (site_->send({"b"}, Lane::control, "probe" + std::string(60'000, '.'))) {
  }
  ASSERT_TRUE(until([&] { return !heard_.is_up({"b"}) && !heard_by_b.is_up({"a"}); }));
  const auto before = heard_.frames({"b"}).size(), before_b = heard_by_b.frames({"a"}).size();
  line.thaw();
  ASSERT_TRUE(until([&] { return b->send({"a"}, Lane::control, "new") && heard_.has("new"); }));
  ASSERT_TRUE(until([&] { return site_->send({"b"}, Lane::control, "new") && heard_by_b.has("new"); }));
  auto after = heard_.frames({"b"}), after_b = heard_by_b.frames({"a"});
  after.erase(after.begin(), after.begin() + static_cast<std::ptrdiff_t>(before));
  after_b.erase(after_b.begin(), after_b.begin() + static_cast<std::ptrdiff_t>(before_b));
  EXPECT_THAT(after, Each(std::string("new")));
  EXPECT_THAT(after_b, Each(std::string("new")));
}

}  // namespace
}  // namespace hansa::test
