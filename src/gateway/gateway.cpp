#include "src/gateway/gateway.hpp"

#include "src/gateway/server.hpp"

namespace hansa {

Result<std::unique_ptr<Gateway>> Gateway::listen(GatewayOptions options, ApiHandler& handler) {
  constexpr std::size_t token_bytes_min = 16;
  if (!options.http_address.empty() && options.token.size() < token_bytes_min) {
    return usage_error("http address " + options.http_address +
                       ": a token of at least 16 characters is needed to serve it; run hansa init, or give one");
  }
  auto server = std::make_shared<GatewayServer>(std::move(options), handler);
  if (auto listening = server->listen(); !listening) return listening.error();
  return std::unique_ptr<Gateway>(new Gateway(std::move(server)));
}

void Gateway::serve() {
  server_->run();
}

Result<std::unique_ptr<Gateway>> Gateway::start(GatewayOptions options, ApiHandler& handler) {
  auto gateway = listen(std::move(options), handler);
  if (gateway) (*gateway)->serve();
  return gateway;
}

Gateway::Gateway(std::shared_ptr<GatewayServer> server) : server_(std::move(server)) {}

Gateway::~Gateway() {
  stop();
}

void Gateway::stop() {
  server_->stop();
}

void Gateway::use_tls_files(const std::string& certificate, const std::string& key) {
  if (auto* terminator = server_->tls_terminator()) terminator->use_files(certificate, key);
}

std::optional<SiteProblem> Gateway::tls_problem() {
  auto* terminator = server_->tls_terminator();
  return terminator != nullptr ? terminator->problem() : std::nullopt;
}

Status Gateway::restore_sign_out(const SignOut& sign_out) {
  return server_->sign_outs().restore(sign_out);
}

void Gateway::publish(const FederationEvent& event) {
  server_->publish(event);
}

void Gateway::serve_request(Caller caller, std::string request, std::function<void(std::string)> respond) {
  server_->serve_request(std::move(caller), std::move(request), std::move(respond));
}

std::uint16_t Gateway::tcp_port() const {
  return server_->tcp_port();
}

}  // namespace hansa
