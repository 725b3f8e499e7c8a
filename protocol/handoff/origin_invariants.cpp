// Origin: what must hold of a job's record before it is persisted. The numbers are those of origin.hpp.
#include <algorithm>

#include "hansa/invariant.hpp"
#include "protocol/handoff/origin.hpp"

namespace hansa {

void Origin::check(const Job& job) const {
  const auto& record = job.record;
  const auto stored_as = [&](std::size_t state) { return job.stored_state == state; };
  const bool ended = is_final(record);
  invariant(ended || !stored_as(place_of_state<Ended>()), "a job that has ended never changes (3)", record.id);
  invariant(record.epoch.value >= job.stored_epoch, "a job's epoch never decreases (2)", record.id);
  const bool placed = host_of(record.state) && stored_as(place_of_state<Pending>()) && run_key(record).job == record.id;
  invariant(!placed || record.epoch.value > job.stored_epoch, "each run has an epoch of its own (2)", record.id);
  invariant(!record.earlier->awaited() || is_pending(record), "no run is placed before the files of the last are home",
            record.id);
  for (const auto& duty : record.duties) {
    invariant(duty.epoch <= record.epoch, "a duty names an epoch that was used (2)", record.id);
  }
}

void Origin::check_end(const Job& job, const SiteName& host) const {
  invariant(job.stored_state != place_of_state<Ended>(), "a job that has ended never changes (3)", job.record.id);
  const auto* current = host_of(job.record.state);
  invariant(host.empty() || (current && *current == host), "an outcome counts only from the host of its epoch (4)",
            job.record.id);
}

void Origin::check_repeats(Now now, const Job& job) const {
  const auto& record = job.record;
  if (record.duties.empty() && !std::holds_alternative<Awarding>(record.state) && !has_wish(record)) return;
  const auto latest = now.instant + std::max<Duration>(options_.resend.last, std::chrono::milliseconds(1));
  const auto again = timers_.all().find(job.record.id);
  invariant(again != timers_.all().end() && again->second <= latest, "a request is repeated until it is answered (5)",
            job.record.id);
}

void Origin::check_changed(Now now) const {
  for (const auto& id : changed_) {
    const auto* job = find(id);
    if (job == nullptr) continue;
    check_repeats(now, *job);
    invariant(job->counted_at == stage_of(job->record), "the totals equal a recount (6)", id);
  }
}

void Origin::check_all(Now now) const {
  JobTotals recounted;
  for (const auto& [id, job] : jobs_) {
    check(job);
    check_repeats(now, job);
    recounted.add(id, stage_of(job.record));
  }
  invariant(recounted == jobs_.totals(), "the totals equal a recount (6)");
}

}  // namespace hansa
