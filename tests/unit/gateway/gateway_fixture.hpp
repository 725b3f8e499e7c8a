// A gateway before a fake daemon, on a socket in a folder of its own and on a random port.
#pragma once

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <memory>
#include <mutex>
#include <string>

#include "src/gateway/gateway.hpp"
#include "tests/support/temporary_folder.hpp"
#include "tests/unit/gateway/fake_api.hpp"
#include "tests/unit/gateway/fake_run_files.hpp"
#include "tests/unit/gateway/http_probe.hpp"

namespace hansa {

inline const std::string test_token = "a token of the tests, long enough";

class GatewayTest : public testing::Test {
 protected:
  static GatewayOptions options_in(const std::string& folder) {
    GatewayOptions options{.site = {"wujiang"}, .version = "0.1.0"};
    options.store.bytes[0] = 42;
    options.socket_path = folder + "/hansa.sock";
    options.http_address = "127.0.0.1:0";
    options.token = test_token;
    options.page = {.files = {{"/", "<!doctype html>"}},
                    .source_of = [](const Caller&, const JobName&) { return JobPayload{.script = "#!/bin/sh\n"}; },
                    .load = [] { return std::vector<LoadSample>{{.at = {1'000}}}; },
                    .read_audit =
                        [](std::uint64_t, const auto& take) {
                          take(2, R"({"at":"2026-03-01T08:30:00.000Z","actor":"ana"})");
                          take(1, "torn");
                          return success();
                        }};
    return options;
  }

  void start(GatewayLimits limits = {}) {
    auto options = options_in(folder_.path());
    options.limits = limits;
    if (read_script_) options.page.read_script = read_script_;
    options.tls_certificate = certificate_.chain;
    options.tls_key = certificate_.key;
    auto book = TokenBook::open(folder_.path() + "/tokens", [this] { return clock_; });
    ASSERT_TRUE(book.ok()) << book.error().text;
    tokens_ = std::move(*book);
    options.tokens = tokens_.get();
    options.run_files = &run_files_;
    options.audit = [this](AuditNote note) {
      const std::lock_guard lock(noted_mutex_);
      noted_.push_back(std::move(note));
    };
    auto started = Gateway::start(std::move(options), api_);
    ASSERT_TRUE(started.ok()) << started.error().text;
    gateway_ = std::move(*started);
  }

  HttpProbe probe() const { return HttpProbe::unix_socket(folder_.path() + "/hansa.sock"); }
  HttpProbe tcp_probe() const { return HttpProbe::tcp(gateway_->tcp_port()); }
  ProbeResponse get(const std::string& target) const { return probe().ask("GET", target); }
  ProbeResponse post(const std::string& target, const std::string& body = "", const std::string& headers = "") const {
    return probe().ask("POST", target, body, headers);
  }

  test::TemporaryFolder folder_{"/tmp"};  // short, for the socket
  struct {
    std::string chain, key;  // files; empty: plain HTTP
  } certificate_;
  decltype(PageAccess::read_script) read_script_;
  FakeApi api_;
  FakeRunFiles run_files_;
  WallTime clock_{1'795'435'200'000};
  std::unique_ptr<TokenBook> tokens_;
  std::mutex noted_mutex_;
  std::vector<AuditNote> noted_;
  std::unique_ptr<Gateway> gateway_;
};

inline const std::string small_job = R"({"name":"hello","script":"#!/bin/sh\necho hi\n"})";

}  // namespace hansa
