// When Slurm is asked, and for what. A round reads the whole cluster if that is due, and else only this site's jobs.
#include <algorithm>

#include "src/backends/slurm/slurm_supervisor.hpp"
#include "src/backends/slurm/waiting_owners.hpp"

namespace hansa {

// Rounds are ten times their own duration apart, so that a slow Slurm spends about a tenth of its time on our queries.
static constexpr int rounds_apart = 10;

// This poll is not urgent, because the runs' folders already show their starts and ends.
void SlurmSupervisor::poll_after_change() {
  poll_within(std::max(own_.poll_min, rounds_apart * round_took_));
}

void SlurmSupervisor::poll_within(Duration interval) {
  last_change_ = now();
  glance_soon();
  if (interval >= interval_) return;
  interval_ = interval;
  if (!round_.under_way) plan_poll();
}

void SlurmSupervisor::plan_poll() {
  alarms_.after(std::max(Duration{0}, round_.began + interval_ - now()), [this, number = ++poll_number_] {
    if (number == poll_number_) poll();
  });
}

void SlurmSupervisor::read_cluster_soon() {
  cluster_read_at_.reset();
  poll_soon();
}

// Polls when a run begins to wait: the site may hold it back only because a stale reading shows a full cluster.
void SlurmSupervisor::notice_waiting_runs() {
  const bool some_wait = settings_.has_waiting_runs();
  if (!std::exchange(had_waiting_runs_, some_wait) && some_wait) poll_soon();
}

slurm::Interest SlurmSupervisor::interest() {
  for (auto& [key, run] : runs_) {
    if (facts_of(key, run).is_lent) return slurm::Interest::lent_runs;
  }
  return settings_.has_waiting_runs() ? slurm::Interest::waiting_runs : slurm::Interest::bids;
}

void SlurmSupervisor::poll() {
  if (round_.under_way) return;
  const bool has_news = last_change_ >= round_.began || !load_told_;
  const auto wanted = interest();
  round_ = {.under_way = true,
            .is_idle = wanted == slurm::Interest::bids && !slurm::polls_eagerly(own_),
            .open = 0,
            .trouble = {},
            .began = now()};
  interval_ = std::max(own_.poll_min, std::min(own_.poll_max, std::max(interval_ * 7 / 5, rounds_apart * round_took_)));
  const auto pause = slurm::pause_between_readings(own_, state_.nodes.size() + state_.jobs.size(), wanted);
  ++round_.open;
  ask_about_idle_accounts();
  execs_.close_idle_ports();
  !cluster_read_at_ || now() >= *cluster_read_at_ + pause ? read_cluster() : ask_own_jobs();
  if (--round_.open > 0) return;
  if (has_news || !round_.trouble.empty()) return polled();
  round_.under_way = false;
  plan_poll();
}

// --- This site's own jobs -------------------------------------------------------------------------------------------

// Asks once for each submitting account, because slurmctld filters jobs itself only for a single user.
void SlurmSupervisor::ask_own_jobs() {
  for (auto& [key, run] : runs_) {
    submitters_.insert(facts_of(key, run).submitter);
    round_.runs.insert(key);
  }
  if (!submitters_.empty()) ask_next_submitter(std::exchange(submitters_, {}));
}

// An account is asked about for as long as Slurm has a job of it that has not ended, which may outlast its run.
void SlurmSupervisor::ask_next_submitter(Submitters left) {
  const auto submitter = left.extract(left.begin()).value();
  ask_in_round("squeue", commands_.jobs_of(submitter), [this, submitter, left](const std::string& text) {
    for (auto& job : slurm::parse_jobs(text)) {
      if (!run_of_slurm_job(job.name)) continue;
      if (job.phase() != slurm::JobPhase::over) submitters_.insert(submitter);
      round_.own_jobs.push_back(std::move(job));
    }
    left.empty() ? hear_own_jobs() : ask_next_submitter(left);
  });
}

// A plugin or a token may have given a job to another user. So only the list of all jobs proves that a job is gone.
void SlurmSupervisor::hear_own_jobs() {
  auto unlisted = round_.runs;
  for (const auto& job : round_.own_jobs) unlisted.erase(*run_of_slurm_job(job.name));
  const bool lacks_one = std::ranges::any_of(unlisted, [this](const RunKey& key) {
    const auto run = runs_.find(key);
    return run != runs_.end() && (run->second.id != 0 || run->second.told_started) &&
           run->second.said_at < round_.began;
  });
  lacks_one ? read_cluster() : state_.refresh_jobs(round_.runs, std::exchange(round_.own_jobs, {}));
}

// --- The whole cluster ----------------------------------------------------------------------------------------------

// Asks for the nodes before the jobs, so that the list of jobs has every job that the nodes' figures count. A large
// cluster is asked for groups of nodes, because the time of `sinfo --Node` grows with the square of its lines.
void SlurmSupervisor::read_cluster() {
  constexpr std::size_t single_nodes_max = 1'000;
  round_.reads_cluster = true;
  cluster_read_at_ = round_.began;
  ask_rules();
  state_.nodes_asked_s = wall_ms() / 1'000;
  std::size_t lines = 0;
  for (const auto& pool : pools_.partitions) lines += pool.nodes.size();
  const bool is_large = std::max(lines, state_.nodes.size()) > single_nodes_max;
  ask_in_round("sinfo", is_large ? commands_.node_groups() : commands_.nodes(), [this](const std::string& nodes) {
    state_.nodes = slurm::parse_nodes(nodes);
    state_.listed_use.reset();
    survey_if_changed();
    ask_jobs();
  });
}

void SlurmSupervisor::ask_rules() {
  constexpr Duration idle_pause = std::chrono::minutes(5);
  if (now() < reservations_due_) return;
  if (!round_.is_idle || reservations_due_ == Instant{} || now() >= access_read_at_ + idle_pause) {
    access_read_at_ = now();
    // The round does not wait for this refresh, because an account's probe or Slurm's database may be slow.
    access_.refresh([this](const CommandResult& result) {
      if (!result.ok()) access_read_at_ = Instant::min();
      if (result.ok() && load_.access.closed != access_.of_pools(pools_, settings_.site).closed) poll_soon();
    });
  }
  reservations_due_ = now() + own_.poll_max / 2;
  ++round_.open;
  runner_.run(commands_.reservations(), [this](const CommandResult& result) {
    if (result.ok()) state_.reservations = slurm::parse_reservations(result.out);  // a cluster may forbid the query
    if (--round_.open == 0) polled();
  });
}

void SlurmSupervisor::ask_jobs() {
  ask_in_round("squeue", commands_.jobs(has_exclusive_column_), [this](const std::string& jobs) {
    state_.jobs = slurm::parse_jobs(jobs);
    const bool is_in_doubt = !has_exclusive_column_ && std::ranges::any_of(state_.jobs, &slurm::Job::is_exclusive);
    is_in_doubt ? ask_squeue_version() : ask_excluded_nodes();
  });
}

// Slurm 26.05 needs squeue's column Exclusive, or else ordinary jobs look exclusive. An older version is asked again
// each time, since Slurm may be upgraded meanwhile. That is cheap, because this query does not contact slurmctld.
void SlurmSupervisor::ask_squeue_version() {
  ++round_.open;
  runner_.run(commands_.squeue_version(), [this](const CommandResult& result) {
    has_exclusive_column_ = result.ok() && slurm::has_exclusive_column(result.out);
    has_exclusive_column_ ? ask_jobs() : ask_excluded_nodes();
    if (--round_.open == 0) polled();
  });
}

void SlurmSupervisor::ask_excluded_nodes() {
  if (runs_.empty() || round_.is_idle || !needs_excluded_nodes(state_)) return;
  ask_in_round("squeue", commands_.excluded_nodes(),
               [this](const std::string& text) { read_excluded_nodes(text, state_); });
}

void SlurmSupervisor::ask_in_round(const char* name, Command command, std::function<void(const std::string&)> read) {
  ++round_.open;
  runner_.run(std::move(command), [this, name, read = std::move(read)](const CommandResult& result) {
    if (result.ok()) {
      read(result.out);
    } else {
      round_.trouble = std::string(name) + ": " + result.problem();
    }
    if (--round_.open == 0) polled();
  });
}

}  // namespace hansa
