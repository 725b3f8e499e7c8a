// Origin: runs at other sites that look for files which exist only at home (H62 to H66).
//
// The host lists the names that a run did not find. The origin reads that list at growing intervals, before it copies
// a checkpoint, and once more before it takes the run's end. A miss that exists here stops the run.
//
// Invariants: (1) nothing that a run made is used before the misses up to then are checked; (2) nothing of a stopped
// run is used at all; (3) a stopped job runs again only at home, and only if its user allowed a second run.
#include <algorithm>

#include "hansa/types/utf8.hpp"
#include "protocol/handoff/origin.hpp"
#include "protocol/handoff/rules.hpp"

namespace hansa {

// "'/data/a', '/data/b', …". The API's field `missed_files` has more of them.
static std::string first_paths(const std::vector<std::string>& paths) {
  constexpr std::size_t named_max = 5;
  std::string text;
  for (std::size_t i = 0; i < std::min(named_max, paths.size()); ++i)
    text += (i == 0 ? "'" : ", '") + shown_as_utf8(paths[i]) + "'";
  return paths.size() > named_max ? text + ", …" : text;
}

Reason remark_on_misses(const MissedFiles& missed, const std::string& job) {
  if (missed.host.empty()) return {};
  if (missed.paths.empty()) return {ReasonCode::misses_not_checked, {{"site", missed.host.value}}};
  Reason remark(missed.stops ? ReasonCode::stopped_for_misses : ReasonCode::missed_settings,
                {{"site", missed.host.value}, {"files", first_paths(missed.paths)}});
  remark.add({ReasonCode::send_missed_files, {{"job", job}}});
  return remark;
}

Reason Origin::remark_on_misses_of(const JobRecord& record) const {
  return remark_on_misses(*record.earlier->missed, format_job(self_, record.id));
}

bool Origin::checks_misses(const JobRecord& record) const {
  const auto* host = host_of(record.state);
  return host != nullptr && *host != self_ && record.request->home->misses->are_checked &&
         !is_stopped_for_misses(record);
}

static CheckMisses check_of(const JobRecord& record) {
  return {.run = run_key(record), .host = *host_of(record.state), .home = record.request->home};
}

void Origin::read_miss_lists(Now now, Effects& out) {
  for (const auto& id : miss_checks_.take_due(now.instant)) {
    const auto& job = *find(id);
    const auto& progress = job.dealings->progress;
    auto check = check_of(job.record);
    check.from = miss_checks_.begin_reading(id, progress ? *(*progress)->checkpoint : CheckpointState{});
    out.staging.emplace_back(std::move(check));
  }
}

// The whole list is read again, so that warnings need no state while the run goes on.
bool Origin::holds_end_for_check(const Job& job, const Finished& message, Effects& out) {
  if (!checks_misses(job.record) || message.outcome.miss_list_bytes == 0 || !rule(Rule::misses_are_checked_first))
    return false;
  if (miss_checks_.hold_end(job.record.id, message)) {
    auto check = check_of(job.record);
    check.until = message.outcome.miss_list_bytes;
    out.staging.emplace_back(std::move(check));
    touch(job.record.id);
  }
  return true;
}

// A list is also incomplete after a killed wrapper or a failed node. Such a run has not succeeded, and ends as it is.
static MissedFiles missed_by(const JobRecord& record, const MissesChecked& event, bool has_succeeded,
                             bool fits_at_home) {
  const auto& request = *record.request;
  MissedFiles missed{.host = *host_of(record.state), .epoch = record.epoch, .paths = event.files};
  missed.stops = !event.files.empty() || (event.is_lost && has_succeeded);
  if (!missed.stops || !event.files.empty())
    missed.paths.insert(missed.paths.end(), event.settings.begin(), event.settings.end());
  missed.paths.resize(std::min(missed.paths.size(), MissedFiles::paths_max));
  const bool may_run_again = request.requeue || request.home->misses->allows_second_run ||
                             record.earlier->requeue_wished || !rule(Rule::second_run_needs_consent);
  missed.runs_at_home = missed.stops && may_run_again && fits_at_home;
  return missed;
}

// After a passing problem, the timer or the host's repeated Finished brings the next try.
void Origin::step(Now now, const MissesChecked& event, bool fits_at_home, Effects& out) {
  auto* job = find_of(event.run);
  const auto* check = job != nullptr ? miss_checks_.find(job->record.id) : nullptr;
  if (check == nullptr || job->record.epoch != event.run.epoch) return;
  const auto id = job->record.id;
  const bool has_succeeded = check->end && check->end->outcome.state == FinalState::completed;
  const auto missed = missed_by(job->record, event, has_succeeded, fits_at_home);
  if (missed.stops) {
    const auto end = miss_checks_.take_end(id);
    stop_for_misses(now, *job, missed, fits_at_home, out);
    return end ? take_end(now, *job, *end, missed.host, out) : ask_back(now, *job, Wish::revoke, out);
  }
  if (event.until == 0) {
    if (event.is_complete && !event.is_lost) copy_state(*job, missed.host, check->checkpoint, out);
    return miss_checks_.end_reading(now.instant, id, event.reached);
  }
  const auto end = miss_checks_.take_end(id);
  if (!end || (!event.is_complete && !event.is_lost)) return;
  if (!missed.paths.empty()) job->record.earlier.edit().missed = missed;
  take_end(now, *job, *end, missed.host, out);
}

// The caller saves the job.
void Origin::stop_for_misses(Now now, Job& job, const MissedFiles& missed, bool fits_at_home, Effects& out) {
  miss_checks_.forget(job.record.id);
  job.record.earlier.edit().missed = missed;
  if (missed.runs_at_home) job.record.request.edit().wishes.sites = {self_};
  if (auto* array = job.record.id.task != JobId::no_task ? find_own(array_of(job.record.id)) : nullptr)
    hold_back_tasks(now, *array, missed, fits_at_home, out);
}

// The other tasks would probably miss the same files. Those that have not started run at home, or are held.
void Origin::hold_back_tasks(Now now, Job& array, const MissedFiles& missed, bool fits_at_home, Effects& out) {
  array.record.earlier.edit().missed = MissedFiles{.host = missed.host, .paths = missed.paths, .stops = true};
  Shared<JobRequest> before;
  Shared<JobRequest> tied;  // one copy for all tasks that shared their request
  const auto hold_back = [&](Job& job) {
    if (has_begun(job.record) || is_stopped_for_misses(job.record)) return;
    if (!fits_at_home) return hold_one(now, job, out);
    if (job.record.request->wishes.sites == std::vector{self_}) return;
    if (std::holds_alternative<Awarding>(job.record.state)) give_up(now, job.record.id, ReasonCode::bidding, out);
    if (!job.record.request.same_object(before)) {
      tied = before = job.record.request;
      tied.edit().wishes.sites = {self_};
    }
    job.record.request = tied;
    commit(now, job, out);
    if (const auto* host = host_of(job.record.state); host != nullptr && *host != self_) move(now, job.record.id, out);
  };
  hold_back(array);
  for_tasks(array.record.id, hold_back);
  commit(now, array, out);
}

// A job that ends keeps the hash of the run's outputs, because the pull that writes its log also acknowledges them.
void Origin::end_stopped_run(Now now, Job& job, const Finished& message, const SiteName& host, Effects& out) {
  auto& record = job.record;
  if (record.earlier->missed->runs_at_home && !record.cancel_wished) {
    if (!record.earlier->requeue_wished) ++record.request.edit().home.edit().restarts;
    to_pending(now, job, {ReasonCode::taken_back, {{"site", host.value}}}, out);
    out.send_durable.push_back({host, OutputsAck{.run = message.run}});
    return;
  }
  Outcome outcome{.state = record.cancel_wished ? FinalState::cancelled : FinalState::failed,
                  .exit = {.code = 1},
                  .usage = message.outcome.usage,
                  .outputs = message.outcome.outputs,
                  .started = message.outcome.started,
                  .ended = message.outcome.ended,
                  .where = message.outcome.where};
  end_with_outputs(now, job, std::move(outcome), host, out);
}

}  // namespace hansa
