#include "protocol/controller/placement/deadlines.hpp"

#include <algorithm>

#include "messages/jobs.hpp"

namespace hansa {

static WallTime wall_in(Now now, Duration span) {
  return {now.wall.unix_ms + span / std::chrono::milliseconds(1)};
}

void Deadlines::follow(Now now, const JobId& id, const Origin::Job* job, Effects& out) {
  if (job != nullptr && !job->record.request->wishes.deadline.known()) return;
  if (job != nullptr && deferred_.contains(id) && origin_.is_placeable(id)) return;
  deferred_.erase(id);
  timers_.clear(id);
  if (job == nullptr || has_begun(job->record)) return;
  const auto& request = *job->record.request;
  if (const auto spare = time_to_spare(now, request); spare > Duration{0}) timers_.set(id, now.instant + spare);
  const auto start_by = request.wishes.start_by;
  if (!start_by.known()) return;
  if (now.wall < start_by) return timers_.set(id, instant_of(now, start_by));
  remove(now, *job, out);
}

// Cancels a job that has missed its latest start. A delegated job is taken back first, as its host may have started it.
void Deadlines::remove(Now now, const Origin::Job& job, Effects& out) {
  const auto id = job.record.id;
  if (std::holds_alternative<Delegated>(job.record.state)) return origin_.move(now, id, out);
  const auto has_no_host = [](const Origin::Job& each) {
    return !std::holds_alternative<Delegated>(each.record.state);
  };
  origin_.cancel_if(now, id, has_no_host, out);
}

void Deadlines::defer_until(const JobId& id, Instant until) {
  deferred_[id] = until;
  timers_.set(id, until);
}

// Puts off a job until a cheaper or greener hour, plus a second, so that the new price holds by the host's clock too.
void Deadlines::defer(Now now, const Verdict& verdict, const Money& cost) {
  using std::chrono::hours, std::chrono::minutes;
  const auto wait = std::max(Duration{0}, verdict.promise.start - now.instant) + std::chrono::seconds(1);
  defer_until(verdict.job, now.instant + (wait <= minutes(10) ? wait : std::min<Duration>(wait / 2, hours(1))));
  origin_.set_reason(verdict.job, {ReasonCode::better_hour,
                                   {{"start", format_utc_seconds(wall_in(now, wait))},
                                    {"site", verdict.site.value},
                                    {"cost", format_money(cost)}}});
}

// After a restart, a job with time to spare is deferred briefly, because the daemon knows no other site's prices yet.
bool Deadlines::is_deferred(Now now, const Origin::Job& job) {
  const auto& id = job.record.id;
  const auto knows_peers_at = condition_.started_at + options_.know_peers_within;
  if (now.instant < knows_peers_at && origin_.is_from_journal(id) &&
      time_to_spare(now, *job.record.request) > options_.know_peers_within)
    defer_until(id, knows_peers_at);
  const auto found = deferred_.find(id);
  if (found == deferred_.end()) return false;
  if (now.instant < found->second) return true;
  deferred_.erase(found);
  return false;
}

std::optional<Error> refuse_deadline(Now now, const JobRequest& request, Duration time_limit) {
  const auto& wishes = request.wishes;
  if (!wishes.deadline.known()) return std::nullopt;
  auto run = std::chrono::ceil<Duration>(time_limit / best_stated_speed(request));
  if (wishes.start_by.known()) run = std::chrono::milliseconds(wishes.deadline.unix_ms - wishes.start_by.unix_ms);
  const auto end = wall_in(now, request.begin_after + run);
  if (end <= wishes.deadline) return std::nullopt;
  return refusal({ReasonCode::deadline_too_soon,
                  {{"deadline", format_utc_seconds(wishes.deadline)}, {"end", format_utc_seconds(end)}}});
}

}  // namespace hansa
