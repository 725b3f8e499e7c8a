#include "src/backends/slurm/slurm_trial.hpp"

#include <deque>

#include "messages/health.hpp"
#include "src/backends/slurm/slurm_supervisor.hpp"

namespace hansa {
namespace {

// Tries each origin of slurm.origin_arguments too, because guests may have a Slurm account that local jobs lack.
std::vector<SiteName> origins_to_try(const BackendSettings& settings) {
  std::vector<SiteName> origins{settings.site};
  for (const auto& line : settings.own.of<SlurmSettings>().origin_arguments)
    origins.push_back({line.substr(0, line.find(' '))});
  return origins;
}

// Slurm says "not available" for down nodes and closed partitions. That fails no trial: the load report shows it.
Reason verdict_on(const CommandResult& failure, bool over_ssh) {
  const bool is_missing = failure.code < 0 && !failure.timed_out;
  const auto says = [&](const char* words) { return failure.err.contains(words); };
  const bool is_transient = is_transient_failure(failure, over_ssh) || says("not available") || says("busy");
  const auto why = said("Slurm: " + failure.problem());
  return is_transient && !is_missing ? incomplete_trial(why) : failed_trial(why);
}

// The trial fails only if Slurm refuses every test job permanently.
void ask_until_taken(std::deque<Command> questions, const Reason& so_far, bool over_ssh, const SlurmTrial& trial) {
  if (questions.empty()) return trial.ended(so_far);
  auto question = std::move(questions.front());
  questions.pop_front();
  trial.run(std::move(question), [=](const CommandResult& result) {
    if (result.ok()) return trial.ended({});
    const auto verdict = verdict_on(result, over_ssh);
    if (is_transient_failure(result, over_ssh)) return trial.ended(verdict);
    const bool counts = so_far.empty() || verdict.code == ReasonCode::trial_incomplete;
    ask_until_taken(questions, counts ? verdict : so_far, over_ssh, trial);
  });
}

}  // namespace

void try_in_slurm(const SlurmCommands& commands, const SlurmPools& pools, const BackendSettings& settings,
                  const SlurmTrial& trial) {
  std::deque<Command> questions;
  for (const auto& origin : origins_to_try(settings)) {
    for (const auto& pool : pools.partitions) {
      const Shape smallest{1, {.accelerators = pool.gres.empty() ? 0u : 1u, .cores = 1}};
      questions.push_back(commands.when(pool, smallest, origin, std::chrono::minutes(1)));
    }
  }
  if (questions.empty()) return trial.ended(incomplete_trial(said("sinfo lists no nodes")));
  ask_until_taken(std::move(questions), {}, !settings.own.of<SlurmSettings>().ssh.empty(), trial);
}

void SlurmSupervisor::try_job() {
  const auto powerless = why_root_is_squashed(folders_.root(), layout_.account());
  if (!powerless.empty()) return trials_.ended(failed_trial(powerless));
  try_in_slurm(
      commands_, pools_, settings_,
      {.run = std::bind_front(&CommandRunner::run, &runner_), .ended = std::bind_front(&JobTrials::ended, &trials_)});
}

}  // namespace hansa
