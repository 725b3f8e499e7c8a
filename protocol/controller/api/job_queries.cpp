#include "protocol/controller/api/job_queries.hpp"

#include <algorithm>

#include "hansa/types/job_rights.hpp"
#include "messages/jobs.hpp"
#include "protocol/controller/api/guest_runs.hpp"
#include "protocol/controller/reply.hpp"

namespace hansa {

ApiReply JobQueries::list(Now now, const Caller& caller, const ListJobs& call) const {
  return ApiAnswer{JobSelection(sources(), now, caller, call).page()};
}

std::vector<JobName> JobQueries::selected(Now now, const Caller& caller, const JobSelector& selector) const {
  return JobSelection(sources(), now, caller, {.selector = selector}).names();
}

void JobQueries::get(Now now, Ticket ticket, const Caller& caller, const GetJob& call, Effects& out) {
  if (call.job.site != self_) return reply(out, ticket, from_elsewhere(now, caller, call));
  const auto id = jobs_.find(caller, call.job);
  if (!id) return reply(out, ticket, id.error());
  const auto& job = *origin_.find(*id);
  if (call.wait <= Duration{0} || arrays_.is_over(job)) return reply(out, ticket, ApiAnswer{arrays_.view(now, job)});
  waits_.add(now, ticket, *id, call.wait);
}

// Whether the run is newer than the copy: the origin had not heard of the run, or of its end, when it sent the copy.
static bool is_ahead_of(const RunRecord& run, const JobRecord& copy) {
  if (run.key.job != copy.id) return false;
  if (run.key.epoch != copy.epoch) return run.key.epoch > copy.epoch;
  return has_ended_here(run) && host_of(copy.state) != nullptr;
}

// Answers for another site's job, from a copy or a run here. Waiting for its end works only at its origin.
ApiReply JobQueries::from_elsewhere(Now now, const Caller& caller, const GetJob& call) const {
  const auto& name = call.job;
  const auto* copy = shelf_.find(name);
  if (copy != nullptr && !sees_guest(caller, name.site, *copy->record.request)) copy = nullptr;
  const bool ended = copy && std::holds_alternative<Ended>(copy->record.state);
  if (copy && !ended && call.wait > Duration{0}) return refusal({ReasonCode::job_is_copy, {{"job", text_of(name)}}});
  for (const auto* run : shown_runs_of(host_, name)) {
    if (run->record.key.job.task != name.task || !sees_guest(caller, name.site, *run->record.request)) continue;
    if (copy && (custodian_.has_adopted(name.site) || !is_ahead_of(run->record, copy->record))) continue;
    auto view = views_.guest_view(now, *run);
    view.copy_at = self_;
    return ApiAnswer{std::move(view)};
  }
  for (auto& view : centre_ != nullptr ? passed_runs_of(*centre_, caller, name) : std::vector<JobView>()) {
    view.copy_at = self_;
    if (view.id.task == name.task) return ApiAnswer{std::move(view)};
  }
  if (copy) return ApiAnswer{copies_.view(now, *copy)};
  return jobs_.ask_elsewhere(name);
}

ApiReply JobQueries::why(Now now, const Caller& caller, const WhyJob& call) const {
  auto id = jobs_.find(caller, call.job);
  if (!id && reason_of(id.error()).code == ReasonCode::task_in_array)  // a waiting task has its array's reason
    id = jobs_.find(caller, {.site = call.job.site, .number = call.job.number});
  if (!id) return id.error();
  // The placement note is on disk, so it is left empty here, and added to the reply later from the journal.
  return ApiAnswer{Why{.job = arrays_.view(now, *origin_.find(*id)), .note = {}}};
}

SiteFigures::Counts JobQueries::count_by_state() const {
  SiteFigures::Counts counts;
  for (const auto& [id, job] : origin_.jobs()) {
    if (!arrays_.is_fully_split(job)) ++counts[std::string(views_.state_of(job))];
  }
  return counts;
}

Duration JobQueries::longest_wait(Now now) const {
  auto first = now.wall;
  for (const auto& [id, job] : origin_.jobs()) {
    const auto& record = job.record;
    const bool waits_for_others = record.held || !record.request->dependencies.empty() || !record.array->empty();
    if (!waits_for_others && views_.state_of(job) == "PENDING") first = std::min(first, record.submitted);
  }
  for (const auto& [key, run] : host_.runs()) {
    if (Host::waits(run) && run.record.origin != self_) first = std::min(first, run.record.accepted_at);
  }
  return std::chrono::milliseconds(now.wall.unix_ms - first.unix_ms);
}

}  // namespace hansa
