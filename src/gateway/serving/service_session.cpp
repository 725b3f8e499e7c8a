#include "src/gateway/serving/service_session.hpp"

#include <nlohmann/json.hpp>

#include "messages/limits.hpp"
#include "messages/services.hpp"
#include "src/api/json/json_common.hpp"
#include "src/platform/services/service_access.hpp"

namespace hansa::gateway {
namespace {

bool lies_below(std::string_view target, const std::string& path) {
  const auto rest = target.substr(std::min(target.size(), path.size()));
  return target.starts_with(path) && (rest.empty() || rest.front() == '/' || rest.front() == '?');
}

class ServiceSession final : public ProxySession {
 public:
  using ProxySession::ProxySession;
  // If the client left before the response ended, count the request, but not as an error of the service.
  ~ServiceSession() override { count(false); }

  void start() override {
    const auto service = check_key();
    if (!service) return refuse(service.error());
    path_ = service->path();
    if (!slot->charge_to({.party = service->party}))
      return refuse(overloaded({ReasonCode::too_many_at_once, {{"what", "connections"}}}));
    services().connect(*service, on_loop(&ServiceSession::connected));
  }

 private:
  ServiceAccess& services() const { return *server().options().platform.services; }

  // OpenAI's clients send the key in Authorization, and Anthropic's clients in X-Api-Key.
  Result<ServiceName> check_key() const {
    auto key = bearer_token(request.field("authorization"));
    if (key.empty()) key = request.field("x-api-key");
    if (key.empty()) return refusal(ReasonCode::service_key_needed);
    auto service = services().open_with(key);
    if (service && !lies_below(request.target, service->path())) return refusal(ReasonCode::service_key_invalid);
    return service;
  }
  bool is_still_allowed() override { return check_key().ok(); }

  void connected(Result<ReplicaStream>& stream) {
    if (!stream) return refuse(stream.error());
    place_ = std::move(stream->place);
    count_ = std::move(stream->count);
    pass_on(std::move(stream->port), request.head_for_service(path_));
  }

  std::optional<AppResponse> response_for_client(std::string_view head) override {
    auto response = response_of_service(head, request.field("host"), path_);
    delay_ = std::chrono::duration_cast<Duration>(Time::clock::now() - begun_);
    has_failed_ = !response || response->status >= 500;
    return response;
  }
  void refuse_response() override {
    count(true);
    refuse(502, ReasonCode::service_answer_broken);
  }
  void on_response_end(bool is_whole) override { count(!is_whole); }

  void count(bool is_cut) {
    place_.reset();
    if (count_) std::exchange(count_, {})({has_failed_ || is_cut, delay_});
  }

  void refuse(const Error& error) {
    if (error.kind == ErrorKind::refused) return refuse(401, reason_of(error));
    refuse(error.kind == ErrorKind::overloaded ? 429 : 503, reason_of(error));
  }
  // The error has the JSON form that OpenAI's clients understand.
  void refuse(unsigned status, const Reason& why) {
    const auto* type = status == 401 ? "authentication_error" : status == 429 ? "rate_limit_error" : "server_error";
    const nlohmann::ordered_json error{{"message", hansa::to_text(why)}, {"type", type}, {"code", to_word(why.code)}};
    answer({.status = status,
            .headers = status == 429 || status == 503 ? "Retry-After: 2\r\n" : "",
            .body = to_text({{"error", error}})});
  }

  const Time begun_ = Time::clock::now();
  std::string path_;
  Share place_;
  std::function<void(const ServedRequest&)> count_;
  std::optional<Duration> delay_;
  bool has_failed_ = false;
};

}  // namespace

std::shared_ptr<Session> make_service_session(GatewayServer& server, AppConnection connection) {
  return std::make_shared<ServiceSession>(server, std::move(connection));
}

}  // namespace hansa::gateway
