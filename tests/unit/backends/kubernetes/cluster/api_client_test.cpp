#include <fcntl.h>
#include <sys/stat.h>

#include <fstream>
#include <future>

#include "src/backends/kubernetes/cluster/exec_plugin.hpp"
#include "src/backends/kubernetes/cluster/rights.hpp"
#include "tests/unit/backends/kubernetes/cluster/mock_api.hpp"

namespace hansa::kubernetes {
namespace {

class ClientOfApi : public ::testing::Test {
 protected:
  void accept_only(const std::string& token) {
    api.answer([token](const MockRequest& request) {
      return request.header("Authorization") == "Bearer " + token ? MockReply{} : mock_refusal(401, "Unauthorized");
    });
  }

  std::string plugin(const std::string& script) const {
    return "exec: {apiVersion: client.authentication.k8s.io/v1, command: sh, args: [" + api.write("plugin", script) +
           "], env: [{name: HERE, value: " + api.folder.path() + "}]}";
  }

  // Its tokens are 1, 2 and so on.
  std::string counting_plugin(const std::string& expires) const {
    return plugin(R"sh(echo >> $HERE/runs; printf '{"status": {"token": "%s", "expirationTimestamp": ")sh" + expires +
                  R"sh("}}' $(wc -l < $HERE/runs))sh");
  }

  std::string problem_with(const std::string& user, const std::string& cluster = {}) const {
    return api.client(user, cluster)->call("GET", "/").problem;
  }

  MockApi api;
  const std::string server = "server: 'https://" + api.address + "'";
  const std::string trusted = server + ", certificate-authority: certificate.pem";
};

TEST_F(ClientOfApi, CallsShareOneConnection) {
  const auto client = api.client();
  api.answer([](const MockRequest& request) { return MockReply{201, request.body}; });
  EXPECT_EQ(client->call("POST", client->path_of("pods"), {{"a", 1}}).body, Json({{"a", 1}}));
  EXPECT_TRUE(client->call("PATCH", "/b", {{"b", 2}}).ok());
  EXPECT_THAT(api.seen(), ElementsAre("/api/v1/namespaces/hansa/pods", "/b"));
  EXPECT_THAT(api.seen("Content-Type"), ElementsAre("application/json", "application/merge-patch+json"));
  EXPECT_EQ(api.requests().back().connection, 0u);
}

TEST_F(ClientOfApi, ThePathOfTheServersUrlPrecedesEachTarget) {
  EXPECT_EQ(problem_with("token: one", "server: 'http://" + api.address + "/k8s/clusters/c-1/'"), "");
  EXPECT_THAT(api.seen(), ElementsAre("/k8s/clusters/c-1/"));
}

TEST_F(ClientOfApi, APostWhoseAnswerIsLostIsNotSentAgain) {
  const auto client = api.client();
  api.answer_in_turn({{}, {.body = "{", .end = MockReply::cut}, {}});
  EXPECT_TRUE(client->call("GET", "/").ok());
  EXPECT_EQ(client->call("POST", "/", {{"a", 1}}).status, 0);
  EXPECT_EQ(api.requests().size(), 2u);
}

TEST_F(ClientOfApi, ARefusalIsToldInTheServersWords) {
  api.answer_in_turn({mock_refusal(403, "exceeded quota"), {503, "no healthy upstream\n"}, {200, "<html>"}});
  EXPECT_EQ(problem_with("token: one"), "exceeded quota");
  EXPECT_THAT(problem_with("token: one"), HasSubstr("503: no healthy upstream"));
  EXPECT_THAT(problem_with("token: one"), HasSubstr("not JSON"));
}

TEST_F(ClientOfApi, ItShowsItsCertificate) {
  EXPECT_EQ(problem_with("client-certificate: certificate.pem, client-key: key.pem"), "");
  EXPECT_TRUE(api.requests().at(0).has_certificate);
}

TEST_F(ClientOfApi, AServerThatIsNotTrustedGetsNoRequest) {
  EXPECT_THAT(problem_with("token: one", server), HasSubstr("check certificate-authority"));
  EXPECT_THAT(problem_with("token: one", trusted + ", tls-server-name: other"), HasSubstr("is not for other"));
  EXPECT_TRUE(api.requests().empty());
  EXPECT_EQ(problem_with("token: one", trusted + ", tls-server-name: kubernetes"), "");
  EXPECT_EQ(problem_with("token: one", server + ", insecure-skip-tls-verify: true"), "");
}

