// Controller: what users do to one job, or to a selection of jobs.
//
// All jobs of a selection change within one call. No run starts before the call is over, so no waiting job of the
// selection takes the place of a cancelled one.
#include <algorithm>
#include <functional>

#include "hansa/types/job_matching.hpp"
#include "hansa/types/job_rights.hpp"
#include "messages/jobs.hpp"
#include "protocol/controller/api/guest_runs.hpp"
#include "protocol/controller/api/passed_runs.hpp"
#include "protocol/controller/controller.hpp"
#include "protocol/controller/reply.hpp"

namespace hansa {
namespace {

// A host hears of each cancellation by itself, and may fill the gap that it leaves. So a host first hears of the jobs
// that wait, the last in its queue first.
void revoke_waiting_jobs_first(const Origin& origin, std::vector<Send>& sends, std::size_t from) {
  const auto first = sends.begin() + static_cast<std::ptrdiff_t>(from);
  const auto is_revoke = [](const Send& send) { return std::holds_alternative<Revoke>(send.message); };
  const auto revokes = std::stable_partition(first, sends.end(), std::not_fn(is_revoke));
  std::reverse(revokes, sends.end());
  std::stable_partition(revokes, sends.end(), [&](const Send& send) {
    const auto* job = origin.find(std::get<Revoke>(send.message).run.job);
    return job == nullptr || !has_begun(job->record);
  });
}

// Taking a task out of its array stores the array's record, with up to a million task numbers. Keep only the last one.
void drop_earlier_records(std::uint64_t array, std::vector<StoreRecord>& persist) {
  const auto is_of_array = [&](const StoreRecord& each) {
    const auto* put = std::get_if<PutJob>(&each);
    return put != nullptr && put->record.id.number == array && put->record.id.task == JobId::no_task;
  };
  const auto last = std::find_if(persist.rbegin(), persist.rend(), is_of_array);
  if (last == persist.rend()) return;
  const auto kept = std::prev(last.base());
  persist.erase(std::remove_if(persist.begin(), kept, is_of_array), kept);
}

// The errors for the names that mean no job. A task that waits in its array is one.
ActsDone unknown_among(const std::vector<JobName>& names, const Caller& caller, const JobLookup& jobs) {
  ActsDone done;
  for (const auto& name : names) {
    const auto id = jobs.find(caller, name);
    if (!id && reason_of(id.error()).code != ReasonCode::task_in_array) done.lines.push_back({name, id.error()});
  }
  return done;
}

}  // namespace

ApiReply Controller::act_on_job(Now now, const Caller& caller, const ActOnJob& call, Effects& out) {
  if (cancels_guest(options_.site, caller, call, host_))
    return cancel_guest(now, options_.site, caller, call, job_queries_.views(), host_, out);
  if (auto done = centre_ ? cancel_passed_runs(now, options_.site, caller, call, *centre_, out) : std::nullopt)
    return std::move(*done);
  return job_actions_.act(now, caller, call, out);
}

void Controller::ask(Now now, Ticket ticket, const Caller& caller, const ActOnJob& call, Effects& out) {
  if (call.act == JobAct::rerun) restored_.leave_numbers();
  const bool adopted = call.act == JobAct::rerun && custodian_.has_adopted(call.job.site) && sees_every_job(caller);
  if (adopted) return reruns_.ask(now, ticket, caller, call, out);
  const auto sent_before = out.send_durable.size();
  reply(out, ticket, act_on_job(now, caller, call, out));
  revoke_waiting_jobs_first(origin_, out.send_durable, sent_before);
}

void Controller::ask(Now now, Ticket ticket, const Caller& caller, const ActOnJobs& call, Effects& out) {
  const auto& selector = call.selector;
  const bool is_by_name = selector == JobSelector{} || (!selector.jobs.empty() && only_names_jobs(selector));
  const auto sent_before = out.send_durable.size();
  auto done = is_by_name ? ActsDone{} : unknown_among(selector.jobs, caller, jobs_);
  ActOnJob each{.act = call.act, .states = selector.states, .reason = call.reason, .spares_tasks = !is_by_name};
  for (const auto& job : is_by_name ? selector.jobs : job_queries_.selected(now, caller, selector)) {
    each.job = job;
    const bool waits_in_array = job.site == options_.site && !origin_.resolve(job.number, job.task);
    const auto answer = act_on_job(now, caller, each, out);
    if (waits_in_array) drop_earlier_records(job.number, out.persist);
    done.lines.push_back({job, answer ? Result<Acknowledged>(std::get<Acknowledged>(*answer)) : answer.error()});
  }
  revoke_waiting_jobs_first(origin_, out.send_durable, sent_before);
  reply(out, ticket, ApiAnswer{std::move(done)});
}

}  // namespace hansa
