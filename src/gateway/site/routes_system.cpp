// The system that this site publishes for its jobs at other sites.
#include "messages/gateway.hpp"
#include "src/api/json/json_common.hpp"
#include "src/api/json/json_fields.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/gateway/routing/routes_common.hpp"
#include "src/site/systems/published_systems.hpp"

namespace hansa::gateway {

static HttpResponse no_systems_here() {
  return problem(not_found(ReasonCode::volumes_unavailable));
}

static void audit_system(const RouteContext& context, const Caller& caller, const std::string& pool, std::string text) {
  context.audit({.act = "system",
                 .actor = "operator " + caller.user,
                 .subject = pool.empty() ? context.site.value : "pool " + pool,
                 .text = std::move(text)});
}

void list_systems(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  if (context.systems == nullptr) return respond(no_systems_here());
  nlohmann::ordered_json answer{{"systems", nlohmann::ordered_json::array()}};
  for (const auto& each : context.systems->all()) answer["systems"].push_back(system_json(*each.second));
  if (request.caller.is_operator) {
    const auto rule = context.systems->rule();
    answer["sites"] = rule.sites;
    answer["regions"] = rule.regions;
    answer["kept_paths"] = rule.kept;
    answer["kept_modules"] = context.systems->kept_modules();
  }
  respond({.body = to_text(answer)});
}

void publish_system(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  if (context.systems == nullptr) return respond(no_systems_here());
  const auto body = json::parse(request.body, nullptr, false);
  Publication publication;
  auto complaint = body.is_discarded() ? Complaint(ReasonCode::not_json) : read_publication(body, publication);
  if (!complaint.empty()) return respond(problem(wrong_body(std::move(complaint))));
  const auto published = context.systems->publish(std::move(publication));
  if (!published) return respond(problem(published.error()));
  const auto& system = **published;
  audit_system(context, request.caller, system.pool, "published version " + std::to_string(system.version));
  respond({.body = to_text(system_json(system))});
}

void withdraw_system(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  if (context.systems == nullptr) return respond(no_systems_here());
  const std::string pool(request.parameter("pool").value_or(""));
  if (const auto withdrawn = context.systems->withdraw(pool); !withdrawn) return respond(problem(withdrawn.error()));
  audit_system(context, request.caller, pool, "withdrawn");
  respond({.status = 204});
}

}  // namespace hansa::gateway
