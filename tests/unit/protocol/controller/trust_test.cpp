// Whom a site lets in, where it finds them, and what `hansa site check` says of the way there.
#include <gmock/gmock.h>

#include "protocol/wire/versions.hpp"
#include "tests/unit/protocol/controller/bench.hpp"

namespace hansa::test {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

struct TrustTest : testing::Test, Bench {
  ApiReply call(const TrustCall& what) {
    out = {};
    auto answer = trust.service.call(now, what, out);
    trust.peers.follow_admissions(now, out);
    return answer;
  }
  SiteCheck answered() const { return std::get<SiteCheck>(out.replies.front().reply.value()); }
};

TEST_F(TrustTest, APeerThatClaimsAnothersKeyMayNotConnect) {
  auto thief = peer(suzhou);
  thief.address.key = peer(wujiang).address.key;
  trust.peers.set_configured(now, {peer(wujiang), thief}, out);
  ASSERT_TRUE(out.roster);
  ASSERT_EQ(out.roster->size(), 1u);
  EXPECT_EQ(out.roster->front().site, wujiang);
}

TEST_F(TrustTest, APeersNewKeyIsKnownAfterARestart) {
  const SiteRecord record{.site = wujiang,
                          .incarnation = {2},
                          .store = store_of(1),
                          .identity = theirs.identity(),
                          .transport = peer(suzhou).address.key};
  membership.step(now, wujiang, Hello{.daemon = daemon_of(7), .record = theirs.sign(record)}, out);
  did([&] { trust.peers.record_learned(now, wujiang, out); });
  std::map<std::string, std::string> documents;
  for (const auto& put : all_of_type<PutDocument>(out.persist)) documents[put.name] = put.bytes;
  Bench after;
  after.trust.peers.restore(documents);
  after.trust.peers.set_configured(now, {peer(wujiang)}, after.out);
  ASSERT_TRUE(after.out.roster);
  EXPECT_EQ(after.out.roster->front().key, record.transport);
}

TEST_F(TrustTest, ARetiredKeyStaysRefusedAndItsSiteIsTold) {
  Incarnation life{1};
  const auto is_taken = [&](const TransportKey& key) {
    life = life.next();
    const SiteRecord record{.site = wujiang,
                            .incarnation = life,
                            .version = 1,
                            .store = store_of(1),
                            .identity = theirs.identity(),
                            .transport = key};
    membership.step(now, wujiang, Hello{.daemon = daemon_of(7), .record = theirs.sign(record)}, out);
    did([&] { trust.peers.record_learned(now, wujiang, out); });
    return trust.peers.find(wujiang)->address.key == key;
  };
  const TransportKey second_key{{2, 2}}, third_key{{3, 3}};
  ASSERT_TRUE(is_taken(second_key) && is_taken(third_key));
  for (const auto& retired : {peer(wujiang).address.key, second_key}) {
    EXPECT_FALSE(is_taken(retired));
    EXPECT_EQ(std::ranges::count(out.send, Send{wujiang, TrustNews{.retired_key = retired}}), 1);
  }
  EXPECT_TRUE(is_taken(TransportKey{{4, 4}}));
}

TEST_F(TrustTest, ABannedSiteIsNoPeerUntilTheBanIsLifted) {
  ASSERT_TRUE(call(BanSite{.site = wujiang}));
  EXPECT_FALSE(trust.peers.find(wujiang));
  EXPECT_TRUE(trust.peers.knows(wujiang)) << "by its name";
  ASSERT_TRUE(call(BanSite{.site = wujiang, .lift = true}));
  EXPECT_TRUE(trust.peers.find(wujiang));
}

TEST_F(TrustTest, WhoMayNoLongerConnectIsToldWithTheReason) {
  ASSERT_TRUE(call(BanSite{.site = wujiang}));
  ASSERT_EQ(out.events.size(), 1u);
  EXPECT_EQ(out.events.front().kind, "site_removed");
  EXPECT_EQ(out.events.front().site, wujiang);
  EXPECT_EQ(out.events.front().text, "banned here");
  did([&] { trust.peers.set_configured(now, {}, out); });
  ASSERT_EQ(out.events.size(), 1u);
  EXPECT_EQ(out.events.front().site, suzhou);
}

TEST_F(TrustTest, OnlyOperatorsChangeIt) {
  EXPECT_TRUE(trust.service.refuse({.user = "mei"}, BanSite{.site = wujiang}));
  EXPECT_FALSE(trust.service.refuse({.user = "mei"}, ShowTrust{}));
  EXPECT_FALSE(trust.service.refuse(root, BanSite{.site = wujiang}));
}

TEST_F(TrustTest, ASiteLeavesOnlyAFederationThatItIsIn) {
  EXPECT_FALSE(call(LeaveFederation{}));
  ASSERT_TRUE(call(CreateFederation{.name = "east"}));
  EXPECT_TRUE(call(LeaveFederation{}));
  EXPECT_FALSE(trust.admissions->in_federation());
}

TEST_F(TrustTest, ACheckNamesTheFirstBrokenLink) {
  const auto failed = [&](const SiteName& site) {
    did([&] { trust.checks.begin(now, Ticket{1}, {.site = site}, out); });
    return answered().failed;
  };
  EXPECT_EQ(failed(taihu), "name");
  EXPECT_EQ(failed({"nowhere"}), "name");
  EXPECT_EQ(failed(suzhou), "route");
  EXPECT_THAT(answered().endpoints, testing::ElementsAre("tcp://suzhou"));
}

TEST_F(TrustTest, ACheckIsAnsweredByTheOtherSiteOrAfterAShortTime) {
  did([&] { trust.checks.begin(now, Ticket{1}, {.site = wujiang}, out); });
  const auto inquiry = expect_prompt<Inquiry>(out, wujiang);
  now.instant += milliseconds(4);
  const InquiryAnswer answer{.number = inquiry.number, .clock = Now(now).wall, .protocol = spoken_versions};
  did([&] { trust.checks.step(now, suzhou, answer, out); });
  EXPECT_TRUE(out.replies.empty()) << "it was not asked";
  did([&] { trust.checks.step(now, wujiang, answer, out); });
  EXPECT_EQ(answered().failed, "");
  EXPECT_EQ(answered().rtt, milliseconds(4));

  did([&] { trust.checks.begin(now, Ticket{2}, {.site = wujiang}, out); });
  now.instant = *trust.checks.deadline();
  did([&] { trust.checks.tick(now, out); });
  EXPECT_EQ(answered().failed, "protocol");
  EXPECT_THAT(answered().text, HasSubstr("does not answer"));
  EXPECT_FALSE(trust.checks.deadline());
}

}  // namespace
}  // namespace hansa::test
