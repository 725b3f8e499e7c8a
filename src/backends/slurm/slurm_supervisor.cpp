#include "src/backends/slurm/slurm_supervisor.hpp"
#include "src/node/run/sign_of_life.hpp"

#include <algorithm>

#include "src/backends/slurm/known_cluster.hpp"

namespace hansa {

static std::string silence_of_slurm(const std::string& what) {
  return "Slurm does not answer (" + what + ")";
}

SlurmSupervisor::SlurmSupervisor(BackendSettings settings, BackendAbilities abilities, Account account,
                                 RunFolders folders, SlurmPools pools, const std::vector<Account>& of_organisations,
                                 const std::string& problem)
    : ShimBackend(std::move(settings), std::move(abilities), std::move(account), std::move(folders)),
      commands_(own_, settings_.state_folder, settings_.site),
      pools_(std::move(pools)),
      accounts_(of_organisations, site_of_accounts()),
      interval_(own_.poll_min) {
  access_.add(user_of("", layout_.account(), false));
  if (!of_organisations.empty()) access_.add(user_of(of_organisations.front().name, of_organisations.front(), false));
  remember_pools(folders_.root(), pools_);
  if (!problem.empty()) {
    trouble_since_ = now();
    load_.problem = silence_of_slurm("sinfo: " + problem);
  }
  loop_.start([this](std::uint64_t token) {
    if (token == Alarms::token) return alarms_.on_ready();
    runner_.on_ready(token);
  });
  loop_.post([this] { watch_fence(); });
  loop_.post([this] { poll(); });
}

SlurmSupervisor::~SlurmSupervisor() {
  loop_.stop();
}

// The next question to a silent Slurm takes many seconds to fail, and the site must not bid meanwhile.
void SlurmSupervisor::site_listens() {
  load_told_ = trouble_since_.has_value();
  if (trouble_since_) settings_.handler->on_event(load_);
  if (!trouble_since_ && cluster_read_at_ && !round_.under_way && in_charge()) report_load();
  poll_soon();
}

void SlurmSupervisor::tell(BackendEvent event) {
  poll_after_change();
  ShimBackend::tell(std::move(event));
}

// Slurm has no news of it, so its folder need not be read. The glances will find its end.
static bool runs_quietly(const SlurmRun& run, const std::vector<const slurm::Job*>& lines) {
  return run.is_left_alone() && lines.size() == 1 && lines[0]->id == run.id && lines[0]->state == "RUNNING" &&
         lines[0]->preempted_s == 0;
}

void SlurmSupervisor::polled() {
  round_.under_way = false;
  round_took_ = std::max(now() - round_.began, round_took_ / 2);
  if (!round_.trouble.empty()) {
    cluster_read_at_.reset();
    note_trouble(round_.trouble);
  } else if (in_charge()) {
    trouble_since_.reset();
    std::map<RunKey, Lines> by_run;
    for (const auto& job : state_.jobs) {
      if (const auto run = run_of_slurm_job(job.name)) by_run[*run].push_back(&job);
    }
    std::vector<RunKey> keys;
    for (const auto& [key, run] : runs_) keys.push_back(key);
    for (const auto& key : keys) {
      const auto run = runs_.find(key);
      if (run == runs_.end() || !round_.is_about(key)) continue;
      const auto& lines = by_run[key];
      runs_quietly(run->second, lines) ? look_at_cards(key, run->second) : look_at(key, see(key), lines);
    }
    // What is decided and still stands in line came late, or twice, or Slurm has forgotten that it ran.
    for (const auto& [key, lines] : by_run) {
      for (const auto* job : lines) {
        if (job->phase() != slurm::JobPhase::waiting || runs_.contains(key)) continue;
        const auto standing = see(key).standing;
        if (standing == SlurmStanding::host_claimed || standing == SlurmStanding::ended)
          unwanted_.insert({job->id, key});
      }
    }
    cancel_unwanted();
    report_load();
    if (round_.reads_cluster) ask_outlook();
  }
  glance_soon();
  plan_poll();
}

// Slurm does not answer: nothing is concluded, and nobody is promised anything.
void SlurmSupervisor::note_trouble(const std::string& what) {
  if (!trouble_since_) trouble_since_ = now();
  LoadReported report{.problem = silence_of_slurm(what)};
  report.given_up = now() - *trouble_since_ >= own_.give_up;
  if (load_told_ && !load_.problem.empty() && load_.given_up == report.given_up) return;
  load_ = report;
  load_told_ = true;
  settings_.handler->on_event(std::move(report));
}

void SlurmSupervisor::cancel_unwanted() {
  constexpr std::size_t at_once = 100;
  std::vector<std::uint64_t> ids;
  std::set<JobOfRun> there;
  for (const auto& job : state_.jobs) {
    const auto run = run_of_slurm_job(job.name);
    if (!run || !there.insert({job.id, *run}).second || job.phase() == slurm::JobPhase::over) continue;
    if (!unwanted_.contains({job.id, *run})) continue;
    ids.push_back(job.id);
    cancelled_.insert({job.id, *run});
  }
  for (auto* jobs : {&unwanted_, &cancelled_})
    std::erase_if(*jobs, [&](const auto& job) { return !there.contains(job); });
  for (std::size_t first = 0; first < ids.size(); first += at_once) {
    const std::vector<std::uint64_t> part(
        ids.begin() + static_cast<std::ptrdiff_t>(first),
        ids.begin() + static_cast<std::ptrdiff_t>(std::min(ids.size(), first + at_once)));
    runner_.run(commands_.cancel(part), [](const CommandResult&) {});
  }
}

// --- What its answer means ------------------------------------------------------------------------------------------

static bool slurm_runs_it(const std::vector<const slurm::Job*>& lines) {
  return std::any_of(lines.begin(), lines.end(),
                     [](const slurm::Job* job) { return job->phase() == slurm::JobPhase::on_nodes; });
}

void SlurmSupervisor::look_at(const RunKey& key, const SlurmSight& sight, const Lines& lines) {
  auto& run = runs_.at(key);
  switch (sight.standing) {
    case SlurmStanding::untouched:
      return look_at_unclaimed(key, run, lines);
    case SlurmStanding::host_claimed:
      if (run.submission) tell(StartFailed{.run = key, .claim_lost = true, .why = ReasonCode::start_revoked});
      return run_is_over(key);
    case SlurmStanding::never_ran:
      if (run.told_started) {  // so the job wrote that, not its wrapper
        auto status = sight.status;
        status.ending = RunEnding::wrapper_killed;
        return settle(key, run, status, lines);
      }
      tell(StartFailed{.run = key, .why = sight.status.reason.why(), .where = sight.status.where});
      return run_is_over(key);
    case SlurmStanding::running:
      return look_at_claimed(key, run, sight, lines);
    case SlurmStanding::unsettled:
      if (sight.status.elapsed_us > 0) note_started(key, run, sight);
      return look_at_unsettled(key, run, sight, lines);
    case SlurmStanding::ended:
      if (sight.status.elapsed_us > 0) note_started(key, run, sight);
      if (awaits_use_of_steps(key, run)) return;
      tell_end(key, sight.status);
      return run_is_over(key);
  }
}

void SlurmSupervisor::note_started(const RunKey& key, SlurmRun& run, const SlurmSight& sight) {
  const bool runs = sight.status.elapsed_us > 0 || (sight.pulse && sight.pulse->started_ms > 0);
  if (run.told_started || !runs) return;
  run.told_started = true;
  run.submission.reset();
  run.unjudged.reset();
  run.started = WallTime{sight.claim.made_at_ms};
  tell(RunStarted{.run = key, .at = run.started});
}

void SlurmSupervisor::look_at_claimed(const RunKey& key, SlurmRun& run, const SlurmSight& sight, const Lines& lines) {
  note_started(key, run, sight);
  const auto beats = sight.pulse ? sight.pulse->count : 0;
  if (beats != run.beats) {
    run.beats = beats;
    run.beat_at = now();
  }
  const auto holder = sight.pulse ? static_cast<std::uint64_t>(sight.pulse->batch_job) : 0;
  for (const auto* job : lines) {
    if (run.id == 0 && job->phase() == slurm::JobPhase::on_nodes) run.id = job->id;  // after a restart
    if (job->phase() == slurm::JobPhase::waiting && sight.is_claimed_by_other_than(job->id))
      unwanted_.insert({job->id, key});
    if (job->id == holder && job->state == "RUNNING") hear_preemption(key, run, *job);
  }
  say_notice(key, run);
  look_at_cards(key, run);
  if (run.stop != StopRequest::by_hand) say_stop(key, run);
  if (!slurm_runs_it(lines)) look_at_orphan(key, run, sight, lines);
}

// Slurm's word for its end is in an answer that was asked for after the end; one that was on its way may still have it
// in the queue. What Slurm has dropped from its list its accounting may know.
void SlurmSupervisor::look_at_unsettled(const RunKey& key, SlurmRun& run, const SlurmSight& sight, const Lines& lines) {
  if (!run.unsettled_since) run.unsettled_since = now();
  if (run.asking) return;
  if (round_.began <= *run.unsettled_since) return poll_soon();
  const auto id = sight.pulse ? static_cast<std::uint64_t>(sight.pulse->batch_job) : 0;
  if (lines.empty() && id != 0 && !run.asked_accounting) return ask_accounting(key, run, id);
  constexpr unsigned lingering_max = 30;  // as in run_is_over()
  for (const auto* job : lines) {
    if (job->state != "RUNNING") continue;
    if (++run.lingering > lingering_max) unwanted_.insert({job->id, key});
    poll_soon();
  }
  if (!slurm_runs_it(lines) && !awaits_use_of_steps(key, run)) settle(key, run, sight.status, lines);
}

// Slurm does not run it (any more, or as far as it remembers). While its pulse goes on it lives, whatever Slurm says.
void SlurmSupervisor::look_at_orphan(const RunKey& key, SlurmRun& run, const SlurmSight& sight, const Lines& lines) {
  poll_after_change();
  const auto silence = now() - run.beat_at;
  if (run.asking || silence < 3 * own_.pulse + std::chrono::seconds(1)) return;
  const auto id = sight.pulse ? static_cast<std::uint64_t>(sight.pulse->batch_job) : run.id;
  if (lines.empty() && id != 0 && !run.asked_accounting) return ask_accounting(key, run, id);
  // A wrapper that lives after all, cut off, ends its job when it can read this.
  write_stop(control_of(key).get(), StopRequest::cancelled);
  RunStatus status{.ending = RunEnding::wrapper_killed, .code = 137, .signal = 9};
  status.started_ms = sight.claim.made_at_ms;
  status.ended_ms = wall_ms();
  const auto last_ms =
      last_sign_of_life_ms(control_of(key).get(), status.started_ms, status.ended_ms - silence.count() / 1'000);
  status.elapsed_us = (last_ms - status.started_ms) * 1'000;
  status.where = sight.pulse ? sight.pulse->where : "";
  settle(key, run, status, lines);
}

}  // namespace hansa
