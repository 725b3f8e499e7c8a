#include "src/gateway/apps/app_session.hpp"

#include "messages/limits.hpp"
#include "messages/sessions.hpp"
#include "messages/streams.hpp"
#include "src/gateway/apps/waiting_page.hpp"
#include "src/gateway/routing/routes_common.hpp"

namespace hansa::gateway {
namespace {

class AppSession final : public ProxySession {
 public:
  using ProxySession::ProxySession;

  void start() override {
    if (request.is_foreign()) return refuse(403, ReasonCode::app_foreign_request);
    if (request.target.starts_with(app_ticket_path)) return enter();
    grant_ = server().apps().open_cookie(request.cookie()).value_or(AppGrant{});
    const auto caller = check_grant();
    if (!caller) return refuse(403, reason_of(caller.error()));
    caller_ = *caller;
    if (!slot->charge_to(holder_of(*caller)))
      return refuse(503, {ReasonCode::too_many_at_once, {{"what", "connections"}}});
    server().options().streams->connect(*caller, *parse_job_name(grant_.job), grant_.port,
                                        on_loop(&AppSession::connected));
  }

 private:
  static constexpr const char* plain_text = "text/plain; charset=utf-8";

  std::optional<AppResponse> response_for_client(std::string_view head) override { return response_for_browser(head); }
  void refuse_response() override { refuse(502, ReasonCode::app_not_http); }
  bool is_still_allowed() override { return check_grant().ok(); }

  void refuse(unsigned status, const Reason& why) {
    answer({.status = status,
            .content_type = plain_text,
            .body = hansa::to_text(why) + "\n\n" + hansa::to_text(why, Language::zh) + "\n"});
  }

  void enter() {
    const auto ticket = request.target.substr(app_ticket_path.size());
    const auto cookie = server().apps().use_ticket(label_, ticket, Time::clock::now());
    if (!cookie) return refuse(403, ReasonCode::app_needs_ticket);
    answer({.status = 303,
            .content_type = plain_text,
            .headers = "Location: /\r\nSet-Cookie: " + std::string(app_cookie_name) + "=" + *cookie +
                       "; Path=/; Secure; HttpOnly; SameSite=Lax\r\n"});
  }

  // Checks that the token in the cookie may still open this port of this run.
  Result<Caller> check_grant() {
    const auto name = parse_job_name(grant_.job);
    const auto run = name ? server().options().page.run_of(*name) : std::nullopt;
    if (!run || server().apps().label_of(*run, grant_.port) != label_) return refusal(ReasonCode::app_needs_ticket);
    const auto match = find_route("POST", "/v1/jobs/" + grant_.job + "/ports/port/ticket");
    auto caller = server().authenticate(grant_.authorization, *match.route);
    if (!caller || server().authorize(*caller, match)) return refusal(ReasonCode::stream_access_ended);
    return caller;
  }

  void connected(Result<PortStream>& stream) {
    if (stream) return pass_on(std::move(*stream), request.head_for_job());
    const auto why = reason_of(stream.error());
    const bool is_starting =
        why.code == ReasonCode::stream_port_closed || why.code == ReasonCode::stream_wrapper_unable;
    is_starting ? ask_for_machines() : refuse(503, why);
  }

  void ask_for_machines() {
    server().routes().run(
        find_route("GET", "/v1/machines"), {.caller = caller_}, {},
        [told = on_loop(&AppSession::show_waiting_page)](HttpResponse machines) { told(std::move(machines.body)); });
  }

  void show_waiting_page(Result<std::string>& machines) {
    const auto now = std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds(1);
    answer(waiting_page(grant_.job, *machines, WallTime{now}));
  }

  const std::string label_ = server().apps().label_in(request.field("host"));
  AppGrant grant_;
  Caller caller_;
};

}  // namespace

std::shared_ptr<Session> make_app_session(GatewayServer& server, AppConnection connection) {
  return std::make_shared<AppSession>(server, std::move(connection));
}

}  // namespace hansa::gateway