TEST_F(ClientOfApi, EachPauseAfter429IsLonger) {
  api.answer_in_turn({{429}, {429}, {}});
  EXPECT_EQ(problem_with("token: one"), "");
  const auto requests = api.requests();
  ASSERT_EQ(requests.size(), 3u);
  EXPECT_GE(requests[1].at - requests[0].at, std::chrono::milliseconds(250));
  EXPECT_GE(requests[2].at - requests[1].at, std::chrono::milliseconds(500));
}

TEST_F(ClientOfApi, NoRequestLeavesWhileRetryAfterLasts) {
  const auto client = api.client();
  api.answer_in_turn({{429, "{}", "Retry-After: 600\r\n"}, {}});
  for (int i = 0; i < 3; ++i) EXPECT_EQ(client->call("GET", "/").status, 429);
  EXPECT_EQ(api.requests().size(), 1u);
}

TEST_F(ClientOfApi, ATokenFileIsReadAgainAfter401) {
  api.write("token", "old\n");
  const auto client = api.client("tokenFile: token");
  api.write("token", "\xEF\xBB\xBFnew\r\n");
  accept_only("new");
  EXPECT_TRUE(client->call("GET", "/").ok());
  EXPECT_EQ(api.seen("Authorization").back(), "Bearer new");
}

TEST_F(ClientOfApi, ARefusedTokenIsSentOnceUntilTheKubeconfigHasAnother) {
  const auto client = api.client("token: old");
  accept_only("new");
  EXPECT_THAT(client->call("GET", "/").problem, HasSubstr("renew its token"));
  EXPECT_EQ(api.requests().size(), 1u);
  api.write_kubeconfig("token: new");
  EXPECT_TRUE(client->call("GET", "/").ok());
}

TEST_F(ClientOfApi, ALoginThatWorksStaysWhileACertificateIsHalfRenewed) {
  const auto client = api.client("client-certificate: certificate.pem, client-key: key.pem");
  api.answer_in_turn({{401}, {}});
  api.write("next.pem", "not yet");
  api.write_kubeconfig("client-certificate: certificate.pem, client-key: next.pem");
  EXPECT_THAT(client->call("GET", "/").problem, HasSubstr("client-key holds no PEM key"));
  EXPECT_TRUE(client->call("GET", "/").ok());
}

TEST_F(ClientOfApi, APluginRunsAgainOnlyWhenItsTokenIsRefused) {
  const auto client = api.client(counting_plugin("2099-01-01T00:00:00Z"));
  for (int i = 0; i < 2; ++i) client->call("GET", "/");
  accept_only("2");
  EXPECT_TRUE(client->call("GET", "/").ok());
  EXPECT_THAT(api.seen("Authorization"), ElementsAre("Bearer 1", "Bearer 1", "Bearer 1", "Bearer 2"));
}

TEST_F(ClientOfApi, APluginRunsAgainWhenItsTokenHasExpired) {
  const auto client = api.client(counting_plugin("2001-01-01T00:00:00Z"));
  for (int i = 0; i < 2; ++i) client->call("GET", "/");
  EXPECT_THAT(api.seen("Authorization"), ElementsAre("Bearer 1", "Bearer 2"));
}

