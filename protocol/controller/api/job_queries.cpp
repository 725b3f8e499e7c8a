#include "protocol/controller/api/job_queries.hpp"

#include <algorithm>

#include "hansa/types/job_rights.hpp"
#include "protocol/controller/api/job_selection.hpp"
#include "protocol/controller/reply.hpp"

namespace hansa {

ApiReply JobQueries::list(Now now, const Caller& caller, const ListJobs& call) const {
  JobSelection selection(call);
  const auto is_listed = [&](bool final) { return call.live_and_ended || final == call.history; };
  const auto view_of = [&](const Origin::Job& job) { return views_.view(now, job); };
  for (const auto& [id, job] : origin_.jobs()) {
    if (!call.reaches(id) || !sees_job(caller, id, *job.record.request)) continue;
    const bool is_task = id.task != JobId::no_task;
    if (call.folds_arrays && is_task && origin_.find({.store = id.store, .number = id.number})) continue;
    if (call.folds_arrays && !is_task && (!job.record.array->empty() || origin_.has_tasks(id))) {
      if (is_listed(arrays_.is_over(job))) selection.offer(arrays_.view(now, job));
    } else if (is_listed(is_settled(job.record)) && !arrays_.is_spent(job)) {
      selection.offer(self_, job.record, views_.state_of(job), [&view_of, each = &job] { return view_of(*each); });
    }
  }
  for (const auto& [id, copy] : shelf_.copies()) {
    const bool final = std::holds_alternative<Ended>(copy.record.state);
    if (!call.guests || call.number != 0 || !is_listed(final) || !custodian_.has_adopted(copy.origin)) continue;
    if (sees_guest(caller, copy.origin, *copy.record.request)) selection.offer(copies_.view(now, copy));
  }
  for (const auto& [key, run] : host_.runs()) {
    if (custodian_.has_adopted(run.record.origin) && shelf_.find(key.job)) continue;  // its copy speaks for it
    const bool over = run.record.answered || run.record.state == RunState::revoked;
    const bool wants_guests = call.guests && is_listed(false) && call.number == 0;
    if (!wants_guests || over || run.record.origin == self_) continue;
    if (sees_guest(caller, run.record.origin, *run.record.request)) selection.offer(views_.guest_view(now, run));
  }
  return ApiAnswer{selection.page()};
}

void JobQueries::get(Now now, Ticket ticket, const Caller& caller, const GetJob& call, Effects& out) {
  if (call.job.site != self_) return reply(out, ticket, from_elsewhere(now, caller, call));
  const auto id = jobs_.find(caller, call.job);
  if (!id) return reply(out, ticket, id.error());
  const auto& job = *origin_.find(*id);
  if (call.wait <= Duration{0} || arrays_.is_over(job)) return reply(out, ticket, ApiAnswer{arrays_.view(now, job)});
  waits_.add(now, ticket, *id, call.wait);
}

// A copy shows how it stands; its end comes to its own site, and only there it can be waited for.
ApiReply JobQueries::from_elsewhere(Now now, const Caller& caller, const GetJob& call) const {
  const auto& name = call.job;
  const auto* copy = shelf_.find(name);
  if (copy != nullptr && !sees_guest(caller, name.site, *copy->record.request)) copy = nullptr;
  const bool ended = copy && std::holds_alternative<Ended>(copy->record.state);
  if (copy && (ended || call.wait <= Duration{0})) return ApiAnswer{copies_.view(now, *copy)};
  if (copy) {
    return refusal({ReasonCode::job_is_copy, {{"job", text_of(name)}}});
  }
  for (const auto& [key, run] : host_.runs()) {
    const bool meant = run.record.origin == name.site && key.job.number == name.number && key.job.task == name.task;
    if (!meant || !sees_guest(caller, name.site, *run.record.request)) continue;
    auto view = views_.guest_view(now, run);
    view.copy_at = self_;
    return ApiAnswer{std::move(view)};
  }
  return jobs_.ask_elsewhere(name);
}

ApiReply JobQueries::why(Now now, const Caller& caller, const WhyJob& call) const {
  const auto id = jobs_.find(caller, call.job);
  if (!id) return id.error();
  // The note itself is on disk; the reply is completed from there.
  return ApiAnswer{Why{.job = arrays_.view(now, *origin_.find(*id)), .note = {}}};
}

SiteFigures::Counts JobQueries::count_by_state() const {
  SiteFigures::Counts counts;
  for (const auto& [id, job] : origin_.jobs()) {
    if (!arrays_.is_spent(job)) ++counts[std::string(views_.state_of(job))];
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
