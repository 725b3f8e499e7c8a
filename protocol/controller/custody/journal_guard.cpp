#include "protocol/controller/custody/journal_guard.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "protocol/centre/transit.hpp"
#include "protocol/controller/custody/daemon_watch.hpp"
#include "protocol/copies/custodian.hpp"

namespace hansa {
namespace {

// An answer to AskCustody holds at most this many runs, and this many copies of job records.
constexpr std::size_t told_at_once_max = 32;

constexpr auto task_max = std::numeric_limits<std::int32_t>::max();

JobId last_of(const StoreId& store, std::uint64_t number) {
  return {.store = store, .number = number, .task = task_max};
}

bool has_ended(const RunRecord& record) {
  return record.state == RunState::revoked || record.state == RunState::returned || record.state == RunState::finished;
}

// Whether this copy of a job's record shows that its origin ran jobs under that store (H51). A job that a restored
// origin only learned of from members is never placed (H61), so it is evidence only if it ran at the origin itself.
bool shows_work(const JobRecord& copy, const SiteName& origin) {
  const auto* ended = std::get_if<Ended>(&copy.state);
  const auto* host = ended ? &ended->host : host_of(copy.state);
  return !copy.former->is_lost || (host != nullptr && *host == origin);
}

}  // namespace

bool JournalGuard::is_same_job(const RunRecord& record, const AwardTask& task) const {
  if (!(record.request == task.request)) return false;
  const auto payload = payload_of_run_(record.key);
  return !payload || *payload == task.payload;
}

// AskCustody with the sender's own name as `origin` asks for its newest job. Older releases answer `agreed = false`.
void JournalGuard::ask(const SiteName& peer, Effects& out) const {
  const auto last = last_of(store_, origin_.last_number());
  out.send_durable.push_back(
      {peer, AskCustody{.origin = self_, .with_copies = true, .after_run = {.job = last}, .after_copy = last}});
}

void JournalGuard::step(Now now, const SiteName& from, const AskCustody& m, const DaemonWatch& daemons,
                        Effects& out) const {
  CustodyReport report{.origin = from,
                       .agreed = true,
                       .with_copies = m.with_copies,
                       .other_daemon = daemons.has_another(now, from),
                       .addressee = daemons.accepted(from)};
  const auto& store = m.after_run.job.store;
  report.mark = marks_.highest_of(store);
  if (m.whole) {
    hand_back(from, m, report);
    if (!report.more) report.other_stores = stores_used_by(now, from, store);
  } else if (stores_.of(from) == store) {
    name_newest(from, store, report);
  }
  out.send_durable.push_back({from, std::move(report)});
}

void JournalGuard::name_newest(const SiteName& from, const StoreId& store, CustodyReport& report) const {
  const auto end = last_of(store, std::numeric_limits<std::uint64_t>::max());
  const auto* run = host_.runs().last_before({.job = end});
  if (run && run->record.origin == from) report.last_run = run->record.key;
  if (transit_ != nullptr) {
    const auto& passages = transit_->passages();
    const auto next = passages.lower_bound({.job = end});
    if (next != passages.begin() && std::prev(next)->second.origin == from)
      report.last_run = std::max(report.last_run, std::prev(next)->first);
  }
  const auto& copies = shelf_.copies();
  const auto after = copies.lower_bound(end);
  if (after != copies.begin() && std::prev(after)->second.origin == from) report.last_copy = std::prev(after)->first;
}

// Reports one page of all that this site knows of the asking origin's own jobs.
void JournalGuard::hand_back(const SiteName& from, const AskCustody& m, CustodyReport& report) const {
  const auto& store = m.after_run.job.store;
  report.kept_for = host_.retention();
  report.last_run = m.after_run;
  report.last_copy = m.after_copy;
  const auto& runs = host_.runs();
  for (auto run = runs.upper_bound(m.after_run); run != runs.end() && run->first.job.store == store; ++run) {
    if (run->second.record.origin != from) continue;
    if (report.runs.size() == told_at_once_max) {
      report.more = true;
      break;
    }
    report.last_run = run->first;
    const auto& record = run->second.record;
    if (record.state == RunState::accepted) {  // report it too: its origin may have confirmed it
      report.runs.push_back({.run = record.key, .request = record.request, .accepted = record.accepted_at});
    } else if (auto told = custody_run(run->second)) {
      report.runs.push_back(std::move(*told));
    }
  }
  if (transit_ != nullptr) add_passages(from, m, report);
  const auto& copies = shelf_.copies();
  for (auto copy = copies.upper_bound(m.after_copy); copy != copies.end() && copy->first.store == store; ++copy) {
    if (copy->second.origin != from) continue;
    if (report.copies.size() == told_at_once_max) {
      report.more = true;
      break;
    }
    report.last_copy = copy->first;
    report.copies.push_back(copy->second.record);
  }
}

// Merges the passages into the page of runs, so that it still holds all runs up to `last_run`. A passage that is only
// awarded is left out, since a restored origin confirms no award of its former store.
void JournalGuard::add_passages(const SiteName& from, const AskCustody& m, CustodyReport& report) const {
  const auto last_of_host = report.more ? std::optional(report.last_run) : std::nullopt;
  const auto& passages = transit_->passages();
  std::size_t added = 0;
  for (auto at = passages.upper_bound(m.after_run); at != passages.end(); ++at) {
    const auto& [run, passage] = *at;
    if (run.job.store != m.after_run.job.store || (last_of_host && run > *last_of_host)) return;
    if (passage.origin != from) continue;
    report.last_run = std::max(report.last_run, run);
    if (passage.state == PassageState::awarded || (passage.is_over() && passage.state != PassageState::finished))
      continue;
    report.runs.push_back({.run = run,
                           .request = passage.request,
                           .started = passage.state != PassageState::accepted,
                           .over = passage.is_over(),
                           .outputs_kept = passage.outputs_kept,
                           .outcome = *passage.outcome,
                           .accepted = passage.awarded_at});
    if (++added < told_at_once_max) continue;
    std::erase_if(report.runs, [&](const CustodyRun& told) { return told.run > at->first; });
    report.last_run = run;
    report.more = true;
    return;
  }
}

std::vector<StoreUse> JournalGuard::stores_used_by(Now now, const SiteName& origin, const StoreId& except) const {
  std::map<StoreId, WallTime> last;
  const auto note = [&](const StoreId& store, WallTime at) { last[store] = std::max(last[store], at); };
  for (const auto& [key, run] : host_.runs()) {
    if (run.record.origin == origin) note(key.job.store, run.record.accepted_at);
  }
  if (transit_ != nullptr) {
    for (const auto& [run, passage] : transit_->passages()) {
      if (passage.origin == origin) note(run.job.store, passage.awarded_at);
    }
  }
  for (const auto& [job, copy] : shelf_.copies()) {
    if (copy.origin == origin && shows_work(copy.record, origin)) note(job.store, copy.as_of);
  }
  std::vector<StoreUse> uses;
  for (const auto& [store, at] : last) {
    if (store != except)
      uses.push_back({store, std::chrono::milliseconds(std::max<std::int64_t>(0, now.wall.unix_ms - at.unix_ms))});
  }
  return uses;
}

void JournalGuard::refuse(const SiteName& from, const AskCustody& m, const DaemonWatch& daemons, Effects& out) const {
  if (m.origin != from) return;
  out.send_durable.push_back({from, CustodyReport{.origin = from,
                                                  .with_copies = m.with_copies,
                                                  .other_daemon = true,
                                                  .mark = marks_.highest_of(m.after_run.job.store),
                                                  .original_lives = daemons.original_lives(from),
                                                  .addressee = daemons.ignored(from)}});
}

void JournalGuard::greeted(const SiteName& peer, const DaemonId& daemon) {
  if (std::exchange(daemon_of_[peer], daemon) != daemon) refused_since_.erase(peer);
}

void JournalGuard::report_other_daemon(Now now, const SiteName& from, bool counts, Effects& out) {
  constexpr Duration told_every = std::chrono::minutes(10);
  // Wait before warning of two daemons: peers also refuse a restored site for a while when its original has just died.
  if (!counts && now.instant - refused_since_.try_emplace(from, now.instant).first->second < DaemonWatch::silence)
    return;
  const auto [told, is_new] = told_.try_emplace(from, now.instant);
  if (!is_new && now.instant - told->second < told_every) return;
  told->second = now.instant;
  const std::string text = counts ? "another daemon speaks for this site, on a copy of its machine or folder. " +
                                        from.value + " listens to this one; stop the other"
                                  : from.value +
                                        " hears another daemon of this site, the original. It listens to this one once "
                                        "the original is silent; if this copy is not to replace it, stop this daemon";
  out.events.push_back({.kind = "site_runs_twice", .at = now.wall, .site = from, .text = text});
}

// If the peer prefers another daemon of this site, disconnect for a while, so that the other daemon can reconnect.
void JournalGuard::step(Now now, const SiteName& from, const CustodyReport& m, Effects& out) {
  if (m.other_daemon) report_other_daemon(now, from, m.agreed, out);
  if (m.other_daemon && !m.agreed) out.cut_off.push_back(from);
  origin_.run_seen(now, from, m.last_run, out);
  origin_.run_seen(now, from, {.job = m.last_copy}, out);
}

// An origin with an outdated journal may award an epoch again, with a valid bid. That is refused, unless the recorded
// run is alive and has the same request and payload. An award with a used bid is a retransmission. It is ignored if it
// differs from a live run on record, since it was then refused before.
bool JournalGuard::refuse_used_epoch(const SiteName& from, const AwardTask& task, Effects& out) {
  const auto* run = host_.find(task.run);
  if (!run || run->record.origin != from) return false;
  const bool is_new = host_.bidder().use_up(task.bid, from);
  if (has_ended(run->record) ? !is_new : is_same_job(run->record, task)) return false;
  if (!is_new) return true;
  out.events.push_back({.kind = "epoch_used_again",
                        .job = format_job(from, task.run.job),
                        .site = from,
                        .text = "refused: this site already had another run with that number; the journal of " +
                                from.value + " is an older copy"});
  out.send_durable.push_back({from, Refused{.run = task.run,
                                            .reason = DeclineReason::policy,
                                            .text = "this site already had another run with that number"}});
  return true;
}

}  // namespace hansa