TEST(PluginOutput, AnExpiryMayHaveAFractionAndAZone) {
  const auto issued =
      parse_exec_credential(R"({"status": {"token": "t", "expirationTimestamp": "1970-01-02T08:00:00.5+08:00"}})");
  ASSERT_TRUE(issued);
  EXPECT_EQ(std::chrono::system_clock::to_time_t(issued->expires), 86'400);
}

TEST_F(ClientOfApi, APluginThatFailsIsQuoted) {
  EXPECT_THAT(problem_with(plugin("echo run aws sso login >&2; exit 3")), HasSubstr("code 3: run aws sso login"));
  EXPECT_THAT(problem_with(plugin("echo hello")), HasSubstr("printed no ExecCredential"));
  EXPECT_THAT(problem_with("exec: {command: ./missing, installHint: install it}"), HasSubstr("directory: install it"));
  EXPECT_TRUE(api.requests().empty());
}

TEST_F(ClientOfApi, AHangingPluginIsKilledWithItsChildren) {
  const auto pipe = api.folder / "pipe";
  ASSERT_EQ(::mkfifo(pipe.c_str(), 0600), 0);
  const auto client = api.client(plugin("(echo started; sleep 1000) > $HERE/pipe & wait"));
  auto reply = std::async(std::launch::async, [&] { return client->call("GET", "/"); });
  std::ifstream of_child(pipe);
  std::string word;
  EXPECT_TRUE(of_child >> word);
  client->stop();
  EXPECT_THAT(reply.get().problem, HasSubstr("did not end in time"));
  EXPECT_FALSE(of_child >> word);  // the pipe ends with the child
}

TEST_F(ClientOfApi, AnHttpProxyGetsItsLoginAndTheServerOnlyItsOwn) {
  const MockApi behind;
  const auto cluster = "server: 'https://" + behind.address + "', certificate-authority: certificate.pem, proxy-url: ";
  EXPECT_THAT(problem_with("token: one", cluster + "'http://" + api.address + "'"), HasSubstr("407 Proxy Auth"));
  EXPECT_EQ(problem_with("token: one", cluster + "'http://me:p%40ss@" + api.address + "'"), "");
  const auto request = api.requests().at(0);
  EXPECT_THAT(request.tunnel, HasSubstr("CONNECT " + behind.address + " "));
  EXPECT_THAT(request.tunnel, HasSubstr("Basic bWU6cEBzcw=="));
  EXPECT_EQ(request.header("Proxy-Authorization"), "");
  EXPECT_TRUE(behind.requests().empty());
}

TEST_F(ClientOfApi, ASocksProxyIsToldTheLoginAndTheServer) {
  const MockApi behind;
  const auto named = "localhost" + behind.address.substr(behind.address.find(':'));
  const auto cluster = "server: 'https://" + named + "', certificate-authority: certificate.pem, ";
  const auto proxy = "proxy-url: 'socks5://me:w:%2541@" + api.address + "'";
  EXPECT_EQ(problem_with("token: one", cluster + "tls-server-name: kubernetes, " + proxy), "");
  EXPECT_EQ(api.requests().at(0).tunnel, "me:w:%41@" + named);
  EXPECT_THAT(api.seen("Host"), ElementsAre(named));
}

TEST_F(ClientOfApi, OnlyTheKubeconfigNamesAProxy) {
  const MockApi other;
  ::setenv("https_proxy", other.address.c_str(), 1);
  ::setenv("no_proxy", "none", 1);
  EXPECT_EQ(problem_with("token: one"), "");
  ::setenv("no_proxy", "*", 1);
  EXPECT_THAT(problem_with("token: one", trusted + ", proxy-url: '" + other.address + "'"),
              HasSubstr("the proxy " + other.address + ": it answered 'HTTP/1.1 407"));
  for (const char* name : {"https_proxy", "no_proxy"}) ::unsetenv(name);
}

TEST_F(ClientOfApi, OnlyAGetIsSentAgainWhenAKeptConnectionEndsWithoutAWord) {
  const auto client = api.client();
  const MockReply none{.status = 0, .end = MockReply::cut};
  api.answer_in_turn({{}, none, {}, none, {}});
  for (const char* target : {"/a", "/b"}) EXPECT_TRUE(client->call("GET", target).ok());
  EXPECT_EQ(client->call("POST", "/c", {{"a", 1}}).status, 0);
  EXPECT_TRUE(client->call("DELETE", "/d").ok());
  EXPECT_THAT(api.seen(), ElementsAre("/a", "/b", "/b", "/c", "/d"));
}

TEST_F(ClientOfApi, ASilentServerIsGivenUp) {
  api.answer_in_turn({{.status = 0}});
  const auto reply = api.client()->watch("/", std::chrono::milliseconds(100), {}, [](const Json&) { return true; });
  EXPECT_THAT(reply.problem, HasSubstr("no answer in time"));
}

TEST_F(ClientOfApi, AServerThatIsGoneIsNamedAndTheWayToItIsStillKnown) {
  const auto client = MockApi().client();
  EXPECT_THAT(client->call("GET", "/").problem, ::testing::MatchesRegex("the API server [0-9.:]*: Connection refused"));
  EXPECT_EQ(client->local_address(), "127.0.0.1");
}

TEST_F(ClientOfApi, EachMissingRightIsNamed) {
  api.answer([](const MockRequest& request) {
    const auto asked = Json::parse(request.body)["spec"]["resourceAttributes"];
    return MockReply{201, asked["verb"] == "watch" ? R"({"status": {}})" : R"({"status": {"allowed": true}})"};
  });
  EXPECT_THAT(missing_rights(*api.client(), {}), ElementsAre(HasSubstr("may not watch pods in the namespace hansa"),
                                                             HasSubstr("may not watch resourcequotas")));
  accept_only("another");
  EXPECT_THAT(missing_rights(*api.client(), {}), ElementsAre(HasSubstr("can't be checked: Unauthorized")));
}

}  // namespace
}  // namespace hansa::kubernetes
