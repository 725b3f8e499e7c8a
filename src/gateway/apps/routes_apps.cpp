// The routes by which the page opens what a job serves.
#include <nlohmann/json.hpp>
#include <sstream>

#include "messages/sessions.hpp"
#include "messages/streams.hpp"
#include "src/api/json/json_common.hpp"
#include "src/api/json/json_job.hpp"
#include "src/api/stream_frames/port_names.hpp"
#include "src/files/files.hpp"
#include "src/gateway/apps/app_origins.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/gateway/routing/routes_common.hpp"
#include "src/site/streams/stream_access.hpp"

namespace hansa::gateway {
namespace {

std::vector<std::string> named_ports_of(const JobPayload& source) {
  constexpr std::size_t bytes_max = 256;
  std::vector<std::string> names;
  std::istringstream list(source.passed_through.ports.value_or("").substr(0, bytes_max));
  for (std::string name; std::getline(list, name, ',');) names.push_back(name);
  return names;
}

// An app's cookie holds the caller's token, so a caller at the Unix socket, who has no token, can't open apps.
bool serves_apps_to(const RouteContext& context, const HttpRequest& request) {
  return context.apps != nullptr && context.apps->are_served() && !request.authorization.empty();
}

Status may_open_app(const RouteContext& context, const Caller& caller, const JobName& job) {
  return context.streams != nullptr ? context.streams->may_open(caller, job)
                                    : refusal(ReasonCode::stream_job_not_running);
}

}  // namespace

void list_ports(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  const auto job = read_job_name(arguments.front(), context.site);
  const auto source = job ? context.page.source_of(request.caller, *job) : job.error();
  if (!source) return respond(problem(source.error()));
  const auto ports = may_open_app(context, request.caller, *job) ? named_ports_of(*source) : std::vector<std::string>();
  respond({.body = to_text({{"ports", ports},
                            {"in_browser", serves_apps_to(context, request)},
                            {"idle_s", source->passed_through.idle_s.value_or(0)}})});
}

void make_port_ticket(const RouteContext& context, HttpRequest request, const PathArguments& arguments,
                      Respond respond) {
  const auto job = read_job_name(arguments.front(), context.site);
  const auto allowed = job ? may_open_app(context, request.caller, *job) : job.error();
  const auto source = allowed ? context.page.source_of(request.caller, *job) : allowed.error();
  if (!source) return respond(problem(source.error()));
  const auto& port = arguments.back();
  if (!streams::is_port_number(port) && !std::ranges::contains(named_ports_of(*source), port))
    return respond(problem(not_found({ReasonCode::app_port_unknown, {{"port", staging::shown_path(port, 40)}}})));
  const auto run = context.page.run_of(*job).value_or(RunKey{});
  const AppGrant grant{format_job(job->site, run.job), port, request.authorization};
  if (!serves_apps_to(context, request))
    return respond(problem(refusal({ReasonCode::apps_not_served, {{"job", grant.job}, {"port", port}}})));
  const auto url = context.apps->make_ticket(context.apps->label_of(run, port), grant, AppOrigins::Time::clock::now());
  respond({.status = 201, .body = to_text({{"url", url}})});
}

}  // namespace hansa::gateway
