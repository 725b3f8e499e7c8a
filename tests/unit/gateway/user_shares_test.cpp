// A user who takes all that the gateway gives leaves room for other users and for operators.
#include <future>

#include "src/gateway/http/connections.hpp"
#include "tests/unit/gateway/gateway_fixture.hpp"

namespace hansa {
namespace {

class UserShares : public GatewayTest {
 protected:
  std::string as(const std::string& user) {
    auto& token = token_of_[user];
    if (token.empty()) token = tokens_->create(user, TokenRole::user, std::chrono::hours(1)).value().text;
    return "Authorization: Bearer " + token + "\r\n";
  }

  // Opens connections that stay open, until one gets another status. Returns how many got this one.
  int hold(const std::string& user, const std::string& target, int status, const std::string& headers = "") {
    const auto request = target + " HTTP/1.1\r\nHost: h\r\n" + as(user) + headers + "\r\n";
    for (int count = 0; count < 100; ++count) {
      auto one = tcp_probe();
      one.send(request);
      if (!one.read_until("\r\n\r\n") || std::stoi(one.read().substr(9, 3)) != status) return count;
      held_.push_back(std::move(one));
    }
    return -1;
  }

  std::map<std::string, std::string> token_of_{{"operator", test_token}};
  std::vector<HttpProbe> held_;
};

TEST_F(UserShares, SlowUploadsOfSeveralUsersStopNoSubmission) {
  start({.body_bytes_total_max = 400'000});
  const std::string slow = "Content-Length: 100000\r\nExpect: 100-continue\r\n";
  EXPECT_EQ(hold("ann", "POST /v1/files", 100, slow), 2);
  EXPECT_EQ(hold("bob", "POST /v1/files", 100, slow), 1);
  EXPECT_EQ(hold("cid", "POST /v1/files", 100, slow), 0);
  EXPECT_EQ(tcp_probe().ask("POST", "/v1/jobs", small_job, as("dan")).status, 201);
}

TEST_F(UserShares, SlowDownloadsHaveAShare) {
  start({.answer_bytes_total_max = 64u << 20});
  post("/v1/jobs", small_job);
  api_.append_log(std::string(16u << 20, 'x'), true);
  EXPECT_EQ(hold("ann", "GET /v1/jobs/1042/logs", 200), 2);
  EXPECT_EQ(hold("bob", "GET /v1/jobs/1042/logs", 200), 1);
}

TEST_F(UserShares, EventStreamsHaveAShare) {
  start({.streams_max = 8});
  EXPECT_EQ(hold("ann", "GET /v1/events", 200), 4);
  EXPECT_EQ(hold("bob", "GET /v1/events", 200), 2);
}

TEST_F(UserShares, AtAHundredPercentOneUserGetsAllButTheReserve) {
  start({.user_share_percent = 100, .streams_max = 8});
  EXPECT_EQ(hold("ann", "GET /v1/events", 200), 8);
  EXPECT_EQ(hold("bob", "GET /v1/events", 200), 0);
  EXPECT_EQ(hold("operator", "GET /v1/events", 200), 1);
}

TEST_F(UserShares, AConnectionCountsForTheUserOfItsToken) {
  start({.connections_max = 16, .anonymous_max = 4});
  EXPECT_EQ(hold("ann", "GET /v1/me", 200), 15);
  EXPECT_EQ(hold("bob", "GET /v1/me", 200), 1);
  EXPECT_EQ(hold("operator", "GET /v1/me", 200), 2);
}

TEST_F(UserShares, ConnectionsWithoutATokenKeepNobodyOut) {
  start({.connections_max = 8, .anonymous_max = 4});
  auto known = tcp_probe();
  EXPECT_EQ(known.ask("GET", "/v1/me", "", as("ann")).status, 200);
  for (int i = 0; i < 20; ++i) EXPECT_EQ(held_.emplace_back(tcp_probe()).ask("GET", "/healthz").status, 200);
  EXPECT_TRUE(held_.front().ends());
  EXPECT_EQ(known.ask("GET", "/v1/me", "", as("ann")).status, 200);
  EXPECT_EQ(tcp_probe().ask("GET", "/v1/status", "", as("operator")).status, 200);
}

TEST(AnonymousConnections, TheAddressWithTheMostLosesItsOldest) {
  gateway::Connections connections(shared_by_users(8), 3);
  std::vector<gateway::ConnectionSlot> slots;
  std::vector<std::size_t> closed;
  for (const auto* address : {"z", "b", "b", "b", "a", "c"}) {
    slots.push_back(connections.open_anonymous(address, 1));
    slots.back()->close = [&closed, number = slots.size()] { closed.push_back(number); };
  }
  EXPECT_EQ(closed, (std::vector<std::size_t>{2, 3, 1}));
}

TEST_F(UserShares, ScriptsThatTakeLongDelayOnlyTheirUser) {
  std::promise<void> release;
  const auto begun = std::make_shared<std::atomic<int>>();
  read_script_ = [begun, released = release.get_future().share()](const std::string& script) -> Result<std::string> {
    ++*begun;
    if (script == "long") released.wait();
    return std::string("{}");
  };
  start();
  const auto head = "POST /v1/scripts HTTP/1.1\r\nHost: h\r\nContent-Length: 17\r\n" + as("ann") + "\r\n";
  for (int i = 0; i < 10; ++i) held_.emplace_back(tcp_probe()).send(head + R"({"script":"long"})");
  while (*begun == 0) std::this_thread::yield();
  EXPECT_EQ(tcp_probe().ask("POST", "/v1/scripts", R"({"script":"short"})", as("bob")).status, 200);
  EXPECT_EQ(*begun, 2);
  release.set_value();
  for (auto& one : held_) EXPECT_EQ(one.response().status, 200);
}

TEST_F(UserShares, ArraysBeyondTheBudgetAreRefusedBeforeTheDaemonSeesThem) {
  std::string arrays;
  for (int i = 0; i < 10; ++i) arrays += "{\"script\":\"x\",\"array\":\"1-100000\"}\n";
  start({.request_memory_bytes = 2u << 20});
  const auto refused = post("/v1/jobs", arrays, "Content-Type: application/x-ndjson\r\n");
  EXPECT_EQ(refused.status, 400);
  EXPECT_NE(refused.body.find("limits.request_memory_bytes"), std::string::npos) << refused.body;
  EXPECT_EQ(api_.calls(), 0u);
}

TEST_F(UserShares, BracketsInATextCostNothing) {
  start();
  EXPECT_EQ(post("/v1/jobs", R"({"script":"\\\")" + std::string(500'000, '[') + "\"}").status, 201);
}

}  // namespace
}  // namespace hansa
