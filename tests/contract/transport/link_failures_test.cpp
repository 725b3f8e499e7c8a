// The transport says why a link is down, and dials rarely where nobody answers.
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>

#include <atomic>
#include <mutex>

#include "messages/link_causes.hpp"
#include "src/base/os/fd.hpp"
#include "tests/contract/transport/zmq_site.hpp"

namespace hansa::test {
namespace {

// Keeps the causes that the transport tells, for any peer.
class FailureRecorder : public Recorder {
 public:
  void on_link_failure(const SiteName&, const Reason& why) override {
    const std::scoped_lock lock(mutex_);
    codes_.push_back(why.code);
  }
  std::size_t count_of(ReasonId code) const {
    const std::scoped_lock lock(mutex_);
    return static_cast<std::size_t>(std::count(codes_.begin(), codes_.end(), code));
  }
  bool hears(ReasonId code, std::size_t times = 1) const {
    return until([&] { return count_of(code) >= times; });
  }

 private:
  mutable std::mutex mutex_;
  std::vector<ReasonId> codes_;
};

// A port of this test, on which no Hansa site listens. It refuses connections until listen() is called.
class ForeignPort {
 public:
  ForeignPort() {
    sockaddr_in address{.sin_family = AF_INET, .sin_port = 0, .sin_addr = {htonl(INADDR_LOOPBACK)}, .sin_zero = {}};
    socklen_t size = sizeof address;
    EXPECT_EQ(::bind(fd_.get(), reinterpret_cast<sockaddr*>(&address), size), 0);
    ::getsockname(fd_.get(), reinterpret_cast<sockaddr*>(&address), &size);
    endpoint = "tcp://127.0.0.1:" + std::to_string(ntohs(address.sin_port));
  }
  void listen() const { ::listen(fd_.get(), 64); }
  Fd accept() const { return Fd(::accept(fd_.get(), nullptr, nullptr)); }
  // Closes the connections that wait, and counts them.
  int take_callers() const {
    int count = 0;
    for (pollfd waiting{fd_.get(), POLLIN, 0}; ::poll(&waiting, 1, 0) > 0; ++count) accept();
    return count;
  }

  std::string endpoint;

 private:
  Fd fd_{::socket(AF_INET, SOCK_STREAM, 0)};
};

// The site "b" only dials out, to "a".
struct LinkFailures : ZmqTransportTest {
  void dial(const PeerAddress& address) {
    options.listen = options.bulk_listen = {};
    b = start(options, told);
    b->set_peers({address});
  }
  PeerAddress at(std::vector<std::string> endpoints) const {
    return {.site = {"a"}, .key = site_keys_.public_key, .endpoints = std::move(endpoints)};
  }
  void dial_rarely() {
    options.rare_after = {};
    options.redial_rare = std::chrono::hours(1);
  }

  ZmqTransportOptions options = quick(b_keys_);
  ForeignPort port;
  FailureRecorder told;
  std::unique_ptr<ZmqTransport> b;
};

TEST_F(LinkFailures, AClosedPortRefuses) {
  dial(at({port.endpoint}));
  EXPECT_TRUE(told.hears(ReasonCode::link_refused));
}

TEST_F(LinkFailures, AProgramThatAnswersOtherwiseIsNoHansaSite) {
  port.listen();
  options.handshake_time = std::chrono::seconds(20);
  dial(at({port.endpoint}));
  const auto caller = port.accept();
  ASSERT_GT(::send(caller.get(), "SSH-2.0-OpenSSH_9.2\r\n", 21, MSG_NOSIGNAL), 0);
  EXPECT_TRUE(told.hears(ReasonCode::link_not_hansa));
}

TEST_F(LinkFailures, ASiteWithAnotherKeyEndsTheHandshake) {
  start_site();
  auto address = site_address();
  address.key = make_transport_keys().public_key;
  dial(address);
  EXPECT_TRUE(told.hears(ReasonCode::link_other_key));
}

TEST_F(LinkFailures, ThePortForFilesRefusesTheGreeting) {
  start_site();
  dial(at({endpoint(Lane::bulk)}));
  EXPECT_TRUE(told.hears(ReasonCode::link_wrong_port));
}

TEST_F(LinkFailures, BothSidesKnowOfARefusedKeyAndTheFurthestAttemptCounts) {
  FailureRecorder told_at_a;
  const auto a = start(quick(site_keys_), told_at_a);
  a->set_peers({});
  dial(at({port.endpoint, a->endpoints(Lane::control).front(), port.endpoint}));
  EXPECT_TRUE(told.hears(ReasonCode::link_key_refused));
  EXPECT_TRUE(told_at_a.hears(ReasonCode::link_key_unknown));
}

TEST_F(LinkFailures, APeerThatIsCutOffIsNotToldThatItsKeyIsRefused) {
  start_site();
  dial(site_address());
  ASSERT_TRUE(until([&] { return told.is_up({"a"}); }));
  site_->cut_off({"b"}, 60'000);
  EXPECT_TRUE(told.hears(ReasonCode::link_put_off));
  EXPECT_EQ(told.count_of(ReasonCode::link_key_refused), 0u);
}

TEST_F(LinkFailures, WhereNobodyAnswersNeitherPortIsDialledUntilSomebodyAsks) {
  dial_rarely();
  port.listen();
  options.handshake_time = std::chrono::milliseconds(100);
  auto address = at({port.endpoint});
  address.bulk_endpoints = address.endpoints;
  dial(address);
  ASSERT_TRUE(told.hears(ReasonCode::link_no_handshake));
  constexpr int questions = 10;
  for (int asked = 1; asked <= questions; ++asked) {
    b->redial({"a"});
    ASSERT_TRUE(told.hears(ReasonCode::link_no_handshake, 1 + asked));
  }
  EXPECT_LE(port.take_callers(), 2 + questions) << "one for each port, and one for each question";
  EXPECT_EQ(told.count_of(ReasonCode::link_other_key), 0u);
}

TEST_F(LinkFailures, ANewAddressIsDialledAtOnceAndBothLanesFollow) {
  dial_rarely();
  start_site();
  auto address = site_address();
  address.endpoints = {port.endpoint};
  address.bulk_endpoints = {port.endpoint};
  dial(address);
  ASSERT_TRUE(told.hears(ReasonCode::link_refused));
  b->set_peers({site_address()});
  EXPECT_TRUE(until([&] { return told.is_up({"a"}) && told.is_up({"a"}, Lane::bulk); }));
}

}  // namespace
}  // namespace hansa::test
