#include "src/gateway/routing/rights.hpp"

#include "messages/access.hpp"
#include "messages/gateway.hpp"
#include "messages/platform.hpp"
#include "src/gateway/http/problem.hpp"
#include "src/gateway/routing/platform_rights.hpp"

namespace hansa::gateway {
namespace {

who::Kinds kind_of_caller(const Caller& caller) {
  if (caller.job.number != 0) return caller.family_only ? who::job_elsewhere : who::job_at_home;
  if (caller.org_role == OrgRole::newcomer) return who::newcomer;
  if (caller.org_role != OrgRole::none) return caller.org_role == OrgRole::member ? who::member : who::administrator;
  if (caller.reads_only) return who::reader;
  if (caller.is_operator) return who::operator_;
  if (caller.token.empty()) return who::user;
  return caller.account.empty() ? who::token_without_account : who::token_with_account;
}

Reason lacking_role(const Route& route, const Caller& caller) {
  if (caller.org_role == OrgRole::none) return ReasonCode::platform_people_only;
  if ((route.allowed & (who::member | who::administrator)) == 0)
    return {ReasonCode::not_for_organisations, {{"what", route.path}}};
  return caller.org_role == OrgRole::newcomer ? ReasonCode::organisation_needed : ReasonCode::administrators_only;
}

// Limits a read-only token, which has its owner's role, to reading and to the routes that are open to the role
// "reader". Also limits the members of a suspended organisation, who may in addition stop and revoke things.
std::optional<HttpResponse> check_limited(const Route& route, const Caller& caller) {
  if ((route.allowed & who::reader) != 0) return std::nullopt;
  if (caller.reads_only && (route.method != "GET" || (route.allowed & who::user) != 0))
    return problem(403, "refused", ReasonCode::token_reads_only);
  if (caller.is_suspended && !is_open_while_suspended(route))
    return problem(403, "refused", ReasonCode::organisation_suspended);
  return std::nullopt;
}

HttpResponse refusal_of(const Route& route, const Caller& caller) {
  const bool for_operators = !route.act.empty();
  if (caller.reads_only && (route.method != "GET" || !for_operators))
    return problem(403, "refused", ReasonCode::token_reads_only);
  if (!for_operators && caller.job.number == 0) return problem(403, "refused", lacking_role(route, caller));
  if (!for_operators) return problem(refusal({ReasonCode::route_not_for_jobs, {{"path", route.path}}}));
  Reason why{ReasonCode::operators_only, {{"act", route.act}}};
  why.add(ReasonCode::operators_are);
  return problem(route.audits_refusal ? 409 : 403, "refused", why);
}

}  // namespace

bool is_public(const Route& route) {
  return (route.allowed & who::anonymous) != 0;
}

std::optional<HttpResponse> check_rights(const RouteContext& context, const Caller& caller, const RouteMatch& match) {
  const auto& route = *match.route;
  if ((route.allowed & kind_of_caller(caller)) != 0) {
    if (auto refused = check_limited(route, caller)) return refused;
    return check_organisation(context.platform, caller, match);
  }
  if (route.audits_refusal && parse_site_name(match.arguments.front())) {
    context.audit({.act = std::string(route.path.substr(route.path.rfind('/') + 1)),
                   .actor = caller.user,
                   .subject = match.arguments.front(),
                   .allowed = false,
                   .text = "only an operator may " + std::string(route.act)});
  }
  return refusal_of(route, caller);
}

}  // namespace hansa::gateway
