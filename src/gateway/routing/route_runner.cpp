#include "src/gateway/routing/route_runner.hpp"

#include "messages/gateway.hpp"
#include "src/gateway/http/problem.hpp"
#include "src/gateway/http/reading_budget.hpp"

namespace hansa::gateway {
namespace {

struct LongRoute {
  RouteFunction* run;
  bool checks_json = false;  // check the body against the ReadingBudget before the route parses it
};

// These routes all block, so they run on workers of their own.
bool is_about_volumes(const Route& route) {
  return route.path.starts_with("/v1/volumes") || route.path.starts_with("/v1/datasets") ||
         route.path.starts_with("/v1/workspaces") || route.path.starts_with("/v1/uploads") ||
         route.path.starts_with("/v1/images");
}

// Whether a submission is quicker to handle on this thread than on a worker: one small job without an array, volumes or
// a folder (whose file system may hang). A "\u00" escape could hide those keys from this search, so it fails the test.
bool is_one_small_job(const HttpRequest& request) {
  constexpr std::size_t bytes_max = 16u << 10;
  const auto has = [&](std::string_view text) { return request.body.contains(text); };
  return request.body.size() <= bytes_max && !request.content_type.starts_with("application/x-ndjson") &&
         !has("jobs\"") && !has("array\"") && !has("folder\"") && !has("volumes\"") && !has("datasets\"") &&
         !has("workspace\"") && !has("workspace_copy\"") && !has("image\"") && !has("\\u00");
}

// A submission may wait for an image fetch or a workspace save. The colon matches "image" as a key, not as a value.
bool may_wait_for_minutes(const Route& route, std::string_view body) {
  const auto has = [&](std::string_view text) { return body.contains(text); };
  if (route.run != submit_jobs) return route.run == submit_template || route.run == start_machine;
  return has("\"image\":") || has("\"image\" :") || has("\"workspace_copy\"");
}

void run_long(const LongRoute& route, const RouteContext& context, HttpRequest request, const PathArguments& arguments,
              const Respond& respond) {
  ReadingBudget budget(request.body.size(), context.request_memory_bytes);
  if (auto fits = route.checks_json ? budget.admit_json(request.body) : success(); !fits)
    return respond(problem(fits.error()));
  request.caller.asks_alone = false;
  try {
    route.run(context, std::move(request), arguments, respond);
  } catch (const std::exception& failure) {
    respond(problem(internal_error({ReasonCode::error_unexpected, {{"error", failure.what()}}})));
  }
}

}  // namespace

void RouteRunner::run_on_volumes(const RouteMatch& match, HttpRequest request, Share memory, const Respond& respond) {
  if (context_.volumes == nullptr) return respond(problem(not_found(ReasonCode::volumes_unavailable)));
  const auto holder = holder_of_request(request);
  auto task = [this, match, request = std::move(request), memory = std::move(memory), respond]() mutable {
    run_long({match.route->run, match.route->method == "POST"}, context_, std::move(request), match.arguments, respond);
  };
  if (!volume_workers_.post(holder, std::move(task))) respond(too_many_at_once(429, "requests"));
}

void RouteRunner::run(const RouteMatch& match, HttpRequest request, Share memory, Respond respond) {
  if (is_about_volumes(*match.route)) return run_on_volumes(match, std::move(request), std::move(memory), respond);
  const auto* route = match.route;
  if (route->runs == Runs::at_once || (route->run == submit_jobs && is_one_small_job(request)))
    return match.route->run(context_, std::move(request), match.arguments, std::move(respond));
  const auto holder = holder_of_request(request);
  auto& workers = may_wait_for_minutes(*route, request.body) ? image_workers_ : workers_;
  auto task = [this, route, request = std::move(request), arguments = match.arguments, memory = std::move(memory),
               respond]() mutable {
    memory.reset();
    run_long({route->run, route->runs == Runs::on_worker_with_json}, context_, std::move(request), arguments, respond);
  };
  if (!workers.post(holder, std::move(task))) respond(too_many_at_once(429, "requests"));
}

}  // namespace hansa::gateway
