// The routes for a job's steps, its use of resources, and signals to it.
#include <nlohmann/json.hpp>

#include "messages/requests.hpp"
#include "messages/run_files.hpp"
#include "src/api/json/json_common.hpp"
#include "src/api/json/json_job.hpp"
#include "src/api/json/json_use.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/gateway/routing/routes_common.hpp"

namespace hansa::gateway {
namespace {

HttpResponse no_steps_here() {
  return problem(refusal(ReasonCode::runs_out_of_reach));
}

nlohmann::ordered_json step_json(const RunStep& step) {
  nlohmann::ordered_json out{{"step", step.number}, {"name", step.name},   {"nodes", step.nodes},
                             {"tasks", step.tasks}, {"cores", step.cores}, {"started", time_json(step.started)}};
  if (!step.end) return out;
  const auto& end = *step.end;
  out["ended"] = time_json(end.at);
  out["state"] = end.out_of_memory ? "OUT_OF_MEMORY"
                 : end.signal != 0 ? "CANCELLED"
                 : end.code != 0   ? "FAILED"
                                   : "COMPLETED";
  out["exit_code"] = end.code;
  out["signal"] = end.signal;
  if (end.memory_peak_kib == 0) return out;
  out["cpu_s"] = seconds(end.cpu);
  out["memory_peak_bytes"] = end.memory_peak_kib << 10;
  return out;
}

HttpResponse show_steps(const RunSteps& steps) {
  auto running = nlohmann::ordered_json::array(), ended = running;
  for (const auto& step : steps) (step.end ? ended : running).push_back(step_json(step));
  return {.body = to_text({{"steps", running}, {"ended", ended}})};
}

std::optional<HttpResponse> read_signal(const HttpRequest& request, RunSignal& signal) {
  if (!read_number(request, "signal", signal.number) || !signal.is_valid())
    return bad_parameter("signal", must_be_count(1, RunSignal::number_max));
  const auto to = request.parameter("to").value_or("steps");
  if (to == "script") {
    signal.target = SignalTarget::script;
  } else if (to == "all") {
    signal.target = SignalTarget::all;
  } else if (to != "steps" && !read_whole(to, signal.step.emplace())) {
    return bad_parameter("to", ReasonCode::must_be_step);
  }
  return std::nullopt;
}

}  // namespace

void list_steps(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  const auto job = read_job_name(arguments.front(), context.site);
  if (!job) return respond(problem(job.error()));
  if (context.run_files == nullptr) return respond(no_steps_here());
  context.run_files->list_steps(request.caller, *job, [respond = std::move(respond)](const Result<RunSteps>& steps) {
    respond(steps ? show_steps(*steps) : problem(steps.error()));
  });
}

void show_use(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  const auto job = read_job_name(arguments.front(), context.site);
  if (!job) return respond(problem(job.error()));
  if (context.run_files == nullptr) return respond(no_steps_here());
  context.run_files->read_use(request.caller, *job, [respond = std::move(respond)](const Result<RunUse>& use) {
    respond(use ? HttpResponse{.body = to_text(use_json(*use))} : problem(use.error()));
  });
}

void signal_job(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  const auto job = read_job_name(arguments.front(), context.site);
  if (!job) return respond(problem(job.error()));
  RunSignal signal;
  if (auto wrong = read_signal(request, signal)) return respond(std::move(*wrong));
  if (context.run_files == nullptr) return respond(no_steps_here());
  context.run_files->signal_job(request.caller, *job, signal, [respond = std::move(respond)](const Status& sent) {
    respond(sent ? HttpResponse{.body = R"({"acknowledged":true})"} : problem(sent.error()));
  });
}

}  // namespace hansa::gateway
