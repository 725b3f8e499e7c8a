// GET /v1/me, and the routes that sign in and out of the web page.
#include <nlohmann/json.hpp>

#include "hansa/types/job_rights.hpp"
#include "messages/access.hpp"
#include "src/api/json/json_common.hpp"
#include "src/gateway/people/routes_organisations.hpp"
#include "src/gateway/people/routes_sign_in.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/gateway/routing/routes_common.hpp"
#include "src/platform/sign_in/credentials.hpp"

namespace hansa::gateway {
namespace {

// A session may not begin another session, or it could renew itself for ever.
HttpResponse no_renewal() {
  return problem(403, "refused", ReasonCode::session_from_session);
}

}  // namespace

void get_me(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  const auto& caller = request.caller;
  const auto role = caller.is_operator ? TokenRole::operator_ : caller.reads_only ? TokenRole::reader : TokenRole::user;
  nlohmann::ordered_json me{{"user", caller.user},
                            {"role", to_word(role)},
                            {"site", context.site.value},
                            {"title", context.page.title},
                            {"sees", sees_every_job(caller) ? "all" : "own"}};
  respond({.body = to_text(with_membership(std::move(me), context, caller))});
}

void make_code(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  if (!request.session.empty()) return respond(no_renewal());
  const auto code = context.sign_ins->make_code(request.caller);
  if (!code) return respond(problem(code.error()));
  respond({.status = 201, .body = to_text({{"code", code->text}, {"expires", time_json(code->expires)}})});
}

void begin_session(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  if (is_platform_user(request.caller.user)) return respond(begin_further_sign_in(context, request));
  if (!request.session.empty()) return respond(no_renewal());
  const auto& caller = request.caller;
  const auto session = context.sign_ins->begin(caller);
  context.audit({.act = "sign-in",
                 .actor = caller.user,
                 .subject = caller.token.empty() ? "the socket" : "token " + caller.token,
                 .repeats = true});
  respond({.status = 201, .body = to_text({{"token", session.text}, {"expires", time_json(session.expires)}})});
}

void end_session(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  const auto& caller = request.caller;
  const auto ended = is_platform_user(caller.user) ? context.platform.credentials->sign_out(caller.token)
                     : request.session.empty()     ? success()
                                                   : context.sign_ins->end(request.session, caller);
  respond(ended ? HttpResponse{.status = 204} : problem(ended.error()));
}

// Nothing is left to do: session.cpp has already marked the connection as relayed, so that it needs a token from now.
void begin_relay(const RouteContext&, HttpRequest, const PathArguments&, Respond respond) {
  respond({.status = 204});
}

}  // namespace hansa::gateway
