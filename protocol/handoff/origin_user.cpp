// Origin: what users want. Everything is on disk before it is answered.
#include <algorithm>

#include "messages/jobs.hpp"
#include "protocol/handoff/origin.hpp"
#include "protocol/handoff/rules.hpp"
#include "protocol/handoff/waiting_tasks.hpp"

namespace hansa {
namespace {

// An array's own record completes when its last task is split off. As in its view, the worst task stands for it.
const Outcome& outcome_of(const Origin& origin, const JobRecord& record) {
  const auto rank = [](const Outcome& each) { return std::pair(each.state != FinalState::completed, each.exit.code); };
  const auto* worst = &*std::get<Ended>(record.state).outcome;
  for (const auto& task : origin.jobs().tasks_of(record.id)) {
    const auto* ended = std::get_if<Ended>(&task.record.state);
    if (ended != nullptr && rank(*ended->outcome) > rank(*worst)) worst = &*ended->outcome;
  }
  return *worst;
}

Error already_ended(const Origin& origin, const SiteName& self, const Origin::Job& job) {
  const auto& outcome = outcome_of(origin, job.record);
  return refusal(
      {ReasonCode::job_ended, {{"job", format_job(self, job.record.id)}, {"state", to_word(outcome.state)}}});
}

void note_cancel(Origin::Job& job, const Reason& why) {
  if (!why.empty() && !is_final(job.record) && !job.record.cancel_wished) job.record.reason = why;
}

}  // namespace

Result<JobId> Origin::submit(Now now, const Submission& submission, Effects& out) {
  if (const auto known = submitted_before(submission)) return *known;
  if (auto checked = check_dependencies(*submission.request); !checked) return checked.error();

  if (!(submission.request == last_request_)) last_request_ = submission.request;
  const JobId id{.store = store_, .number = ++last_number_};
  auto& job = jobs_.put({.id = id,
                         .epoch = {},
                         .state = Pending{},
                         .held = submission.held,
                         .submitted = now.wall,
                         .request = last_request_,
                         .idempotency_key = submission.idempotency_key,
                         .array = submission.array,
                         .checkpoint = submission.checkpoint},
                        now.instant);
  index(job);
  out.persist.emplace_back(PutJobPayload{id, submission.payload});
  save(job, out);
  announce(now, job, "job_submitted", submission.request->name, out);
  touch(id);
  dependencies_.watch_for_block(job.record);
  begins_.add(now, jobs_, job.record);
  if (begins_.of(id)) arm(now, job);
  if (!submission.array.empty()) split(now, id, out);
  return id;
}

// Calls `deed` for each task that was split off the array and has not ended. Returns how many there were.
std::size_t Origin::for_tasks(const JobId& array, const std::function<void(Job&)>& deed) {
  std::size_t count = 0;
  for (auto& task : jobs_.tasks_of(array)) {
    if (is_final(task.record)) continue;
    deed(task);
    ++count;
  }
  return count;
}

Status Origin::cancel(Now now, const JobId& id, Effects& out, const Reason& why) {
  auto* job = find_own(id);
  if (!job) job = take_from_array(now, id, out);
  if (!job) return not_found(ReasonCode::job_forgotten);
  note_cancel(*job, why);
  if (id.task == JobId::no_task && (!job->record.array->empty() || has_tasks(id))) {
    const auto tasks = for_tasks(id, [&](Job& task) { (void)cancel(now, task.record.id, out, why); });
    arrays_.cancel(id);
    if (is_final(job->record) && tasks == 0) return already_ended(*this, self_, *job);
    if (!is_final(job->record)) to_cancelled(now, *job, out);
    return success();
  }
  if (is_final(job->record) && rule(Rule::final_is_final)) return already_ended(*this, self_, *job);
  if (auto* delegated = std::get_if<Delegated>(&job->record.state)) {
    if (job->record.cancel_wished) return success();
    job->record.cancel_wished = true;
    delegated->wish = Wish::revoke;
    job->first_try();
    if (rule(Rule::wish_is_recorded)) save(*job, out);
    send_revoke(*job, out);
    arm(now, *job);
    touch(id);
    return success();
  }
  add_duty(*job, out);
  to_cancelled(now, *job, out);
  return success();
}

void Origin::cancel_if(Now now, const JobId& id, const std::function<bool(const Job&)>& wanted, Effects& out,
                       const Reason& why) {
  auto* job = find_own(id);
  if (!job) return;
  // What waits within an array goes first, so that nothing is split off as its tasks end.
  if (!is_final(job->record) && wanted(*job)) {
    if (job->record.array->empty()) return (void)cancel(now, id, out, why);
    note_cancel(*job, why);
    to_cancelled(now, *job, out);
  }
  for_tasks(id, [&](Job& task) {
    if (wanted(task)) (void)cancel(now, task.record.id, out, why);
  });
}

// An array is held with those of its tasks that have not started.
Status Origin::hold(Now now, const JobId& id, Effects& out) {
  auto* job = find_own(id);
  if (!job) return not_found(ReasonCode::job_forgotten);
  std::size_t tasks = 0;
  for_tasks(id, [&](Job& task) {
    if (has_begun(task.record)) return;
    hold_one(now, task, out);
    ++tasks;
  });
  if (is_final(job->record)) return tasks > 0 ? success() : Status(already_ended(*this, self_, *job));
  if (has_begun(job->record)) return refusal({ReasonCode::job_started, {{"job", format_job(self_, id)}}});
  hold_one(now, *job, out);
  return success();
}

void Origin::hold_one(Now now, Job& job, Effects& out) {
  const auto id = job.record.id;
  job.record.held = true;
  save(job, out);
  touch(id);
  if (std::holds_alternative<Awarding>(job.record.state)) give_up(now, id, ReasonCode::held_by_user, out);
  if (std::holds_alternative<Delegated>(job.record.state)) move(now, id, out);
}

Status Origin::release(Now now, const JobId& id, Effects& out) {
  auto* job = find_own(id);
  if (!job) return not_found(ReasonCode::job_forgotten);
  const auto tasks = for_tasks(id, [&](Job& task) { release_one(now, task, out); });
  if (is_final(job->record)) return tasks > 0 ? success() : Status(already_ended(*this, self_, *job));
  release_one(now, *job, out);
  if (!job->record.array->empty()) split(now, id, out);
  return success();
}

// One thing at a time: a user who lifts a hold may not know of the results.
void Origin::release_one(Now now, Job& job, Effects& out) {
  if (!std::exchange(job.record.held, false)) {
    if (is_ready(job.record.id)) give_up_save_before(job.record.id, out);
    if (dependency_state(job) != DependencyState::lacks_results) return;
    job.record.accepts_results = true;
  }
  commit(now, job, out);
}

Status Origin::rerun(Now now, const JobId& id, Effects& out) {
  auto* job = find_own(id);
  if (!job) return not_found(ReasonCode::job_forgotten);
  if (job->record.former->is_lost) return refusal({ReasonCode::script_gone, {{"job", format_job(self_, id)}}});
  std::size_t given_up = 0;
  const auto give_up_run = [&](Job& each) {
    if (is_withheld(each.record.id) && host_of(each.record.state) == nullptr) {
      let_go(each.record.id);
    } else if (awaited_host(each.record)) {
      go_without_checkpoint(now, each, out);
    } else if (std::holds_alternative<Delegated>(each.record.state)) {
      give_up_by_word(now, each, ReasonCode::run_again, out);
    } else {
      return;
    }
    ++given_up;
  };
  give_up_run(*job);
  for_tasks(id, give_up_run);
  if (given_up > 0) return success();
  if (has_ended(id)) return already_ended(*this, self_, *job);
  const auto why =
      job->record.request->retries.used > 0 ? ReasonId(ReasonCode::job_awaits_retry) : ReasonCode::job_has_no_run;
  return refusal({why, {{"job", format_job(self_, id)}}});
}

bool Origin::has_ended(const JobId& id) const {
  return jobs_.contains(id) && jobs_.stages_of(id).before(JobStage::ended) == 0;
}

std::vector<std::int32_t> Origin::task_numbers(const JobId& array) const {
  std::vector<std::int32_t> numbers;
  for (const auto& task : jobs_.tasks_of(array)) numbers.push_back(task.record.id.task);
  return numbers;
}

// What its jobs waited for may be forgotten by now; the rest of its wishes are as they were.
Submission Origin::submission_again(const JobId& id, EncodedPayload payload, std::string idempotency_key) const {
  const auto& record = find(id)->record;
  Submission again{
      .request = record.request, .payload = std::move(payload), .idempotency_key = std::move(idempotency_key)};
  if (const auto& checkpoint = *record.checkpoint; checkpoint.copy.exists()) {
    again.request.edit().bundle_bytes = checkpoint.submitted_bytes;
  }
  if (record.request->retries.used > 0) again.request.edit().retries.used = 0;
  if (id.task != JobId::no_task) {
    again.array.tasks = {id.task};
  } else {
    again.array = {.tasks = task_numbers(id), .parallel_max = record.array->parallel_max};
  }
  const auto is_gone = [this](const Dependency& dependency) {
    return dependency.kind != DependencyKind::singleton && !find(dependency.job) &&
           !waits_in_array(*this, dependency.job);
  };
  const auto& dependencies = record.request->dependencies;
  if (std::any_of(dependencies.begin(), dependencies.end(), is_gone)) {
    std::erase_if(again.request.edit().dependencies, is_gone);
  }
  // It goes on from the files of the job that it repeats.
  const bool files_are_away = !is_done(record) || active_tasks(id) > 0;
  if (files_are_away) again.request.edit().dependencies = {{.kind = DependencyKind::after_any, .job = id}};
  return again;
}

}  // namespace hansa
