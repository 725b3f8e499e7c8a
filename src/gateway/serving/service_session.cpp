#include "src/gateway/serving/service_session.hpp"

#include <nlohmann/json.hpp>

#include "messages/limits.hpp"
#include "messages/services.hpp"
#include "src/api/json/json_common.hpp"
#include "src/gateway/serving/service_heads.hpp"
#include "src/platform/services/service_access.hpp"

namespace hansa::gateway {
namespace {

class ServiceSession final : public ProxySession {
 public:
  using ProxySession::ProxySession;
  // If the client has left, the request counts as an error only if it had waited for long without any answer.
  ~ServiceSession() override { count(served_.status == 0 && Time::clock::now() > begun_ + std::chrono::seconds(5)); }

  void start() override {
    if (const auto origin = request.field("origin");
        !origin.empty() && services().allows_origin(request.target, origin))
      way_.allowed_origin = origin;
    if (is_preflight(request) && way_.key.empty()) return answer_preflight();
    if (is_websocket_of_page(request) && way_.allowed_origin.empty())
      return refuse(401, ReasonCode::origin_not_allowed);
    const auto opened = check_key();
    if (!opened) return refuse(opened.error());
    way_.prefix = opened->service.path();
    if (!slot->charge_to({.party = opened->service.party}))
      return refuse(overloaded({ReasonCode::too_many_at_once, {{"what", "connections"}}}));
    services().connect(opened->service, {opened->key, route_of(request, way_.prefix)},
                       on_loop(&ServiceSession::connected));
  }

 private:
  ServiceAccess& services() const { return *server().options().platform.services; }

  void answer_preflight() {
    if (way_.allowed_origin.empty()) return refuse(401, ReasonCode::origin_not_allowed);
    answer({.status = 204, .headers = preflight_headers(request)});
  }

  Result<OpenedService> check_key() const {
    if (way_.key.empty()) return refusal(ReasonCode::service_key_needed);
    auto opened = services().open_with(way_.key);
    if (opened && !opened->service.holds(request.target)) return refusal(ReasonCode::service_key_invalid);
    return opened;
  }
  bool is_still_allowed() override { return check_key().ok(); }

  void connected(Result<ReplicaStream>& stream) {
    if (!stream) return refuse(stream.error());
    place_ = std::move(stream->place);
    count_ = std::move(stream->count);
    way_.has_local_host = stream->has_local_host;
    pass_on(std::move(stream->port), head_for_service(request, way_));
  }

  std::optional<AppResponse> response_for_client(std::string_view head) override {
    auto response = response_of_service(head, request, way_);
    served_.delay = std::chrono::duration_cast<Duration>(Time::clock::now() - begun_);
    served_.status = response ? response->status : 502;
    return response;
  }
  void refuse_response() override {
    count(true);
    refuse(502, ReasonCode::service_answer_broken);
  }
  void on_response_end(bool is_whole) override { count(!is_whole); }

  void count(bool is_cut) {
    place_.reset();
    served_.is_cut = is_cut;
    if (count_) std::exchange(count_, {})(served_);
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
            .headers = cross_origin_headers(way_.allowed_origin) +
                       (status == 429 || status == 503 ? "Retry-After: 2\r\n" : ""),
            .body = to_text({{"error", error}})});
  }

  const Time begun_ = Time::clock::now();
  ServiceWay way_{.key = service_key_in(request)};
  Share place_;
  std::function<void(const ServedRequest&)> count_;
  ServedRequest served_;
};

}  // namespace

std::shared_ptr<Session> make_service_session(GatewayServer& server, AppConnection connection) {
  return std::make_shared<ServiceSession>(server, std::move(connection));
}

}  // namespace hansa::gateway
