#include "protocol/handoff/origin.hpp"

#include <algorithm>

#include "hansa/invariant.hpp"
#include "hansa/types/job_number.hpp"
#include "protocol/handoff/rules.hpp"

namespace hansa {

Origin::Origin(SiteName self, StoreId store, OriginOptions options)
    : self_(std::move(self)), store_(store), options_(options) {}

void Origin::restore(Now now, std::vector<JobRecord> records, std::uint64_t number_floor, Effects& out,
                     Duration uptime) {
  uptime_ = Uptime(now.instant, uptime);
  last_number_ = std::max(number_floor, options_.numbers_from);
  for (auto& record : records) {
    last_number_ = std::max(last_number_, record.id.number);
    if (!(record.request == last_request_)) last_request_ = record.request;
    record.request = last_request_;
    const auto id = record.id;
    auto& job = jobs_.put_last(Job{.record = std::move(record)});
    job.since = uptime_.instant_of(job.record.kept_since, now.instant);
    // A restart forgets when it granted last: this is the latest it can have been.
    const auto* host = host_of(job.record.state);
    if (rule(Rule::restart_counts_as_grant) && host && *host != self_) job.dealings.edit().last_grant = now.instant;
    index(job);
    begins_.add(now, jobs_, job.record);
    resume_waiting(now, job, out);
    arm(now, job);
    touch(id);
    if (const auto* ended = std::get_if<Ended>(&job.record.state); ended && !ended->outputs_home) {
      pull_outputs(job, out);
    }
    const bool may_hold_copy = is_final(job.record) && job.record.checkpoint->copy.exists();
    if (may_hold_copy) drop_checkpoint(job, out);
  }
  restored_number_ = last_number_;
}

// A job of a store that was lost has the number of another by now; its whole id tells the two apart.
Origin::Job* Origin::find_own(const JobId& id) {
  const auto own = rule(Rule::id_names_the_store) ? id : JobId{.store = store_, .number = id.number, .task = id.task};
  return jobs_.get(own);
}

std::optional<JobId> Origin::resolve(std::uint64_t number, std::int32_t task) const {
  const JobId id{.store = store_, .number = number, .task = task};
  if (jobs_.contains(id)) return id;
  for (auto each : tasks_numbered(number)) {
    each.store = store_;
    if (task == JobId::no_task && slurm_number(each) == number && jobs_.contains(each)) return each;
  }
  return std::nullopt;
}

std::vector<JobId> Origin::take_changed() {
  std::vector<JobId> changed(changed_.begin(), changed_.end());
  changed_.clear();
  return changed;
}

void Origin::save(Job& job, Effects& out) {
  check(job);
  job.record.kept_since = is_final(job.record) ? uptime_.stamp(job.since) : 0;
  out.persist.emplace_back(PutJob{job.record});
  recount(job);
}

// Saves a change that may move the job's timer, and reports the job as changed.
void Origin::commit(Now now, Job& job, Effects& out) {
  save(job, out);
  arm(now, job);
  touch(job.record.id);
}

// Updates everything that is derived from the job's record.
void Origin::recount(Job& job) {
  const auto& record = job.record;
  job.stored_state = static_cast<std::uint8_t>(record.state.index());
  job.stored_epoch = static_cast<std::uint32_t>(record.epoch.value);
  jobs_.recount(job);
  index_.update(job, self_);
  if (record.id.task != JobId::no_task) arrays_.count_in_window(jobs_, record);
  datasets_.update(record);
  workspaces_.update(record);
}

// Everything that is found by something else than its id.
void Origin::index(Job& job) {
  const auto& record = job.record;
  recount(job);
  index_.add_key(record);
  arrays_.wake(record);
  if (!is_done(record)) dependencies_.add(jobs_, job.record);
}

// So many at once: after a long history a million jobs may be due together, and others wait meanwhile.
void Origin::tick(Now now, Effects& out) {
  constexpr std::size_t at_once_max = 4'096;
  for (const auto& id : timers_.take_due(now.instant, at_once_max)) {
    auto* job = find_own(id);
    if (!job) continue;
    repeat(now, *job, out);
    if (!find_own(id)) continue;
    arm(now, *job);
    check_repeats(now, *job);
  }
  for (const auto& id : folders_.end_pauses(now, jobs_)) touch(id);
  for (const auto& array : arrays_.take_due()) split(now, array, out);
  announce_blocked(now, out);
  read_miss_lists(now, out);
  choose_versions(now, out);
  open_workspaces(out);
}

std::optional<Instant> Origin::deadline() const {
  if (arrays_.has_due() || dependencies_.has_watched() || datasets_.has_due() || workspaces_.has_due())
    return Instant{};
  return earlier_of(earlier_of(timers_.next(), folders_.deadline()), miss_checks_.deadline());
}

// When this job must be looked at again.
void Origin::arm(Now now, Job& job) {
  const auto& record = job.record;
  const auto again = now.instant + options_.resend.after(job.dealings->tries);
  std::optional<Instant> at;
  const auto sooner = [&at](std::optional<Instant> other) { at = earlier_of(at, other); };
  if (!record.duties.empty()) sooner(again);
  if (waits_with_copy(job)) sooner(now.instant + std::chrono::seconds(3));
  sooner(begins_.of(record.id));
  sooner(arrivals_.deadline(job.record, options_.checkpoint_patience));
  sooner(lease_end(job));
  if (std::holds_alternative<Awarding>(record.state)) {
    sooner(again);
    sooner(job.since + options_.award_patience);
  }
  if (has_wish(record)) sooner(again);
  if (const auto* ended = std::get_if<Ended>(&record.state); ended && record.duties.empty() && ended->outputs_home) {
    sooner(job.since + options_.history);
    if (record.kept_since == 0) sooner(job.since + Uptime::save_period);
  }
  timers_.arm(record.id, now.instant, at);
}

void Origin::repeat(Now now, Job& job, Effects& out) {
  const auto id = job.record.id;
  const auto has_passed = [&](std::optional<Instant> at) { return at && now.instant >= *at; };
  if (has_passed(begins_.of(id))) {
    begins_.erase(id);
    wake(id);
  }
  if (waits_with_copy(job)) check_folder(job, out);
  if (has_passed(arrivals_.deadline(job.record, options_.checkpoint_patience))) go_without_checkpoint(now, job, out);
  if (has_passed(lease_end(job))) {
    add_duty(job, out);
    back(now, job, {ReasonCode::lease_over, {{"site", host_of(job.record.state)->value}}}, out);
    return;
  }
  if (std::holds_alternative<Awarding>(job.record.state)) {
    if (now.instant >= job.since + options_.award_patience) {
      give_up(now, id, ReasonCode::award_unanswered, out);
      return;
    }
    ++job.dealings.edit().tries;
    send_award(job, out);
  }
  if (has_wish(job.record)) {
    ++job.dealings.edit().tries;
    if (rule(Rule::wish_is_repeated)) send_revoke(job, out);
  }
  if (!job.record.duties.empty()) {
    ++job.dealings.edit().tries;
    if (rule(Rule::duty_is_repeated)) send_duties(job, out);
  }
  if (!is_final(job.record)) return;
  if (job.record.kept_since == 0) save(job, out);  // stamps the record of an older release
  expire(now, id, out);
}

void Origin::send_award(const Job& job, Effects& out) {
  invariant(job.is_stored_as<Awarding>(), "an award names an epoch that is on disk (2)", job.record.id);
  const auto& awarding = std::get<Awarding>(job.record.state);
  AwardTask task{.bid = awarding.bid, .run = run_key(job.record), .request = job.record.request, .payload = {}};
  after_disk(Rule::award_waits_for_disk, out).push_back({awarding.host, Award{.tasks = {std::move(task)}}});
}

void Origin::send_revoke(const Job& job, Effects& out) {
  const auto& delegated = std::get<Delegated>(job.record.state);
  const auto mode = delegated.wish == Wish::move ? RevokeMode::if_not_started : RevokeMode::always;
  out.send_durable.push_back(
      {delegated.host, Revoke{.run = run_key(job.record),
                              .bid = delegated.bid,
                              .mode = mode,
                              .requeues = job.record.earlier->requeue_wished && !job.record.cancel_wished,
                              .after_restore = only_doubts_host(job.record),
                              .wants_outputs = job.record.cancel_wished || job.record.earlier->requeue_wished}});
}

void Origin::send_duties(const Job& job, Effects& out) {
  for (const auto& duty : job.record.duties) {
    out.send_durable.push_back(
        {duty.host, Revoke{.run = run_key(job.record, duty.epoch), .bid = duty.bid, .by_word = duty.by_word}});
  }
}

WallTime Origin::results_kept_until(const Ended& ended) const {
  const auto& outcome = *ended.outcome;
  if (!ended.outputs_home || outcome.outputs.is_zero() || !outcome.ended.known()) return {};
  return {outcome.ended.unix_ms + options_.history / std::chrono::milliseconds(1)};
}

// A final job is kept for the history time, with its outputs home and its duties done.
void Origin::expire(Now now, const JobId& id, Effects& out) {
  const auto* job = find(id);
  const auto* ended = std::get_if<Ended>(&job->record.state);
  if (!ended || !ended->outputs_home || !job->record.duties.empty()) return;
  if (now.instant < job->since + options_.history) return;
  // An array stays as long as its tasks, and what others wait for as long as they do: it is looked at again later.
  if (has_tasks(id) || dependencies_.is_depended_on(jobs_, id)) {
    find_own(id)->since = now.instant;
    return;
  }
  index_.remove_key(job->record);
  out.persist.emplace_back(PutFact{"job_number", last_number_});
  out.persist.emplace_back(DropJob{id});
  out.staging.emplace_back(DropJobFiles{id});
  if (const auto former = run_key(job->record, job->record.former->epoch).job; former != id)
    out.staging.emplace_back(DropJobFiles{former});
  timers_.clear(id);
  dependencies_.forget(id);
  arrays_.forget(id);
  folders_.forget(id);
  datasets_.forget(id);
  jobs_.erase(id);
  touch(id);
}

void Origin::announce(Now now, const Job& job, std::string kind, std::string text, Effects& out) const {
  const auto* host = host_of(job.record.state);
  const auto* ended = std::get_if<Ended>(&job.record.state);
  out.events.push_back({.kind = std::move(kind),
                        .at = now.wall,
                        .job = format_job(self_, job.record.id),
                        .site = host    ? *host
                                : ended ? ended->host
                                        : SiteName{},
                        .text = std::move(text),
                        .user = job.record.request->user,
                        .home = job.record.request->home});
}

}  // namespace hansa
