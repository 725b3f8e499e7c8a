// Origin: what hosts say of their epochs. One handler a row of the contract's table.
//
// "Current" means: the job is Awarding or Delegated, this is its epoch, and the sender is its host. Everything else is
// an answer to a duty, or to nothing at all; it is acknowledged so that the host can let go.
#include <algorithm>

#include "hansa/invariant.hpp"
#include "hansa/types/missing_results.hpp"
#include "hansa/types/utf8.hpp"
#include "protocol/handoff/origin.hpp"
#include "protocol/handoff/rules.hpp"

namespace hansa {

// A failure may come again at every try, and only the host's words say what to change.
static Reason why_returned(const Return& message) {
  constexpr std::size_t text_bytes_max = 500;
  Reason why = code_of(message.reason);
  const bool failed = message.reason == ReturnReason::start_failed || message.reason == ReturnReason::staging_failed;
  if (!failed) return why;
  auto detail = message.text.why();
  const auto whole = to_text(detail);
  const auto shown = shown_as_utf8(cut_to_bytes(whole, text_bytes_max));
  why.add(shown == whole ? std::move(detail) : said(shown));
  return why;
}
namespace {

enum class Standing : std::uint8_t { awarding, delegated, other };

Standing standing(const JobRecord& record, const RunKey& run, const SiteName& from) {
  const auto* host = host_of(record.state);
  const bool same_epoch = record.epoch == run.epoch || !rule(Rule::answer_is_of_the_current_epoch);
  if (!host || *host != from || !same_epoch) return Standing::other;
  return std::holds_alternative<Awarding>(record.state) ? Standing::awarding : Standing::delegated;
}

Reason at(ReasonId code, const SiteName& site) {
  return {code, {{"site", site.value}}};
}

// A job that asks for its requeue may exit before its host hears of that.
bool is_placed_again(const JobRecord& record, const Outcome& outcome) {
  const bool undone = outcome.state == FinalState::cancelled && std::get<Delegated>(record.state).wish == Wish::revoke;
  return !record.cancel_wished && (undone || record.earlier->requeue_wished || runs_again(outcome, *record.request));
}

// A job that loses all its work each time would never end on lent machines.
void count_run_in_vain(JobRecord& record, const Outcome& outcome) {
  if (outcome.state != FinalState::preempted || !record.request->reclaimable.holds()) return;
  const auto& known = *record.checkpoint;
  const bool has_saved = (outcome.checkpoint->exists() && outcome.checkpoint->list != known.copied) ||
                         (known.copy.exists() && known.copy.epoch == record.epoch);
  auto& runs = record.request.edit().reclaimable.runs_in_vain;
  runs = has_saved ? 0 : runs + 1;
}

Reason why_interrupted(const Outcome& outcome, const Retries& retries, const SiteName& from) {
  if (outcome.state == FinalState::preempted) return at(ReasonCode::preempted, from);
  if (outcome.state == FinalState::node_fail) return at(ReasonCode::node_failed, from);
  const bool is_late = outcome.state == FinalState::timeout;
  auto why = at(is_late ? ReasonCode::retried_after_limit : ReasonCode::retried, from);
  if (!is_late) why.values.emplace_back("code", std::int64_t{outcome.exit.code});
  why.values.emplace_back("retry", std::int64_t{retries.used});
  why.values.emplace_back("retries", std::int64_t{retries.allowed});
  return why;
}

Reason why_again(const Outcome& outcome, const Retries& retries, const SiteName& from) {
  auto reason = why_interrupted(outcome, retries, from);
  const auto& problem = outcome.checkpoint->problem;
  if (!problem.empty()) reason.add(quoting(ReasonCode::checkpoint_unusable, "why", problem.why()));
  return reason;
}

// Notes a store's refusal. True if a second host has met the same one, or the only host has met it three times.
bool repeats_store_complaint(JobRecord& record, const SiteName& host, const Reason& why) {
  if (why.code != ReasonCode::objects_withheld) return false;
  auto& last = record.earlier.edit().complaint.edit();
  const std::string code(cut_to_bytes(why.text("said"), 64));
  if (code != last.code) last = {.host = host, .code = code};
  return ++last.times >= 3 || host != last.host;
}

// Each report gives a slightly different start, so only a large difference counts, as when this site's clock was set.
bool note_start(Now now, const Progress& progress, Delegated& delegated) {
  if (progress.phase != RunPhase::running) return false;
  const WallTime told{now.wall.unix_ms - progress.since / std::chrono::milliseconds(1)};
  if (std::abs(told.unix_ms - delegated.started_at.unix_ms) < 60'000) return false;
  delegated.started_at = told;
  return true;
}

}  // namespace

// The outputs of a run that does not count are wanted by nobody; those of a final job, and those that the
// next run goes on from, until they are home.
bool outputs_are_wanted(const Origin::Job* job, const RunKey& run, const SiteName& from) {
  if (job && (awaits_checkpoint_of(job->record, run, from) || awaits_files_of(job->record, run, from))) return true;
  const auto* ended = job ? std::get_if<Ended>(&job->record.state) : nullptr;
  return ended && !ended->outputs_home && ended->host == from && job->record.epoch == run.epoch;
}

namespace {

bool is_deleted(const MissingResult& result) {
  return result.why.coded->code == ReasonCode::file_no_room;
}

// A host says an end again when it has deleted what it kept of the missing results, with that as the new reason for
// each. False when it says nothing new.
bool learn_why_missing(JobRecord& record, const Finished& message, const SiteName& from) {
  auto* ended = std::get_if<Ended>(&record.state);
  if (!ended || ended->host != from || record.epoch != message.run.epoch) return false;
  auto missing = ended->outcome->missing;
  const auto& told = message.outcome.missing.named;
  // Those that the host told come first, in its order. Behind them are those that got lost on the way.
  for (std::size_t i = 0; i < std::min(told.size(), missing.named.size()); ++i) {
    auto& known = missing.named[i];
    if (known.why.coded->code == ReasonCode::file_not_made) continue;  // older hosts call those deleted too
    if (known.path == told[i].path && is_deleted(told[i]) && !is_deleted(known)) known.why = told[i].why;
  }
  if (missing == ended->outcome->missing) return false;
  replace_missing(ended->outcome.edit(), missing);
  auto reason = without_missing(ended->outcome->reason);
  reason.add(at(ReasonCode::results_deleted, from));
  record.reason = reason;
  return true;
}

// A centre says an end again, without its files, when its operator has declared the host dead (T19).
bool are_files_lost_behind_centre(const Outcome& outcome) {
  const auto& named = outcome.missing.named;
  return !named.empty() && named.front().why.coded->within("why_reason").code == ReasonCode::lost_behind_centre;
}

// Whether outputs that the host had did not arrive here. They stay there, for people to fetch.
bool lacks_outputs(const Origin::Job* job, const Finished& message, const SiteName& from) {
  const auto* ended = job ? std::get_if<Ended>(&job->record.state) : nullptr;
  return ended && ended->host == from && job->record.epoch == message.run.epoch &&
         ended->outcome->missing.count > message.outcome.missing.count;
}

}  // namespace

void Origin::step(Now now, const SiteName& from, const Accepted& message, Effects& out) {
  if (!message.spared_by.is_zero()) return confirm_anew(now, from, message, out);
  auto* job = find_of(message.run);
  const auto where = job ? standing(job->record, message.run, from) : Standing::other;
  if (where == Standing::other || run_key(job->record).job != job->record.id) {  // a former award is never confirmed
    if (!rule(Rule::given_up_is_cleaned_up)) return;
    out.send_durable.push_back({from, Revoke{.run = message.run, .bid = {}, .mode = RevokeMode::if_not_started}});
    return;
  }
  if (where == Standing::awarding) {
    const auto awarding = std::get<Awarding>(job->record.state);
    job->record.state = Delegated{.host = awarding.host, .host_store = awarding.host_store, .bid = awarding.bid};
    job->since = now.instant;
    job->first_try();
    save(*job, out);
    announce(now, *job, "job_placed", "accepted", out);
    touch(job->record.id);
  } else if (std::get<Delegated>(job->record.state).wish != Wish::none) {
    send_revoke(*job, out);
    return;
  }
  job->dealings.edit().last_grant = now.instant;
  job->dealings.edit().heard = now.instant;
  invariant(job->is_stored_as<Delegated>(), "a run is confirmed only when its delegation is on disk (1)",
            message.run.job);
  after_disk(Rule::confirm_waits_for_disk, out)
      .push_back({from, Confirm{.run = message.run, .number = message.number}});
  arm(now, *job);
}

void Origin::step(Now now, const SiteName& from, const Refused& message, Effects& out) {
  auto* job = find_of(message.run);
  if (!job) return;
  if (standing(job->record, message.run, from) == Standing::other) return end_duty(now, *job, message.run, from, out);
  back(now, *job, {ReasonCode::refused, {{"site", from.value}, {"why", code_of(message.reason)}}}, out);
}

void Origin::step(Now now, const SiteName& from, const Progress& message, Effects& out) {
  auto* job = find_of(message.run);
  if (!job || standing(job->record, message.run, from) != Standing::delegated) return;
  const auto& shown = job->dealings->progress;
  if (shown && (*shown)->phase == RunPhase::running && message.phase < RunPhase::running) return;  // it was overtaken
  auto& delegated = std::get<Delegated>(job->record.state);
  if (from != self_) {  // of an own run this site knows more than it tells itself
    job->dealings.edit().progress = message;
    job->dealings.edit().progress_at = job->dealings.edit().heard = now.instant;
  }
  const bool alive = message.phase >= RunPhase::running;
  const bool first = alive && !delegated.started;
  const bool drop_wish = alive && delegated.wish == Wish::move;
  // The folder was checked at the award, and may have gone while the run was queued.
  if (first && from != self_ && now.instant > job->since + std::chrono::seconds(1)) check_folder(*job, out);
  const bool start_is_news = note_start(now, message, delegated);
  if (first || drop_wish || start_is_news) {
    delegated.started = true;
    if (drop_wish) delegated.wish = Wish::none;
    save(*job, out);
    arm(now, *job);
  }
  if (first) {
    announce(now, *job, "job_started", message.where, out);
    start_changes_others(now, *job);
  }
  if (alive && message.has_miss_list && checks_misses(job->record)) miss_checks_.watch(now.instant, job->record.id);
  hear_of_obstacle(now, *job, *message.checkpoint, out);
  hear_of_state(now, *job, *message.checkpoint, out);
  touch(job->record.id);
}

void Origin::step(Now now, const SiteName& from, const Finished& message, Effects& out) {
  auto* job = find_of(message.run);
  const auto where = job ? standing(job->record, message.run, from) : Standing::other;
  if (where == Standing::awarding) return;  // nothing runs unconfirmed: this host breaks the protocol
  if (where == Standing::other) {
    if (job) report_overlap(now, *job, message, from, out);
    if (job) end_duty(now, *job, message.run, from, out);
    if (job && learn_why_missing(job->record, message, from)) save(*job, out);
    if (are_files_lost_behind_centre(message.outcome) && outputs_are_wanted(job, message.run, from)) {
      is_pending(job->record) ? go_without_checkpoint(now, *job, out)
                              : go_without_results(now, *job, message.outcome.missing, out);
    }
    if (job) arm(now, *job);
    if (!rule(Rule::old_answers_are_acknowledged)) return;
    out.send_durable.push_back({from, FinishedAck{.run = message.run}});
    // Results of a store that was lost are kept where they are, for people to find.
    const bool are_wanted = outputs_are_wanted(job, message.run, from) || lacks_outputs(job, message, from);
    if ((job || message.run.job.store == store_) && !are_wanted) {
      out.send_durable.push_back({from, OutputsAck{.run = message.run}});
    }
    return;
  }
  if (!holds_end_for_check(*job, message, out)) take_end(now, *job, message, from, out);
}

void Origin::take_end(Now now, Job& job, const Finished& message, const SiteName& host, Effects& out) {
  if (is_stopped_for_misses(job.record)) {
    end_stopped_run(now, job, message, host, out);
  } else if (job.record.cancel_wished && message.outcome.reason.coded->code == ReasonCode::lost_behind_centre) {
    to_cancelled(now, job, out);
  } else if (is_placed_again(job.record, message.outcome)) {
    run_again(now, job, message, host, out);
  } else {
    end_with_outputs(now, job, message.outcome, host, out);
  }
  after_disk(Rule::finished_ack_waits_for_disk, out).push_back({host, FinishedAck{.run = message.run}});
}

void Origin::end_with_outputs(Now now, Job& job, Outcome outcome, const SiteName& host, Effects& out) {
  const bool has_outputs = !outcome.outputs.is_zero();
  to_ended(now, job, std::move(outcome), host, out);
  if (!has_outputs) out.send_durable.push_back({host, OutputsAck{.run = run_key(job.record)}});
  // What earlier runs handed on still has to be sorted into results and other files.
  if (has_outputs || (job.record.request->hands_files_on() && !job.record.earlier->host.empty()))
    pull_outputs(job, out);
}

void Origin::run_again(Now now, Job& job, const Finished& message, const SiteName& host, Effects& out) {
  auto& record = job.record;
  const bool died = runs_again(message.outcome, *record.request);
  if (died && record.request->home->has_folder() && !record.earlier->requeue_wished)
    ++record.request.edit().home.edit().restarts;
  if (is_retried(message.outcome, *record.request) && !record.earlier->requeue_wished)
    ++record.request.edit().retries.used;
  count_run_in_vain(record, message.outcome);
  folders_.outdate(job.record);
  bool awaits = await_files(now, job, message.outcome, host, out);
  if (died || message.outcome.checkpoint->exists()) awaits |= await_checkpoint(now, job, message.outcome, host, out);
  const auto why = died ? why_again(message.outcome, record.request->retries, host) : at(ReasonCode::taken_back, host);
  to_pending(now, job, why, out);
  if (!awaits) out.send_durable.push_back({host, OutputsAck{.run = message.run}});
}

void Origin::step(Now now, const SiteName& from, const Revoked& message, Effects& out) {
  auto* job = find_of(message.run);
  if (!job) return;
  if (standing(job->record, message.run, from) == Standing::other) return end_duty(now, *job, message.run, from, out);
  // A host that knows nothing of a run that it had started has lost its store, and the run with it.
  const auto* delegated = std::get_if<Delegated>(&job->record.state);
  if (delegated && delegated->started && !job->record.cancel_wished && !job->record.request->requeue) {
    const auto reason = at(ReasonCode::run_lost, from);
    to_ended(now, *job, Outcome{.state = FinalState::node_fail, .reason = reason, .ended = now.wall}, from, out);
    return;
  }
  back(now, *job, at(ReasonCode::taken_back, from), out);
}

void Origin::step(Now now, const SiteName& from, const Return& message, Effects& out) {
  auto* job = find_of(message.run);
  if (job && standing(job->record, message.run, from) != Standing::other) {
    const bool needs_copy = from == self_ && message.text.why().code == ReasonCode::folder_not_entered;
    if (needs_copy) job->record.request.edit().home.edit().in_place = false;
    const bool is_hopeless = repeats_store_complaint(job->record, from, message.text.why());
    back(now, *job, {ReasonCode::returned, {{"site", from.value}, {"why", why_returned(message)}}}, out);
    if (is_hopeless && is_pending(job->record)) to_failed(now, *job, message.text.why(), out);
  } else if (job) {
    end_duty(now, *job, message.run, from, out);
  }
  after_disk(Rule::return_ack_waits_for_disk, out).push_back({from, ReturnAck{.run = message.run}});
}

}  // namespace hansa
