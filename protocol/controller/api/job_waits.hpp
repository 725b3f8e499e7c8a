// JobWaits: keeps the API calls that wait for a job's end, and answers them at that end or after their timeout.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "hansa/types/api.hpp"
#include "protocol/controller/api/array_views.hpp"
#include "protocol/effects.hpp"
#include "protocol/handoff/origin.hpp"
#include "protocol/handoff/timers.hpp"

namespace hansa {

class JobWaits {
 public:
  // The arguments that are passed by reference must outlive this object.
  JobWaits(const Origin& origin, const ArrayViews& views) : origin_(origin), views_(views) {}

  // The call is answered when the job is over or after `wait`, and within five minutes in any case.
  void add(Now now, Ticket ticket, const JobId& id, Duration wait);
  // Call it when a job ends, and when its outputs come home. It answers the waiting callers once the job is over.
  void job_ended(Now now, const JobId& id, Effects& out);
  void tick(Now now, Effects& out);
  std::optional<Instant> deadline() const { return ends_.next(); }

 private:
  void answer_waiting(Now now, const JobId& id, Effects& out);
  ApiReply answer(Now now, const Origin::Job* job) const;

  const Origin& origin_;
  const ArrayViews& views_;
  std::map<JobId, std::vector<Ticket>> by_job_;
  std::map<Ticket, JobId> jobs_;
  Timers<Ticket> ends_;
};

}  // namespace hansa
