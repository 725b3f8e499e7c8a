// A run's steps under Slurm, and signals to it. Slurm signals the steps; the wrapper signals the script, its child.
#include <csignal>
#include <future>
#include <memory>

#include "src/backends/slurm/slurm_supervisor.hpp"
#include "src/base/os/step_log.hpp"

namespace hansa {

// In a sandbox Hansa starts the job's steps itself, and Slurm knows nothing of them.
static bool starts_own_steps(const Fd& control) {
  const auto spec = RunSpec::from_text(read_file_at(control.get(), "spec").value_or(""));
  return spec && spec->isolation.own_steps;
}

Result<RunSteps> SlurmSupervisor::steps_of(const RunKey& run) {
  if (starts_own_steps(control_of(run))) return read_step_log(step_log_of(run));
  const auto answer = ask_about(run, [this](std::uint64_t id) { return commands_.steps(id); });
  if (!answer) return answer.error();
  return with_ended_steps(slurm::parse_steps(*answer), step_log_of(run));
}

// Holds a run's end back while sacct is asked what its steps used. Slurm's database learns of their ends a moment late.
bool SlurmSupervisor::awaits_use_of_steps(const RunKey& key, SlurmRun& run) {
  if (run.asking) return true;
  if (run.id == 0 || run.step_questions_left == 0) return false;
  if (now() < run.ask_steps_at) return true;
  if (kept_steps(key).empty() || starts_own_steps(control_of(key))) return false;
  run.asking = true;
  runner_.run(commands_.accounted_steps(run.id), [this, key](const CommandResult& result) {
    const auto found = runs_.find(key);
    if (found == runs_.end()) return;
    auto& asked = found->second;
    auto steps = kept_steps(key);
    const bool is_final = !result.ok() || slurm::read_accounted_steps(result.out, steps);
    keep_steps(key, steps);
    asked.step_questions_left = is_final ? 0 : asked.step_questions_left - 1;
    asked.ask_steps_at = now() + std::chrono::seconds(1);
    asked.asking = false;
    poll_soon();
  });
  return true;
}

Status SlurmSupervisor::signal(const RunKey& run, const RunSignal& signal) {
  const bool is_for_wrapper = signal.target == SignalTarget::script || starts_own_steps(control_of(run));
  if (is_for_wrapper || signal.target == SignalTarget::all) {
    if (auto left = leave_signal(run, signal); !left) return left;
    // A failure is ignored: the wrapper finds the signal at its next heartbeat, and waking it only saves that time.
    static_cast<void>(signal_in_slurm(run, {.number = wake_signal, .target = SignalTarget::script, .step = {}}));
  }
  const bool ends_all = signal.target == SignalTarget::all && signal.number == SIGKILL;
  if (is_for_wrapper || ends_all) return success();
  if (signal.step || signal.number != SIGKILL)
    return signal_in_slurm(run, {.number = signal.number, .target = SignalTarget::steps, .step = signal.step});
  // Kill the steps one by one, because sending KILL to the job's number would cancel the whole job.
  const auto steps = steps_of(run);
  if (!steps) return steps.error();
  for (const auto& step : *steps) {
    if (step.end) continue;
    auto sent = signal_in_slurm(run, {.number = SIGKILL, .target = SignalTarget::steps, .step = step.number});
    if (!sent) return sent;
  }
  return success();
}

Result<int> SlurmSupervisor::open_exec(const RunKey& run) {
  return execs_.open(control_of(run).get(), [&] {
    static_cast<void>(signal_in_slurm(run, {.number = wake_signal, .target = SignalTarget::script, .step = {}}));
  });
}

Status SlurmSupervisor::signal_in_slurm(const RunKey& run, const RunSignal& signal) {
  const auto answer = ask_about(run, [this, signal](std::uint64_t id) { return commands_.signal(id, signal); });
  return answer ? success() : Status(answer.error());
}

Result<std::string> SlurmSupervisor::ask_about(const RunKey& run, std::function<Command(std::uint64_t id)> command) {
  constexpr std::chrono::seconds patience(8);  // the run's origin waits for ten seconds
  const auto promise = std::make_shared<std::promise<Result<std::string>>>();
  auto answer = promise->get_future();
  loop_.post([this, run, promise, command = std::move(command)] {
    const auto id = running_job_of(run);
    if (!id) return promise->set_value(does_not_run());
    runner_.run(command(*id), [promise](const CommandResult& result) {
      promise->set_value(result.ok() ? Result<std::string>(result.out) : refusal(result.problem()));
    });
  });
  if (answer.wait_for(patience) != std::future_status::ready)
    return unreachable("the batch system of the job's host does not answer: try again later");
  return answer.get();
}

}  // namespace hansa
