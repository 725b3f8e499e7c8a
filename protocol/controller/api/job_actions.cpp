#include "protocol/controller/api/job_actions.hpp"

#include "hansa/types/job_rights.hpp"
#include "hansa/types/service.hpp"
#include "hansa/types/sessions/workspace.hpp"
#include "messages/access.hpp"
#include "messages/jobs.hpp"
#include "messages/services.hpp"
#include "protocol/controller/api/confinement.hpp"
#include "protocol/controller/api/dependency_cycles.hpp"
#include "protocol/controller/api/guest_runs.hpp"

namespace hansa {

static Reason reason_given(const SiteName& self, const ActOnJob& call) {
  return call.reason.empty() ? Reason() : cancelled_by_operator(self, call);
}

ApiReply JobActions::act(Now now, const Caller& caller, const ActOnJob& call, Effects& out) {
  if (call.job.site != self_) return jobs_.act_elsewhere(call);
  if (!call.reason.empty() && !caller.is_operator)
    return refusal({ReasonCode::operators_only, {{"act", "cancel with a reason"}}});
  const auto id = jobs_.find(caller, call.job);
  if (!id && call.act == JobAct::cancel && reason_of(id.error()).code == ReasonCode::task_in_array)
    return cancel_waiting_task(now, caller, call, out);
  if (!id) return id.error();
  if (auto allowed = may_act(caller, *id, call.act); !allowed) return allowed.error();
  if (call.act == JobAct::rerun && origin_.has_ended(*id)) return run_again(now, caller, *id, call, out);
  if (auto done = carry_out(now, caller, *id, call, out); !done) return done.error();
  if (caller.confined_to && leads_to_a_run(call.act))
    origin_.confine(*id, std::bind_front(confine_after, caller, call), out);
  if (call.act == JobAct::release) return ApiAnswer{Acknowledged{.still_waits = views_.still_waits(*id)}};
  return ApiAnswer{Acknowledged{}};
}

Status JobActions::carry_out(Now now, const Caller& caller, const JobId& id, const ActOnJob& call, Effects& out) {
  switch (call.act) {
    case JobAct::cancel:
      return cancel(now, id, call, out);
    case JobAct::hold:
      return origin_.hold(now, id, out);
    case JobAct::release:
      return origin_.release(now, id, out);
    case JobAct::rerun:
      return origin_.rerun(now, id, out);
    case JobAct::requeue:
      return origin_.requeue(now, id, out);
    case JobAct::update:
      return update(now, caller, id, *call.change, out);
  }
  return success();
}

Status JobActions::cancel(Now now, const JobId& id, const ActOnJob& call, Effects& out) {
  if (call.states.empty() && !call.spares_tasks) return origin_.cancel(now, id, out, reason_given(self_, call));
  const auto is_wanted = [&](const Origin::Job& job) {
    if (call.spares_tasks && job.record.id != id) return false;
    return call.states.empty() || is_one_of(views_.state_of(job), call.states);
  };
  origin_.cancel_if(now, id, is_wanted, out, reason_given(self_, call));
  return success();
}

// Cancels a task that is not split off its array yet. It has no record, so the array's owner and state apply.
ApiReply JobActions::cancel_waiting_task(Now now, const Caller& caller, const ActOnJob& call, Effects& out) {
  const auto array = jobs_.find(caller, {.site = self_, .number = call.job.number});
  if (!array) return array.error();
  auto done = may_act(caller, *array, call.act);
  if (done && (call.states.empty() || is_one_of(views_.state_of(*origin_.find(*array)), call.states)))
    done = origin_.cancel(now, {.store = array->store, .number = array->number, .task = call.job.task}, out,
                          reason_given(self_, call));
  return done ? ApiReply{ApiAnswer{Acknowledged{}}} : ApiReply{done.error()};
}

Status JobActions::may_act(const Caller& caller, const JobId& id, JobAct act) const {
  const auto& request = *origin_.find(id)->record.request;
  if (!speaks_for(caller, id, request)) return not_your_job(caller, format_job(self_, id), request);
  return leads_to_a_run(act) ? may_use_account(caller, act, self_, id, *request.home) : success();
}

Status JobActions::update(Now now, const Caller& caller, const JobId& id, JobChange change, Effects& out) {
  if (change.needs_hold()) {
    auto request = changed(*origin_.find(id)->record.request, change);
    if (!change.dependencies) request.dependencies.clear();  // do not check unchanged dependencies again
    if (auto error = submission_.refuse(now, caller, request)) return *error;
  }
  if (change.dependencies) change.dependencies = origin_.resolve(*change.dependencies);
  if (change.dependencies && would_wait_for_itself(origin_, id, *change.dependencies))
    return refusal({ReasonCode::dependency_cycle, {{"job", format_job(self_, id)}}});
  return origin_.update(now, id, change, out);
}

// Every run of such a job finds what the runs before it have left in the user's own folder or workspace.
static bool continues_in_folder(const JobRequest& request) {
  return !request.hands_files_on() && (request.home->has_folder() || workspace_in(request.volumes) != nullptr);
}

static bool is_saving_array(const JobRecord& record, const Submission& again) {
  return record.id.task == JobId::no_task && !again.array.empty() && record.request->hands_files_on();
}

// The record of an array ends at once, and would release a checkpoint that its task still needs. So it gets none.
static Status continue_from(const JobRecord& record, const std::string& name, const ActOnJob& call, Submission& again) {
  if (is_saving_array(record, again)) return usage_error({ReasonCode::array_not_continued, {{"job", name}}});
  if (!std::get<Ended>(record.state).outputs_home) return refusal({ReasonCode::saves_on_their_way, {{"job", name}}});
  if (!call.continuation) return not_found({ReasonCode::nothing_to_continue, {{"job", name}}});
  const auto& [payload, bundle_bytes, checkpoint] = *call.continuation;
  if (checkpoint.exists() && again.array.empty())
    again.checkpoint = Checkpoint{.copy = checkpoint, .submitted_bytes = again.request->bundle_bytes};
  again.payload = payload;
  again.request.edit().bundle_bytes = bundle_bytes;
  return success();
}

ApiReply JobActions::run_again(Now now, const Caller& caller, const JobId& id, const ActOnJob& call, Effects& out) {
  const auto name = format_job(self_, id);
  if (is_of_service(*origin_.find(id)->record.request)) return refusal(ReasonCode::service_not_rerun);
  if (call.payload->empty()) {
    return refusal({ReasonCode::script_gone, {{"job", name}}});
  }
  auto again = origin_.submission_again(id, call.payload, call.idempotency_key);
  if (again.array.empty() && again.array.parallel_max > 0) {
    return refusal({ReasonCode::array_never_began, {{"job", name}}});
  }
  const auto& record = origin_.find(id)->record;
  if (call.continues && !continues_in_folder(*record.request)) {
    if (auto continued = continue_from(record, name, call, again); !continued) return continued.error();
  }
  auto reply = submission_.submit_again(now, caller, again, out);
  if (auto* made = reply ? std::get_if<Submitted>(&*reply) : nullptr)
    made->could_continue = !call.continues && (call.continuation || is_saving_array(record, again));
  return reply;
}

}  // namespace hansa
