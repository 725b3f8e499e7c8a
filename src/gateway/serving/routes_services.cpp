// The routes of services and of their keys. A service is created and updated by POST /v1/jobs.
#include "messages/services.hpp"
#include "src/api/json/json_common.hpp"
#include "src/api/json/json_service.hpp"
#include "src/gateway/http/request_form.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/gateway/routing/routes_common.hpp"
#include "src/platform/services/service_access.hpp"

namespace hansa::gateway {
namespace {

const FormField<JobChange> resize_fields[] = {
    {"replicas", [](const json& v, JobChange& change) { return read_replicas(v, change.replicas.emplace()); }},
};

const FormField<NewServiceKey> service_key_fields[] = {
    {"service", [](const json& v, NewServiceKey& key) { return read_word(v, key.service, 64); }},
    {"name", [](const json& v, NewServiceKey& key) { return read_word(v, key.name, 180); }},
    {"expires_s", [](const json& v, NewServiceKey& key) { return read_seconds(v, key.valid_for); }},
};

HttpResponse no_services_here() {
  return problem(not_found(ReasonCode::services_unavailable));
}

HttpResponse service_acknowledged() {
  return {.body = R"({"acknowledged":true})"};
}

// During an update a service is several job arrays, one of which may have just ended. So success on any array counts.
void act_on_service(const RouteContext& context, const Caller& caller, const std::string& name, ActOnJob call,
                    Respond respond) {
  if (context.platform.services == nullptr) return respond(no_services_here());
  const auto arrays = context.platform.services->arrays_of(caller, name);
  if (!arrays) return respond(problem(arrays.error()));
  const auto note = gather<ApiReply>(arrays->size(), [respond = std::move(respond)](const auto& replies) {
    const bool is_done = std::ranges::any_of(replies, [](const auto& each) { return each.second.ok(); });
    respond(is_done ? service_acknowledged() : problem(replies.rbegin()->second.error()));
  });
  for (std::size_t i = 0; i < arrays->size(); ++i) {
    call.job = (*arrays)[i];
    context.handler.call(caller, call, [note, i](ApiReply reply) { note(i, std::move(reply)); });
  }
}

void note_key(const RouteContext& context, const Caller& caller, const char* act, const std::string& id,
              const std::string& text) {
  const auto actor = (caller.is_operator ? "operator " : "") + caller.user;
  context.audit({.act = act, .actor = actor, .subject = "service key " + id, .text = text});
}

}  // namespace

void list_services(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  if (context.platform.services == nullptr) return respond({.body = R"({"services":[]})"});
  context.platform.services->list(request.caller, [respond = std::move(respond)](Result<std::string> list) {
    respond(list ? HttpResponse{.body = std::move(*list)} : problem(list.error()));
  });
}

void resize_service(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  const auto change = form_in(request, resize_fields, {}, {"replicas"});
  if (!change) return respond(problem(change.error()));
  act_on_service(context, request.caller, arguments.front(), {.act = JobAct::update, .change = *change},
                 std::move(respond));
}

void stop_service(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  act_on_service(context, request.caller, arguments.front(), {.act = JobAct::cancel}, std::move(respond));
}

void list_service_keys(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  if (context.platform.services == nullptr) return respond({.body = R"({"keys":[]})"});
  respond({.body = to_text({{"keys", context.platform.services->list_keys(request.caller)}})});
}

void create_service_key(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  if (context.platform.services == nullptr) return respond(no_services_here());
  const auto wanted = form_in(request, service_key_fields, {}, {"service"});
  const auto key = wanted ? context.platform.services->create_key(request.caller, *wanted) : wanted.error();
  if (!key) return respond(problem(key.error()));
  note_key(context, request.caller, "token-create", key->value("id", ""), "for " + wanted->service);
  respond({.status = 201, .body = to_text(*key)});
}

void revoke_service_key(const RouteContext& context, HttpRequest request, const PathArguments& arguments,
                        Respond respond) {
  if (context.platform.services == nullptr) return respond(no_services_here());
  const auto revoked = context.platform.services->revoke_key(request.caller, arguments.front());
  if (!revoked) return respond(problem(revoked.error()));
  note_key(context, request.caller, "token-revoke", arguments.front(), "");
  respond(service_acknowledged());
}

}  // namespace hansa::gateway
