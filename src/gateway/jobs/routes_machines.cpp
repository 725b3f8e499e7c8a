// The routes of development machines. A machine's job passes all checks of POST /v1/jobs.
#include "src/gateway/http/request_form.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/gateway/routing/routes_common.hpp"
#include "src/platform/dev_machines/machine_access.hpp"

namespace hansa::gateway {
namespace {

const FormField<MachineTime> machine_time_fields[] = {
    {"time_s", [](const json& v, MachineTime& time) { return read_count(v, time.time_s.emplace(), UINT32_MAX); }},
    {"more_s", [](const json& v, MachineTime& time) { return read_count(v, time.more_s.emplace(), UINT32_MAX); }},
};

template <class Ask>
HttpResponse answer_of_machines(const RouteContext& context, const Ask& ask) {
  if (context.platform.machines == nullptr) return problem(not_found(ReasonCode::volumes_unavailable));
  auto answer = ask(*context.platform.machines);
  return answer ? HttpResponse{.body = std::move(*answer)} : problem(answer.error());
}

}  // namespace

void list_machines(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  respond(answer_of_machines(context, [&](MachineAccess& machines) { return machines.list(request.caller); }));
}

void start_machine(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  const auto read_job = [&](std::string job) {
    return read_submission(context, {.query = request.query, .body = std::move(job), .caller = request.caller});
  };
  const MachineStart start{arguments.front(), request.body, is_set(request, "test_only"), read_job};
  respond(answer_of_machines(context, [&](MachineAccess& machines) { return machines.start(request.caller, start); }));
}

void stop_machine(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  respond(answer_of_machines(
      context, [&](MachineAccess& machines) { return machines.stop(request.caller, arguments.front()); }));
}

void set_machine_time(const RouteContext& context, HttpRequest request, const PathArguments& arguments,
                      Respond respond) {
  const auto time = form_in(request, machine_time_fields);
  if (!time) return respond(problem(time.error()));
  if (!time->time_s && !time->more_s)
    return respond(problem(usage_error(in_field("more_s", ReasonCode::must_be_given))));
  respond(answer_of_machines(
      context, [&](MachineAccess& machines) { return machines.set_time(request.caller, arguments.front(), *time); }));
}

}  // namespace hansa::gateway
