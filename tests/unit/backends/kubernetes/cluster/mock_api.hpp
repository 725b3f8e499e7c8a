// MockApi: an API server on loopback whose answers a test gives. It also serves as the proxy in front of itself.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <mutex>
#include <thread>

#include "src/backends/kubernetes/cluster/api_client.hpp"
#include "src/backends/kubernetes/cluster/wait_limit.hpp"
#include "tests/support/temporary_folder.hpp"
#include "tests/unit/gateway/test_certificate.hpp"

namespace hansa::kubernetes {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

struct MockRequest {
  std::string method, target, head, body;
  std::string tunnel;  // what the proxy was asked on this connection
  bool has_certificate = false;
  std::size_t connection = 0;
  SteadyClock::time_point at;

  std::string header(const std::string& name) const;
};

struct MockReply {
  enum End : std::uint8_t { whole, cut, stays_open };

  int status = 200;  // 0: not a byte
  std::string body = "{}";
  std::string headers = {};
  End end = whole;
};

class MockApi {
 public:
  MockApi();
  ~MockApi();

  // Called for one request at a time.
  void answer(std::function<MockReply(const MockRequest&)> handler);
  // The last one is repeated.
  void answer_in_turn(std::vector<MockReply> replies);
  std::vector<MockRequest> requests() const;
  // That header of each request; their targets if `name` is empty.
  std::vector<std::string> seen(const std::string& name = {}) const;

  // Returns its path.
  std::string write(const std::string& name, const std::string& text) const;
  // `user` and `cluster` are YAML fields. It trusts the server's certificate, unless `cluster` is given.
  std::string write_kubeconfig(const std::string& user, const std::string& cluster = {}) const;
  // For the namespace "hansa".
  std::unique_ptr<ApiClient> client(const std::string& user = "token: one", const std::string& cluster = {}) const;

  test::TemporaryFolder folder;
  const TestCertificate certificate = make_certificate(folder.path(), "IP:127.0.0.1,DNS:kubernetes");
  std::string address;  // "127.0.0.1:PORT"

 private:
  void serve(int socket, std::size_t number);

  Fd listener_;
  std::thread acceptor_;
  std::vector<std::pair<Fd, std::thread>> connections_;
  mutable std::mutex mutex_;
  std::function<MockReply(const MockRequest&)> handler_ = [](const MockRequest&) { return MockReply{}; };
  std::vector<MockRequest> requests_;
};

MockReply mock_list(const std::vector<Json>& items, const std::string& version = "1", const std::string& next = {});
MockReply mock_refusal(int status, const std::string& message);

Json json_of_yaml(const std::string& text);
// Arguments are the YAML fields of a map: "cpu: 8, memory: 32Gi".
Json mock_node(const std::string& name, const std::string& size, const std::string& labels = {},
               const std::string& spec = {});
Json mock_pod(const std::string& space, const std::string& node, const std::string& requests,
              const std::string& metadata = {});
Json mock_quota(const std::string& hard, const std::string& used = {}, const std::string& spec = {});

template <class T>
std::string error_of(const Result<T>& result) {
  return result ? "no error" : result.error().text;
}

}  // namespace hansa::kubernetes
