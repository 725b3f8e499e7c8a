#include "protocol/controller/api/job_actions.hpp"

namespace hansa {

static bool leads_to_a_run(JobAct act) {
  return act != JobAct::cancel && act != JobAct::hold;
}

ApiReply JobActions::act(Now now, const Caller& caller, const ActOnJob& call, Effects& out) {
  if (call.job.site != self_) return jobs_.act_elsewhere(call);
  const auto id = jobs_.find(call.job);
  if (!id && call.act == JobAct::cancel && reason_of(id.error()).code == ReasonCode::task_in_array)
    return cancel_waiting_task(now, caller, call, out);
  if (!id) return id.error();
  if (auto allowed = may_act(caller, *id); !allowed) return allowed.error();
  if (auto allowed = may_use_account(caller, *id, call.act); !allowed) return allowed.error();
  if (call.act == JobAct::rerun && origin_.has_ended(*id)) return run_again(now, *id, call, out);
  const auto status = [&]() -> Status {
    switch (call.act) {
      case JobAct::cancel:
        if (call.states.empty()) return origin_.cancel(now, *id, out);
        origin_.cancel_if(
            now, *id, [&](const Origin::Job& job) { return is_one_of(views_.state_of(job), call.states); }, out);
        return success();
      case JobAct::hold:
        return origin_.hold(now, *id, out);
      case JobAct::release:
        return origin_.release(now, *id, out);
      case JobAct::rerun:
        return origin_.rerun(now, *id, out);
      case JobAct::requeue:
        return origin_.requeue(now, *id, out);
      case JobAct::update:
        return update(now, *id, *call.change, out);
    }
    return success();
  };
  const auto done = status();
  // Its host has had its folder, and now chooses that it runs again.
  if (done && caller.confined_to && leads_to_a_run(call.act) && call.act != JobAct::update) origin_.confine(*id, out);
  return done ? ApiReply{ApiAnswer{Acknowledged{}}} : ApiReply{done.error()};
}

// It is no job of its own yet: its array says whose it is, and in which state.
ApiReply JobActions::cancel_waiting_task(Now now, const Caller& caller, const ActOnJob& call, Effects& out) {
  const auto array = jobs_.find({.site = self_, .number = call.job.number});
  if (!array) return array.error();
  auto done = may_act(caller, *array);
  if (done && (call.states.empty() || is_one_of(views_.state_of(*origin_.find(*array)), call.states)))
    done = origin_.cancel(now, {.store = array->store, .number = array->number, .task = call.job.task}, out);
  return done ? ApiReply{ApiAnswer{Acknowledged{}}} : ApiReply{done.error()};
}

Status JobActions::may_act(const Caller& caller, const JobId& id) const {
  const auto* job = origin_.find(id);
  if (!job || caller.is_operator || job->record.request->user == caller.user) return success();
  return refusal({ReasonCode::not_your_job,
                  {{"job", format_job(self_, id)}, {"owner", job->record.request->user}, {"user", caller.user}}});
}

// A token may bear the name of a local user without being that user. A run that is not under the account may have
// changed the files that another job would run under it.
Status JobActions::may_use_account(const Caller& caller, const JobId& id, JobAct act) const {
  const auto& home = *origin_.find(id)->record.request->home;
  if (caller.confined_to && home.runs_as_account && leads_to_a_run(act) && id != caller.job) {
    return refusal("job " + format_job(self_, id) + " runs under the local account " + home.account +
                   ", and the job that asks does not: " + std::string(to_word(act)) + " it from a login at " +
                   self_.value + ", or submit it from within this job");
  }
  const bool uses_it = (act == JobAct::rerun || act == JobAct::update) && (home.runs_as_account || home.has_folder());
  const bool is_within = !caller.confined_to || (*caller.confined_to)->folder == home.folder;
  if (!uses_it || caller.is_operator || (caller.account == home.account && is_within)) return success();
  return refusal("job " + format_job(self_, id) + " uses the local account " + home.account +
                 ": log in as that user to " + std::string(to_word(act)) + " it");
}

Status JobActions::update(Now now, const JobId& id, JobChange change, Effects& out) {
  if (change.dependencies) change.dependencies = origin_.resolve(*change.dependencies);
  if (change.needs_hold()) {
    if (auto error = submission_.refuse(now, changed(*origin_.find(id)->record.request, change))) return *error;
  }
  return origin_.update(now, id, change, out);
}

ApiReply JobActions::run_again(Now now, const JobId& id, const ActOnJob& call, Effects& out) {
  const auto name = format_job(self_, id);
  if (call.payload->empty()) {
    return refusal({ReasonCode::script_gone, {{"job", name}}});
  }
  const auto again = origin_.submission_again(id, call.payload, call.idempotency_key);
  if (again.array.empty() && again.array.parallel_max > 0) {
    return refusal({ReasonCode::array_never_began, {{"job", name}}});
  }
  return submission_.submit_again(now, again, out);
}

}  // namespace hansa
