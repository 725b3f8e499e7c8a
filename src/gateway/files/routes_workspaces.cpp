// The routes of workspaces. They block, so route_runner.cpp gives them the workers of volumes.
//
// An administrator can list and remove the workspaces of members and former members, since they use the
// organisation's quota. An administrator can't read them.
#include <nlohmann/json.hpp>

#include "hansa/types/platform_user.hpp"
#include "hansa/volume_handler.hpp"
#include "messages/platform.hpp"
#include "messages/sessions.hpp"
#include "src/api/json/json_common.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/gateway/routing/routes_common.hpp"
#include "src/platform/orgs/directory.hpp"

namespace hansa::gateway {
namespace {

// The names of the organisation's members and former members, by user.
Result<std::map<std::string, std::string>> names_in_organisation(const RouteContext& context, const Caller& caller) {
  if (caller.org_role != OrgRole::administrator) return refusal(ReasonCode::administrators_only);
  const auto organisation = organisation_id_of(caller.user);
  auto names = context.platform.directory->former_members(organisation);
  const auto members = context.platform.directory->members(organisation);
  if (!names || !members) return names ? members.error() : names.error();
  for (const auto& member : *members) (*names)[platform_user(organisation, member.id)] = member.name;
  return names;
}

// `given` is a user name, a person's id, or a person's name.
Result<std::string> workspace_owner(const RouteContext& context, const Caller& caller, const std::string& given) {
  if (given.empty() || !is_platform_user(caller.user)) return given;
  const auto names = names_in_organisation(context, caller);
  if (!names) return names.error();
  std::set<std::string> found;
  for (const auto& workspace : context.volumes->list_workspaces(caller, true)) {
    const auto& user = workspace.owner;
    if (given == user || given == person_id_of(user)) return user;
    if (names->contains(user) && names->at(user) == given) found.insert(user);
  }
  if (found.size() == 1) return *found.begin();
  const Reason why{found.empty() ? ReasonCode::workspace_owner_unknown : ReasonCode::workspace_owner_ambiguous,
                   {{"user", given}}};
  return found.empty() ? not_found(why) : refusal(why);
}

nlohmann::ordered_json workspace_json(const Workspace& workspace, const DatasetVersion& version) {
  return {{"name", workspace.name},           {"version", version.number}, {"owner", workspace.owner},
          {"hash", to_hex(version.hash)},     {"bytes", version.bytes},    {"files", version.files},
          {"added", time_json(version.added)}};
}

}  // namespace

void list_workspaces(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  const auto& caller = request.caller;
  const bool of_organisation = is_set(request, "all") && is_platform_user(caller.user);
  const auto names = of_organisation ? names_in_organisation(context, caller) : std::map<std::string, std::string>();
  if (!names) return respond(problem(403, "refused", reason_of(names.error())));
  auto rows = nlohmann::ordered_json::array();
  for (const auto& workspace : context.volumes->list_workspaces(caller, of_organisation)) {
    for (const auto& version : workspace.versions) {
      rows.push_back(workspace_json(workspace, version));
      if (names->contains(workspace.owner)) rows.back()["owner_name"] = names->at(workspace.owner);
    }
    if (workspace.is_restored) rows.back()["restored"] = true;
    if (!workspace.job.empty()) rows.back()["job"] = workspace.job;
    if (!workspace.problem.empty()) rows.back()["problem"] = hansa::to_text(workspace.problem);
  }
  respond({.body = to_text({{"workspaces", std::move(rows)}})});
}

void remove_workspace(const RouteContext& context, HttpRequest request, const PathArguments& arguments,
                      Respond respond) {
  const auto owner = workspace_owner(context, request.caller, std::string(request.parameter("user").value_or("")));
  const auto removed =
      owner ? context.volumes->remove_workspace(request.caller, arguments.front(), *owner) : owner.error();
  if (!removed) return respond(problem(removed.error()));
  if (!owner->empty()) {
    context.audit({.act = "remove_workspace",
                   .actor = request.caller.user,
                   .subject = arguments.front(),
                   .allowed = true,
                   .text = "of " + *owner});
  }
  respond({.status = 204});
}

}  // namespace hansa::gateway
