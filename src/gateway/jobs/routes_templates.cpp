// The routes of templates. A job of a template passes all checks of POST /v1/jobs.
#include <future>

#include "messages/gateway.hpp"
#include "messages/limits.hpp"
#include "src/files/chunk.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/gateway/routing/routes_common.hpp"
#include "src/platform/services/service_access.hpp"
#include "src/platform/templates/template_access.hpp"

namespace hansa::gateway {
namespace {

Status store_template_chunk(const RouteContext& context, const Caller& caller, std::string_view bytes) {
  const auto told = std::make_shared<std::promise<Status>>();
  auto stored = told->get_future();
  context.handler.put_chunk(caller, staging::chunk_hash(bytes), staging::seal_chunk(bytes),
                            [told](const Status& status) { told->set_value(status); });
  if (stored.wait_for(std::chrono::seconds(30)) == std::future_status::ready) return stored.get();
  return unreachable({ReasonCode::site_not_ready, {{"site", context.site.value}}});
}

}  // namespace

void list_templates(const RouteContext& context, HttpRequest, const PathArguments&, Respond respond) {
  const auto* catalogue = context.platform.templates;
  respond({.body = catalogue != nullptr ? catalogue->list() : R"({"templates":[]})"});
}

void submit_template(const RouteContext& context, HttpRequest request, const PathArguments& arguments,
                     Respond respond) {
  const auto* catalogue = context.platform.templates;
  if (catalogue == nullptr) return respond(problem(not_found(ReasonCode::templates_unavailable)));
  const auto is_running = [&](const std::string& service) {
    return context.platform.services != nullptr && context.platform.services->arrays_of(request.caller, service).ok();
  };
  auto job = catalogue->make_job(arguments.front(), request.body, is_set(request, "test_only"), is_running);
  if (!job) return respond(problem(job.error()));
  for (const auto& chunk : job->chunks) {
    if (auto stored = store_template_chunk(context, request.caller, chunk); !stored)
      return respond(problem(stored.error()));
  }
  request.content_type = "application/json";
  request.body = std::move(job->body);
  submit_jobs(context, std::move(request), {}, std::move(respond));
}

}  // namespace hansa::gateway
