// A step that Slurm's own srun starts. Hansa's srun stays as its parent, to log the step for sacct at the job's origin.
// Its counterpart on the nodes is the task prolog in src/backends/shared/environment/job_commands.cpp.
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/wait.h>

#include <cstring>
#include <fstream>

#include "src/api/job_options/formats.hpp"
#include "src/base/os/find_program.hpp"
#include "src/clients/command/http/patience.hpp"
#include "src/clients/command/slurm/steps/srun_options.hpp"
#include "src/clients/command/slurm/steps/step_ledger.hpp"
#include "src/clients/command/slurm/steps/steps.hpp"
#include "src/clients/command/slurm/steps/task_group.hpp"

namespace hansa::client {
namespace {

bool create_sign(const std::string& path) {
  return Fd(::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600)).valid();
}

// The job has an id in Hansa and another in Slurm. Slurm's srun gets Slurm's id, while the tasks and their file names
// keep Hansa's. The variables for the task prolog begin with SLURM_, because srun passes those despite any --export.
void use_slurms_number(Args& args, StepVariables& variables) {
  for (auto& [name, value] : args.given) {
    if (name == "output" || name == "error" || name == "input") value = expand_step_file(value, variables, "tnNs");
    if (name == "jobid" && value == variables["SLURM_JOB_ID"]) value = variables["HANSA_SLURM_JOB_ID"];
  }
  const auto prolog = args.last("task-prolog").value_or(from_environment("SLURM_TASK_PROLOG"));
  if (!prolog.empty() && prolog != variables["HANSA_SLURM_PROLOG"]) variables["SLURM_HANSA_TASK_PROLOG"] = prolog;
  args.given.emplace_back("task-prolog", variables["HANSA_SLURM_PROLOG"]);
  variables["SLURM_HANSA_JOB_ID"] = variables["SLURM_JOB_ID"];
  variables["SLURM_JOB_ID"] = variables["SLURM_JOBID"] = variables["HANSA_SLURM_JOB_ID"];
}

// The script's device variables describe only the first node, so the task prolog sets them anew on each node.
void leave_devices_to_prolog(StepVariables& variables) {
  const auto names = from_environment("HANSA_SLURM_DEVICE_VARIABLES"), of_job = from_environment("SLURM_JOB_GPUS");
  if (names.empty() || of_job == "NoDevFiles" || (of_job.empty() && !variables.contains("SLURM_HANSA_NODE_CARDS")))
    return;
  for (const auto& name : split(names, ' ')) variables.erase(name);
  variables["SLURM_HANSA_DEVICE_VARIABLES"] = names;
}

// Signals from a terminal, the run's wrapper or Slurm are not passed on, because Slurm's srun gets them directly.
void pass_signals_to_srun(int signals, pid_t srun) {
  for (signalfd_siginfo signal{}; ::read(signals, &signal, sizeof signal) > 0;) {
    if (signal.ssi_signo == SIGCHLD || signal.ssi_code == SI_KERNEL) continue;
    std::string sender;
    std::getline(std::ifstream("/proc/" + std::to_string(signal.ssi_pid) + "/cmdline"), sender, '\0');
    if (!sender.ends_with("hansa-shim") && !sender.starts_with("slurmstepd"))
      ::kill(srun, static_cast<int>(signal.ssi_signo));
  }
}

// Logs the step's start once, as soon as the prolog of the first task has written `file`.
void note_start_of_step(const std::string& file, RunStep& step) {
  if (step.started.known() || !(std::ifstream(file) >> step.number >> step.tasks >> step.cores >> step.nodes)) return;
  step.started = step_clock();
  note_step(step);
}

Outcome follow_slurms_srun(const std::vector<std::string>& words, const StepVariables& variables, RunStep step) {
  const auto& file = variables.at("SLURM_HANSA_STEP_FILE");
  const Fd signals = catch_signals();
  ::signal(SIGCHLD, SIG_DFL);
  const pid_t srun = ::fork();
  if (srun < 0) return internal_error("can't start " + words[0] + ": " + std::strerror(errno));
  if (srun == 0) {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    become_program(words, variables);
  }
  int status = 0;
  for (int pause_ms = 10; ::waitpid(srun, &status, WNOHANG) == 0; pause_ms = std::min(pause_ms + 5, 1'000)) {
    pollfd wait{signals.get(), POLLIN};
    ::poll(&wait, 1, step.started.known() ? -1 : pause_ms);
    note_start_of_step(file, step);
    pass_signals_to_srun(signals.get(), srun);
  }
  note_start_of_step(file, step);
  const int code = shell_code(status);
  step.end = StepEnd{.at = step_clock(), .code = code, .signal = code > 128 && code <= 128 + SIGRTMAX ? code - 128 : 0};
  if (step.started.known()) note_step(step);
  ::unlink(file.c_str());
  return code;
}

}  // namespace

Outcome run_slurm_step(Args args) {
  auto variables = current_variables();
  const auto program =
      find_program("srun", from_environment("HANSA_SLURM_BIN") + ":" + variables["PATH"] + ":/usr/bin");
  if (program.empty())
    return not_found("Slurm's own srun is not in PATH: its operator can name the folder as slurm.bin");
  const bool is_of_hansa = variables.contains("HANSA_SLURM_JOB_ID") && !args.has("version");
  if (is_of_hansa && from_environment("SLURM_JOB_UID") == "0") {
    return refusal(
        "this job can't start steps, because its account can't submit to the host's Slurm: ask the host's operator, or "
        "choose another site with --sites");
  }
  if (is_of_hansa) use_slurms_number(args, variables);
  leave_devices_to_prolog(variables);
  if (const auto zone = from_environment("HANSA_TIME_ZONE"); !zone.empty()) variables["SLURM_HANSA_TIME_ZONE"] = zone;
  auto words = as_words(args);
  words.insert(words.begin(), program);
  // The job's wrapper searches for processes left over from steps only if the file `shared` exists.
  const auto shared = from_environment("HANSA_STEPS"), own = shared + "." + random_key();
  if (!is_of_hansa || !create_sign(shared) || !create_sign(own)) become_program(words, variables);
  variables["SLURM_HANSA_STEP_FILE"] = own;
  return follow_slurms_srun(words, variables, {.name = name_of_step(args)});
}

}  // namespace hansa::client
