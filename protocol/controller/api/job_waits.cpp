#include "protocol/controller/api/job_waits.hpp"

#include <algorithm>
#include <utility>

#include "messages/jobs.hpp"
#include "protocol/controller/reply.hpp"

namespace hansa {

void JobWaits::add(Now now, Ticket ticket, const JobId& id, Duration wait) {
  constexpr Duration wait_max = std::chrono::minutes(5);
  by_job_[id].push_back(ticket);
  jobs_[ticket] = id;
  ends_.set(ticket, now.instant + std::min(wait, wait_max));
}

void JobWaits::job_ended(Now now, const JobId& id, Effects& out) {
  answer_waiting(now, id, out);
  if (id.task != JobId::no_task) answer_waiting(now, JobId{.store = id.store, .number = id.number}, out);
}

void JobWaits::answer_waiting(Now now, const JobId& id, Effects& out) {
  const auto waiting = by_job_.find(id);
  if (waiting == by_job_.end()) return;
  const auto* job = origin_.find(id);
  if (job && !views_.is_over(*job)) return;
  for (const auto& ticket : waiting->second) {
    if (jobs_.erase(ticket) == 0) continue;
    ends_.clear(ticket);
    reply(out, ticket, answer(now, job));
  }
  by_job_.erase(waiting);
}

void JobWaits::tick(Now now, Effects& out) {
  for (const auto& ticket : ends_.take_due(now.instant)) {
    const auto wait = jobs_.extract(ticket);
    if (!wait) continue;
    const auto& id = wait.mapped();
    std::erase(by_job_[id], ticket);
    if (by_job_[id].empty()) by_job_.erase(id);
    reply(out, ticket, answer(now, origin_.find(id)));
  }
}

ApiReply JobWaits::answer(Now now, const Origin::Job* job) const {
  if (!job) return not_found(ReasonCode::job_forgotten);
  return ApiAnswer{views_.view(now, *job)};
}

}  // namespace hansa
