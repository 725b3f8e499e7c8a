#include <nlohmann/json.hpp>

#include "messages/requests.hpp"
#include "src/api/json/json_common.hpp"
#include "src/api/json/json_fields.hpp"
#include "src/api/json/json_job.hpp"
#include "src/api/json/json_views.hpp"
#include "src/api/json/selector_query.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/gateway/routing/routes_common.hpp"

namespace hansa::gateway {
namespace {

HttpResponse show_job(const JobView& job) {
  return {.body = to_text(job_json(job))};
}

HttpResponse acknowledge(const Acknowledged& done) {
  nlohmann::ordered_json answer{{"acknowledged", true}};
  add_still_waits(done, answer);
  return {.body = to_text(answer)};
}

void act(const RouteContext& context, const HttpRequest& request, const PathArguments& arguments, ActOnJob call,
         Respond respond) {
  auto job = read_job_name(arguments.front(), context.site);
  if (!job) return respond(problem(job.error()));
  call.job = *job;
  context.handler.call(request.caller, std::move(call), answering<Acknowledged>(std::move(respond), acknowledge));
}

// A run that was given up is the same job; one that had ended is a new one.
HttpResponse show_rerun(const SiteName& site, const ApiAnswer& answer) {
  const auto* made = std::get_if<Submitted>(&answer);
  if (!made || made->jobs.empty()) return {.body = R"({"acknowledged":true,"new_job":null})"};
  return {.body = to_text({{"acknowledged", true},
                           {"new_job", format_job(site, made->jobs.front())},
                           {"could_continue", made->could_continue}})};
}

}  // namespace

void get_job(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  auto job = read_job_name(arguments.front(), context.site);
  if (!job) return respond(problem(job.error()));
  GetJob call{.job = *job};
  if (!read_wait(request, call.wait)) return respond(bad_parameter("wait", ReasonCode::must_be_seconds));
  context.handler.call(request.caller, std::move(call), answering<JobView>(std::move(respond), show_job));
}

void why_job(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  auto job = read_job_name(arguments.front(), context.site);
  if (!job) return respond(problem(job.error()));
  const auto render = [](const Why& why) { return HttpResponse{.body = to_text(why_json(why))}; };
  context.handler.call(request.caller, WhyJob{*job}, answering<Why>(std::move(respond), render));
}

void cancel_job(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  ActOnJob call{.act = JobAct::cancel, .states = states_in(request.query)};
  // An empty variable of a script must not mean every state.
  if (request.parameter("state") && call.states.empty())
    return respond(bad_parameter("state", ReasonCode::must_be_states));
  if (auto wrong = read_operators_reason(request.parameter("reason").value_or(""), call.reason); !wrong.empty())
    return respond(bad_parameter("reason", std::move(wrong)));
  act(context, request, arguments, std::move(call), std::move(respond));
}
void hold_job(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  act(context, request, arguments, {.act = JobAct::hold}, std::move(respond));
}
void release_job(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  act(context, request, arguments, {.act = JobAct::release}, std::move(respond));
}
void requeue_job(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  act(context, request, arguments, {.act = JobAct::requeue}, std::move(respond));
}
void update_job(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  auto change = parse_change(request.body, {.site = context.site, .store = context.store, .caller = request.caller});
  if (!change) return respond(problem(change.error()));
  act(context, request, arguments, {.act = JobAct::update, .change = std::move(*change)}, std::move(respond));
}
void rerun_job(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  auto job = read_job_name(arguments.front(), context.site);
  if (!job) return respond(problem(job.error()));
  ActOnJob call{.act = JobAct::rerun,
                .job = *job,
                .idempotency_key = std::string(request.idempotency_key),
                .continues = is_set(request, "continue")};
  context.handler.call(request.caller, std::move(call),
                       [respond = std::move(respond), site = context.site](const ApiReply& reply) {
                         respond(reply ? show_rerun(site, *reply) : problem(reply.error()));
                       });
}

}  // namespace hansa::gateway
