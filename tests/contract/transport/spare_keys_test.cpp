// A site whose peer expects another transport key.
#include "src/base/keys/site_keys.hpp"
#include "tests/contract/transport/zmq_site.hpp"

namespace hansa::test {
namespace {

class RetiredKey : public ZmqTransportTest {
 protected:
  void start_both(const IdentitySecret& secret, bool site_dials) {
    auto own = quick(site_keys_), other = quick(b_keys_);
    own.spare = {.identity_secret = secret.bytes, .patience = std::chrono::milliseconds(800)};
    other.spare.patience = own.spare.patience;
    start_site(own);
    peer_ = start(other, heard_by_peer_);
    PeerAddress expected{.site = {"a"}, .key = make_transport_keys().public_key, .identity = identity_.identity};
    if (!site_dials) expected.endpoints = {endpoint()};
    peer_->set_peers({expected});
    if (site_dials)
      set_peers({{.site = {"b"}, .key = b_keys_.public_key, .endpoints = peer_->endpoints(Lane::control)}});
  }
  bool peer_is_heard() {
    peer_->send({"a"}, Lane::control, "welcome back");
    return heard_.has("welcome back");
  }

  SiteKeys identity_ = generate_keys();
  Recorder heard_by_peer_;
  std::unique_ptr<ZmqTransport> peer_;
};

TEST_F(RetiredKey, ASiteDialsWithItsSpareKey) {
  start_both(identity_.identity_secret, true);
  EXPECT_TRUE(until([&] { return peer_is_heard(); }));
}

TEST_F(RetiredKey, APeerThatOnlyDialsFindsTheSpareKey) {
  start_both(identity_.identity_secret, false);
  EXPECT_TRUE(until([&] { return peer_is_heard(); }));
}

TEST_F(RetiredKey, WithoutTheIdentityNeitherKeyIsAccepted) {
  start_both(generate_keys().identity_secret, true);
  EXPECT_TRUE(until([&] { return peer_is_heard() || peer_->counters().handshakes_refused_total >= 12; }));
  EXPECT_FALSE(peer_is_heard());
}

}  // namespace
}  // namespace hansa::test
