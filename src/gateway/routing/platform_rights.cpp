#include "src/gateway/routing/platform_rights.hpp"

#include "hansa/types/platform_user.hpp"
#include "messages/platform.hpp"
#include "src/gateway/http/problem.hpp"
#include "src/platform/orgs/directory.hpp"

namespace hansa::gateway {

std::optional<HttpResponse> complete_person(const PlatformAccess& access, Caller& caller) {
  if (access.directory == nullptr) return problem(403, "refused", ReasonCode::platform_off);
  const auto known = access.directory->complete(caller);
  if (known) return std::nullopt;
  const bool is_removed = known.error().kind == ErrorKind::refused;
  return is_removed ? problem(401, "refused", reason_of(known.error())) : problem(known.error());
}

std::optional<HttpResponse> check_organisation(const PlatformAccess& access, const Caller& caller,
                                               const RouteMatch& match) {
  const auto path = match.route->path;
  if (!path.starts_with("/v1/organisations") && !path.starts_with("/v1/invitations")) return std::nullopt;
  if (access.directory == nullptr) return problem(not_found(ReasonCode::platform_off));
  if (!path.starts_with("/v1/organisations/{}")) return std::nullopt;
  const auto& id = match.arguments.front();
  if (organisation_id_of(caller.user) == id) return std::nullopt;
  const auto found = access.directory->organisation(caller.is_operator ? id : "");
  return found ? std::nullopt : std::optional(problem(found.error()));
}

// act_on_jobs decides by itself which acts are allowed. Tokens and passwords can always be revoked, in case of theft.
bool is_open_while_suspended(const Route& route) {
  return (route.method == "GET" && route.run != open_stream) || route.path == "/v1/tokens/{}" ||
         route.path == "/v1/me/password" || route.run == cancel_job || route.run == cancel_jobs ||
         route.run == hold_job || route.run == act_on_jobs || route.path == "/v1/machines/{}/stop" ||
         route.path == "/v1/services/{}/stop" || route.path == "/v1/service-keys/{}";
}

}  // namespace hansa::gateway
