// Placer: jobs that go to rented nodes.
#include "protocol/billing/rentals/rented_runs.hpp"
#include "protocol/controller/placement/placer.hpp"

namespace hansa {

// Returns false if the job is to be placed like any other.
bool Placer::place_in_rental(Now now, const JobRecord& job) {
  if (origin_.awaits_folder_retry(job.id)) {  // the job's folder is unreadable, so it cannot travel to rented nodes
    market_.remove(job.id);
    return !job.request->home->rental.empty();
  }
  const auto [rental, obstacle] = rentals_.choose(now, job.id, job.request);
  if (!obstacle.empty()) {
    market_.remove(job.id);
    origin_.set_reason(job.id, obstacle);
  } else if (!rental.empty()) {
    rentals_.asked(now, job);
    market_.place(now, {.job = job.id, .request = sent_to_rental(job.request, rental)});
  }
  return !obstacle.empty() || !rental.empty();
}

// Returns true if a queued job is off the market: it waits in the rental that it names, or is taken back for a rental.
bool Placer::waits_for_rental(Now now, const Origin::Job& job, const Delegated& delegated, Effects& out) {
  const auto id = job.record.id;
  if (delegated.started || delegated.wish != Wish::none) return false;
  const bool is_there = rentals_.is_in_rental(job.record);
  const auto rental = is_there ? job.record.request->home->rental : rentals_.choose(now, id, job.record.request).rental;
  if (rental.empty()) return false;
  if (!is_there) {
    const auto* run = host_.find(run_key(job.record));
    const bool waits = run != nullptr ? host_.is_queued(*run) : promises_.waiting(now.instant, id).has_value();
    if (!waits || promises_.moves_of(id) >= options_.market.moves_max) return false;
    promises_.moved(id, job.since);
    origin_.move(now, id, out);
  }
  market_.remove(id);
  return true;
}

}  // namespace hansa
