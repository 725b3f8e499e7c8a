// Every request of the OpenAPI file, made by every kind of caller, is served or refused as the manual says.
#include "src/gateway/routing/rights.hpp"

#include <fstream>
#include <future>
#include <regex>

#include "tests/unit/gateway/gateway_fixture.hpp"

namespace hansa {
namespace {

// By request, "GET /v1/jobs/{job}": whether each kind of caller is in the heading of its list.
std::map<std::string, std::vector<bool>> documented_rights() {
  const std::vector<std::string> kinds{"operator", "user",        "token with account", "token without account",
                                       "reader",   "job at home", "job elsewhere",      "anonymous",
                                       "newcomer", "member",      "administrator"};
  std::map<std::string, std::vector<bool>> rights;
  std::vector<bool> allowed;
  std::ifstream page(HANSA_RIGHTS_PAGE);
  for (std::string line; std::getline(page, line);) {
    if (line.starts_with("**Allowed for:")) {
      allowed.clear();
      for (const auto& kind : kinds) allowed.push_back(std::regex_search(line, std::regex("[:,] " + kind + "[,*]")));
    } else if (!allowed.empty() && line.starts_with("- [`")) {
      rights[line.substr(4, line.find('`', 4) - 4)] = allowed;
    }
  }
  return rights;
}

class Rights : public GatewayTest {
 protected:
  void SetUp() override { start(); }

  std::string token(const std::string& user, TokenRole role, const std::string& account = {}) {
    return "Authorization: Bearer " + tokens_->create(user, role, std::chrono::hours(1), account)->text + "\r\n";
  }

  // A body that is too large is refused after the rights were checked, and before any route acts.
  bool passes_over_tcp(const std::string& request, std::size_t bytes_max, const std::string& authorization) {
    auto client = tcp_probe();
    const bool is_bulk = bytes_max == gateway::bulk_body_bytes_max;  // the parser refuses more before any check
    client.send(request + " HTTP/1.1\r\nHost: localhost\r\n" + authorization +
                "Content-Length: " + std::to_string(is_bulk ? 0 : bytes_max + 1) + "\r\n\r\n");
    return is_no_refusal(client.response().status);
  }

  bool passes_as(const Caller& caller, const std::string& request, std::size_t bytes_max) {
    const std::string body(bytes_max == gateway::small_body_bytes_max ? bytes_max + 1 : 0, ' ');
    const auto answer = std::make_shared<std::promise<std::string>>();
    auto text = answer->get_future();
    gateway_->serve_request(caller,
                            request + " HTTP/1.1\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body,
                            [answer](const std::string& response) { answer->set_value(response); });
    return is_no_refusal(std::stoi(text.get().substr(9, 3)));
  }

  static bool is_no_refusal(std::int64_t status) { return status != 401 && status != 403 && status != 409; }

  UserKind kind_with(const std::string& authorization) {
    tcp_probe().ask("GET", "/v1/jobs", "", authorization);
    return api_.last_caller().value_or(Caller{.kind = UserKind::by_name}).kind;
  }
};

TEST_F(Rights, EveryRequestOfTheOpenApiFileIsServedToThoseWhomTheManualNames) {
  const auto chief = token("chief", TokenRole::operator_), reader = token("screen", TokenRole::reader);
  const auto with_account = token("ana", TokenRole::user, "ana"), without_account = token("ana", TokenRole::user);
  const auto file = get("/v1/openapi.json").json();
  const std::regex argument("\\{[a-z]+\\}");
  auto documented = documented_rights();
  for (const auto& [path, item] : file.at("paths").items()) {
    for (const auto& operation : item.items()) {
      auto method = operation.key();
      if (method == "parameters") continue;
      for (auto& c : method) c = static_cast<char>(std::toupper(c));
      const auto target = std::regex_replace(path, argument, "1");
      const auto most = gateway::find_route(method, target).route->body_bytes_max;
      method += ' ';
      const auto request = method + target;
      const std::vector served{passes_over_tcp(request, most, chief),
                               passes_as({.user = "ana", .account = "ana"}, request, most),
                               passes_over_tcp(request, most, with_account),
                               passes_over_tcp(request, most, without_account),
                               passes_over_tcp(request, most, reader),
                               passes_as({.user = "ana", .job = {.number = 1}}, request, most),
                               passes_as({.user = "ana", .job = {.number = 1}, .family_only = true}, request, most),
                               passes_over_tcp(request, most, ""),
                               passes_as({.user = "ana", .org_role = OrgRole::newcomer}, request, most),
                               passes_as({.user = "ana", .org_role = OrgRole::member}, request, most),
                               passes_as({.user = "ana", .org_role = OrgRole::administrator}, request, most)};
      EXPECT_EQ(served, documented[method + path]) << request;
      documented.erase(method + path);
    }
  }
  EXPECT_TRUE(documented.empty()) << "the API lacks " << documented.begin()->first;
}

TEST_F(Rights, ARouteThatNamesNoCallersIsRefusedEvenToAnOperator) {
  const gateway::Route route{"GET", "/v1/unlisted", gateway::get_metrics};
  const auto refused =
      gateway::check_rights({.handler = api_}, {.user = "root", .is_operator = true}, {.route = &route});
  EXPECT_EQ(refused.value_or(gateway::HttpResponse{}).status, 403u);
  EXPECT_FALSE(gateway::is_public(route));
}

TEST_F(Rights, ATokenIsALocalUserOnlyWithThatUsersAccount) {
  EXPECT_EQ(kind_with(token("nobody", TokenRole::user, "nobody")), UserKind::local);
  EXPECT_EQ(kind_with(token("nobody", TokenRole::user, "daemon")), UserKind::namesake);
  EXPECT_EQ(kind_with(token("nobody", TokenRole::reader)), UserKind::namesake);
  EXPECT_EQ(kind_with(token("operator", TokenRole::user)), UserKind::namesake);
  EXPECT_EQ(kind_with(token("no-such-account", TokenRole::user)), UserKind::token);
}

TEST_F(Rights, AUsersAttemptToForgetASiteIsAudited) {
  EXPECT_EQ(tcp_probe().ask("POST", "/v1/sites/taihu/forget", "", token("ana", TokenRole::user)).status, 409);
  const std::lock_guard lock(noted_mutex_);
  EXPECT_EQ(noted_.back().act, "forget");
  EXPECT_FALSE(noted_.back().allowed);
}

}  // namespace
}  // namespace hansa
