#include "src/gateway/routing/rights.hpp"

#include <algorithm>

#include "src/gateway/http/problem.hpp"
#include "src/gateway/routing/platform_rights.hpp"

namespace hansa::gateway {
namespace {
namespace who {

using Kinds = unsigned;  // of callers, a bit each
constexpr Kinds operators = 1U << 0;
constexpr Kinds user = 1U << 1;  // at the socket
constexpr Kinds token_with_account = 1U << 2;
constexpr Kinds token_without_account = 1U << 3;
constexpr Kinds reader = 1U << 4;
constexpr Kinds job_at_home = 1U << 5;    // or at a trusted host
constexpr Kinds job_elsewhere = 1U << 6;  // or submitted from there
constexpr Kinds without_token = 1U << 7;  // over TCP
constexpr Kinds newcomer = 1U << 8;       // signed in to the platform, without an approved organisation
constexpr Kinds org_member = 1U << 9;
constexpr Kinds org_admin = 1U << 10;

constexpr Kinds members = org_member | org_admin;
constexpr Kinds submitters = operators | user | token_with_account | token_without_account | members;
constexpr Kinds people = submitters | reader;
constexpr Kinds site_people = people & ~members;
constexpr Kinds jobs = job_at_home | job_elsewhere;
constexpr Kinds anybody = people | newcomer | jobs | without_token;

// An audited refusal has the status 409, as released.
enum class Refusal : std::uint8_t { plain, audited };

struct Right {
  std::string_view method;
  std::string_view path;
  Kinds allowed;
  std::string_view act = {};  // completes "only an operator may …"
  Refusal refusal = Refusal::plain;
};

constexpr Right table[] = {
    {"GET", "/", anybody},
    {"GET", "/app.js", anybody},
    {"GET", "/app.css", anybody},
    {"GET", "/icon.svg", anybody},
    {"GET", "/v1/reasons", anybody},
    {"GET", "/v1/front", anybody},
    {"GET", "/v1/version", anybody},
    {"GET", "/v1/openapi.json", anybody},
    {"GET", "/healthz", anybody},
    {"GET", "/readyz", anybody},

    {"GET", "/metrics", site_people | job_at_home | without_token},

    {"GET", "/v1/me", people | newcomer | jobs},
    {"GET", "/v1/sites", people | jobs},
    {"GET", "/v1/capacity", people | jobs},
    {"GET", "/v1/jobs", people | jobs},
    {"GET", "/v1/jobs/{}", people | jobs},
    {"GET", "/v1/jobs/{}/why", people | jobs},
    {"GET", "/v1/jobs/{}/steps", people | jobs},
    {"GET", "/v1/jobs/{}/logs", people | jobs},
    {"GET", "/v1/jobs/{}/outputs", people | jobs},
    {"GET", "/v1/jobs/{}/chunks/{}", people | jobs},
    {"GET", "/v1/jobs/{}/files", people | jobs},
    {"GET", "/v1/jobs/{}/files/content", people | jobs},

    {"POST", "/v1/jobs", submitters | jobs},
    {"POST", "/v1/jobs/actions", submitters | jobs},
    {"POST", "/v1/jobs/{}/cancel", submitters | jobs},
    {"POST", "/v1/jobs/{}/hold", submitters | jobs},
    {"POST", "/v1/jobs/{}/release", submitters | jobs},
    {"POST", "/v1/jobs/{}/rerun", submitters | jobs},
    {"POST", "/v1/jobs/{}/requeue", submitters | jobs},
    {"POST", "/v1/jobs/{}/update", submitters | jobs},
    {"POST", "/v1/jobs/{}/signal", submitters | jobs},
    {"POST", "/v1/chunks/missing", submitters | jobs},
    {"PUT", "/v1/chunks/{}", submitters | jobs},
    {"POST", "/v1/files", submitters | jobs},
    {"POST", "/v1/scripts", submitters | jobs},
    {"GET", "/v1/volumes", submitters | jobs},
    {"POST", "/v1/volumes/chunks/missing", submitters | jobs},
    {"GET", "/v1/volumes/{}", submitters | jobs},
    {"PUT", "/v1/volumes/{}", submitters | jobs},

    {"PUT", "/v1/volumes/chunks/{}", submitters | job_at_home},
    {"GET", "/v1/datasets", submitters | job_at_home},
    {"POST", "/v1/datasets", submitters | job_at_home},
    {"DELETE", "/v1/datasets/{}", submitters | job_at_home},
    {"PUT", "/v1/datasets/{}/files", submitters | job_at_home},
    {"POST", "/v1/datasets/{}/copy", submitters | job_at_home},
    {"GET", "/v1/uploads", submitters | job_at_home},
    {"PUT", "/v1/uploads/{}/pieces", submitters | job_at_home},
    {"POST", "/v1/uploads/{}/finish", submitters | job_at_home},
    {"DELETE", "/v1/uploads/{}", submitters | job_at_home},
    {"GET", "/v1/templates", submitters | job_at_home},
    {"POST", "/v1/templates/{}/jobs", submitters | job_at_home},

    {"GET", "/v1/status", site_people | job_at_home},
    {"GET", "/v1/history", site_people | job_at_home},
    {"GET", "/v1/shares", site_people | job_at_home},
    {"GET", "/v1/budgets", people | job_at_home},
    {"GET", "/v1/budgets/{}", people | job_at_home},
    {"GET", "/v1/charges", people | job_at_home},
    {"GET", "/v1/usage", people | job_at_home},
    {"GET", "/v1/federation", site_people | job_at_home},
    {"GET", "/v1/sites/{}/check", site_people | job_at_home},

    {"GET", "/v1/organisations", operators | members | newcomer},
    {"POST", "/v1/organisations", members | newcomer},
    {"GET", "/v1/organisations/{}", operators | members},
    {"POST", "/v1/organisations/{}/approve", operators, "approve an organisation"},
    {"POST", "/v1/organisations/{}/reject", operators, "reject an organisation"},
    {"POST", "/v1/organisations/{}/suspend", operators, "suspend an organisation"},
    {"GET", "/v1/organisations/{}/members", operators | members},
    {"DELETE", "/v1/organisations/{}/members/{}", operators | members},
    {"POST", "/v1/organisations/{}/members/{}/role", operators | org_admin},
    {"POST", "/v1/organisations/{}/members/{}/link", operators | org_admin},
    {"GET", "/v1/organisations/{}/invitations", operators | org_admin},
    {"POST", "/v1/organisations/{}/invitations", operators | org_admin},
    {"DELETE", "/v1/organisations/{}/invitations/{}", operators | org_admin},
    {"GET", "/v1/invitations", operators, "list links for newcomers"},
    {"POST", "/v1/invitations", operators, "invite a newcomer"},
    {"DELETE", "/v1/invitations/{}", operators, "withdraw a link for a newcomer"},

    {"GET", "/v1/jobs/{}/source", submitters},  // an environment may hold secrets that give more than reading

    {"GET", "/v1/jobs/{}/download", people},
    {"GET", "/v1/events", people},
    {"POST", "/v1/sessions", people | newcomer},
    {"DELETE", "/v1/sessions/current", people | newcomer},
    {"POST", "/v1/sessions/codes", people | newcomer},
    {"POST", "/v1/sessions/relay", people},

    {"GET", "/v1/sign-in", anybody & ~jobs},
    {"POST", "/v1/sign-in/link", anybody & ~jobs},
    {"POST", "/v1/sign-in/link/preview", anybody & ~jobs},
    {"POST", "/v1/sign-in/code", anybody & ~jobs},
    {"POST", "/v1/sign-in/code/finish", anybody & ~jobs},
    {"POST", "/v1/sign-in/device", anybody & ~jobs},
    {"POST", "/v1/sign-in/device/finish", anybody & ~jobs},
    {"POST", "/v1/me/join", members | newcomer},

    {"GET", "/v1/audit", operators, "read the audit log"},
    {"GET", "/v1/policy", operators, "see the policy"},
    {"POST", "/v1/policy/test", operators, "test the policy"},
    {"GET", "/v1/prices", operators, "list prices"},
    {"PUT", "/v1/prices/{}", operators, "change a price"},
    {"DELETE", "/v1/prices/{}", operators, "change a price"},
    {"POST", "/v1/budgets", operators, "create a budget"},
    {"POST", "/v1/budgets/{}/update", operators, "change a budget"},
    {"POST", "/v1/budgets/{}/entries", operators, "add to a budget"},
    {"POST", "/v1/budgets/{}/write-off", operators, "write off what is set aside"},
    {"GET", "/v1/organisations/{}/balance", operators | members},
    {"POST", "/v1/organisations/{}/top-ups", operators, "enter a payment"},
    {"POST", "/v1/organisations/{}/budgets", operators | org_admin},
    {"POST", "/v1/organisations/{}/budgets/{}/update", operators | org_admin},
    {"POST", "/v1/organisations/{}/moves", operators | org_admin},
    {"GET", "/v1/organisations/{}/statement", operators | org_admin},
    {"POST", "/v1/cities", operators, "trust a city"},
    {"GET", "/v1/vouchers", operators | members},
    {"POST", "/v1/vouchers", operators | org_admin},
    {"POST", "/v1/vouchers/{}/withdraw", operators, "withdraw a voucher"},
    {"GET", "/v1/vouchers/{}/claim", operators, "export a claim"},
    {"GET", "/v1/bills", operators, "list bills"},
    {"POST", "/v1/bills", operators, "close bills"},
    {"GET", "/v1/bills/{}", operators, "read a bill"},
    {"GET", "/v1/bills/{}/charges", operators, "read a bill's charges"},
    {"POST", "/v1/bills/{}/sign", operators, "sign a bill"},
    {"POST", "/v1/bills/{}/objections", operators, "object to a charge"},
    {"POST", "/v1/bills/{}/corrections", operators, "correct a charge"},
    {"POST", "/v1/bills/{}/payments", operators, "record a payment"},
    {"GET", "/v1/tokens", operators | members | newcomer, "list tokens"},
    {"POST", "/v1/tokens", operators | members | newcomer, "make tokens"},
    {"DELETE", "/v1/tokens/{}", operators | members | newcomer, "revoke tokens"},
    {"POST", "/v1/site/drain", operators, "drain this site"},
    {"POST", "/v1/site/resume", operators, "resume this site"},
    {"POST", "/v1/site/rotate-key", operators, "rotate this site's key"},
    {"POST", "/v1/federation", operators, "create a federation"},
    {"POST", "/v1/federation/join", operators, "join a federation"},
    {"POST", "/v1/federation/leave", operators, "leave the federation"},
    {"POST", "/v1/federation/invitations", operators, "invite a site"},
    {"POST", "/v1/federation/invitations/{}/withdraw", operators, "withdraw an invitation"},
    {"POST", "/v1/sites/{}/ban", operators, "ban a site"},
    {"POST", "/v1/sites/{}/evict", operators, "evict a site"},
    {"POST", "/v1/sites/{}/forget", operators, "forget a site", Refusal::audited},
    {"POST", "/v1/sites/{}/adopt", operators, "adopt a site", Refusal::audited},
    {"POST", "/v1/sites/{}/entrust", operators, "entrust a site", Refusal::audited},
};

Kinds is(const Caller& caller) {
  if (caller.job.number != 0) return caller.family_only ? job_elsewhere : job_at_home;
  if (caller.org_role == OrgRole::newcomer) return newcomer;
  if (caller.org_role != OrgRole::none) return caller.org_role == OrgRole::member ? org_member : org_admin;
  if (caller.reads_only) return reader;
  if (caller.is_operator) return operators;
  if (caller.token.empty()) return user;
  return caller.account.empty() ? token_without_account : token_with_account;
}

}  // namespace who

const who::Right* right_to(const Route& route) {
  const auto is_meant = [&](const who::Right& each) { return each.path == route.path && each.method == route.method; };
  const auto* right = std::find_if(std::begin(who::table), std::end(who::table), is_meant);
  return right == std::end(who::table) ? nullptr : right;
}

Reason lacking_role(const who::Right& right, const Caller& caller) {
  if (caller.org_role == OrgRole::none) return ReasonCode::platform_people_only;
  if ((right.allowed & who::members) == 0) return {ReasonCode::not_for_organisations, {{"what", right.path}}};
  return caller.org_role == OrgRole::newcomer ? ReasonCode::organisation_needed : ReasonCode::administrators_only;
}

// A person's token for reading has the person's role. It changes only what a reader may change, as does a member of a
// suspended organisation, who may also stop things.
std::optional<HttpResponse> check_limited(const who::Right& right, const Caller& caller, const Route& route) {
  if ((right.allowed & who::reader) != 0) return std::nullopt;
  if (caller.reads_only && (right.method != "GET" || (right.allowed & who::user) != 0))
    return problem(403, "refused", ReasonCode::token_reads_only);
  if (caller.is_suspended && !is_open_while_suspended(route))
    return problem(403, "refused", ReasonCode::organisation_suspended);
  return std::nullopt;
}

HttpResponse refusal_of(const who::Right& right, const Caller& caller) {
  const bool for_operators = !right.act.empty();
  if (caller.reads_only && (right.method != "GET" || !for_operators))
    return problem(403, "refused", ReasonCode::token_reads_only);
  if (!for_operators && caller.job.number == 0) return problem(403, "refused", lacking_role(right, caller));
  if (!for_operators) return problem(refusal("this job's socket does not serve " + std::string(right.path)));
  Reason why{ReasonCode::operators_only, {{"act", right.act}}};
  why.add(ReasonCode::operators_are);
  return problem(right.refusal == who::Refusal::audited ? 409 : 403, "refused", why);
}

}  // namespace

bool is_public(const Route& route) {
  const auto* right = right_to(route);
  return right != nullptr && (right->allowed & who::without_token) != 0;
}

std::optional<HttpResponse> check_rights(const RouteContext& context, const Caller& caller, const RouteMatch& match) {
  const auto* right = right_to(*match.route);
  if (right == nullptr) return problem(403, "refused", said("no caller has the right to this request"));
  if ((right->allowed & who::is(caller)) != 0) {
    if (auto refused = check_limited(*right, caller, *match.route)) return refused;
    return check_organisation(context.platform, caller, match);
  }
  if (right->refusal == who::Refusal::audited && parse_site_name(match.arguments.front())) {
    context.audit({.act = std::string(right->path.substr(right->path.rfind('/') + 1)),
                   .actor = caller.user,
                   .subject = match.arguments.front(),
                   .allowed = false,
                   .text = "only an operator may " + std::string(right->act)});
  }
  return refusal_of(*right, caller);
}

}  // namespace hansa::gateway
