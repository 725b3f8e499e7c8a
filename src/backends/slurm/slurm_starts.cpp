// From a command to a job in Slurm, however often it takes.
#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "hansa/types/host_list.hpp"
#include "messages/preemption.hpp"
#include "src/backends/shared/environment/accelerators.hpp"
#include "src/backends/shared/environment/slurm_environment.hpp"
#include "src/backends/slurm/slurm_limits.hpp"
#include "src/backends/slurm/slurm_supervisor.hpp"
#include "src/base/os/process_limits.hpp"
#include "src/node/run/process_origin.hpp"
#include "src/node/run/short_tmp.hpp"

namespace hansa {
namespace {

// A job that sbatch named is missing only when it is not there twice, and a while after sbatch said so.
constexpr unsigned missing_max = 2;
constexpr Duration settling = std::chrono::seconds(2);
// A controller that lost its state gives out numbers that its nodes still hold for running, and they refuse those jobs.
constexpr unsigned launches_max = 4;

std::vector<std::string> names_from_slurm() {
  std::vector<std::string> beginnings{"SLURM", "ASCEND_", "HIP_", "NVIDIA_"};
  for (const auto& vendor : accelerator_vendors()) {
    for (const auto& variable : vendor.variables) {
      if (!variable.name.empty()) beginnings.push_back(std::string(variable.name) + "=");
    }
  }
  return beginnings;
}

// The host's Slurm sets these itself. Only the submission is unknown to it.
void drop_inherited(const PassedOptions& passed, RunSpec& spec) {
  spec.inherited = names_from_slurm();
  std::erase_if(spec.environment, [&](const std::string& variable) {
    return !tells_of_submission(variable) &&
           std::any_of(spec.inherited.begin(), spec.inherited.end(),
                       [&](const auto& beginning) { return variable.starts_with(beginning); });
  });
  for (const auto& [name, value] : variables_unknown_to_slurm(passed)) spec.environment.push_back(name + "=" + value);
}

// Slurm's own srun needs Slurm's number of the job, which only the stand-in gives it. The function keeps the stand-in
// first after `module load slurm`.
void lead_to_srun(const BackendSettings& settings, RunSpec& spec) {
  if (spec.socket.empty() || settings.commands_folder.empty()) {
    std::erase_if(spec.environment, [](const auto& each) {
      return each.starts_with("SLURM_JOB_ID=") || each.starts_with("SLURM_JOBID=");
    });
    return;
  }
  const auto& slurm = settings.own.of<SlurmSettings>();
  const auto srun = slurm.programs.find("srun");
  spec.environment.push_back("HANSA_SLURM_BIN=" + (srun == slurm.programs.end()
                                                       ? slurm.bin
                                                       : srun->second.substr(0, srun->second.rfind('/'))));
  spec.environment.push_back("HANSA_SLURM_PROLOG=" + settings.commands_folder + "/hansa-task-prolog");
  spec.environment.push_back("BASH_FUNC_srun%%=() { " + shell_quoted(settings.commands_folder + "/srun") +
                             " \"$@\"\n}");
  if (spec.mounts.empty()) return;
  spec.set_variable("HANSA_SLURM_SHIM", settings.shim_path);
  spec.set_variable("HANSA_SLURM_RUN_FOLDER", spec.work_folder.substr(0, spec.work_folder.rfind('/')));
  if (!spec.mounts.image.empty()) spec.set_variable("HANSA_STEP_SERVER", spec.tmp_folder + "/.step-server");
}

std::string scontrol_on_nodes(const SlurmSettings& slurm) {
  if (const auto found = slurm.programs.find("scontrol"); found != slurm.programs.end()) return found->second;
  return slurm.bin.empty() ? "scontrol" : slurm.bin + "/scontrol";
}

// For the wrapper, and for the srun stand-in: each task of a step has devices of its own.
void name_device_variables(const std::string& model, RunSpec& spec) {
  std::string of_vendor;
  for (const auto name : accelerator_variables(model)) {
    spec.accelerator_variables.emplace_back(name);
    if (name != "CUDA_VISIBLE_DEVICES") of_vendor.append(name).append(" ");
  }
  if (!of_vendor.empty()) spec.set_variable("HANSA_SLURM_DEVICE_VARIABLES", of_vendor);
}

// For a job that Slurm gave none: it hides devices only where it manages them.
std::vector<std::string> variables_without_accelerators() {
  EnvironmentMap hidden;
  hide_accelerators(hidden);
  std::vector<std::string> variables;
  for (const auto& [name, value] : hidden) variables.push_back(name + "=" + value);
  return variables;
}

Duration next_try(unsigned tries) {
  return std::min<Duration>(std::chrono::seconds(60), std::chrono::seconds(1) * (1u << std::min(tries, 6u)));
}

}  // namespace

void SlurmSupervisor::on(const StartRun& command) {
  const auto& run = command.run;
  if (const auto found = runs_.find(run);
      found != runs_.end() && (found->second.submission || found->second.told_started)) {
    if (found->second.told_started) tell(RunStarted{.run = run, .at = found->second.started});
    return;  // else the event is on its way
  }
  const auto sight = see(run);
  switch (sight.standing) {
    case SlurmStanding::untouched:
      return start_untouched(command);
    case SlurmStanding::host_claimed:
      return tell(StartFailed{.run = run, .claim_lost = true, .why = ReasonCode::start_revoked});
    case SlurmStanding::never_ran:
      return tell(StartFailed{.run = run, .why = sight.status.reason.why(), .where = sight.status.where});
    case SlurmStanding::running:
    case SlurmStanding::unsettled:
      note_started(run, runs_[run], sight);
      return poll_soon();
    case SlurmStanding::ended:
      if (sight.status.elapsed_us > 0) tell(RunStarted{.run = run, .at = WallTime{sight.status.started_ms}});
      return tell_end(run, sight.status);
  }
}

// The claim comes first: what is said to have failed must never start after all.
void SlurmSupervisor::fail_start(const RunKey& run, const Reason& why, const std::string& where) {
  const auto claim = claim_for_host(run);
  if (claim == HostClaim::no_room && !runs_.contains(run)) {  // else it is submitted again, and refused again
    return loop_.post_later([this, run, why] {
      if (!runs_.contains(run) && see(run).standing == SlurmStanding::untouched) fail_start(run, why);
    });
  }
  if (claim != HostClaim::ours) return poll_soon();  // a wrapper was faster: it runs
  tell(StartFailed{.run = run, .why = why, .where = where});
  run_is_over(run);
}

void SlurmSupervisor::start_untouched(const StartRun& command) {
  const bool asked_before = ::faccessat(control_of(command.run).get(), "spec", F_OK, 0) == 0;
  if (const auto prepared = prepare(command); !prepared) return fail_start(command.run, reason_of(prepared.error()));
  auto& run = runs_.at(command.run);
  run.unsure = asked_before;  // by a daemon that is gone: Slurm may have it
  if (!asked_before) return submit(command.run);
  const auto ids = read_file_at(control_of(command.run).get(), "submitted").value_or("");
  const auto last = ids.find_last_of('\n', ids.size() < 2 ? 0 : ids.size() - 2);
  const auto* begin = ids.data() + (last == ids.npos ? 0 : last + 1);
  std::from_chars(begin, ids.data() + ids.size(), run.id);
  run.said_at = now();
  poll_soon();
}

Status SlurmSupervisor::prepare(StartRun command) {
  if (!abilities().offers(command.network)) return refusal(ReasonCode::network_not_available);
  if (command.under_lease && preemption().suspends) return refusal(ReasonCode::slurm_keeps_no_lease);
  const bool has_own_steps = is_sandboxed(settings_, command);
  if (abilities().guards_cluster && !has_own_steps && !command.rights.may_use_cluster)
    return refusal(ReasonCode::cluster_not_allowed);
  const auto payload = payload_of(command);
  if (!payload) return payload.error();
  if (abilities_.gives_account_to(command.request->user, command.rights)) {
    const auto taken = accounts_.take(command);
    if (!taken) return taken.error();
    command.account = *taken;
  }
  auto spec = layout_.specify(command, *payload, false);
  if (!spec) return spec.error();
  const auto* pool = pools_.find(command.allocation.pool);
  if (pool == nullptr) return refusal({ReasonCode::no_partition, {{"pool", command.allocation.pool}}});
  const auto facts = std::find_if(settings_.pools.begin(), settings_.pools.end(),
                                  [&](const Pool& each) { return each.name == command.allocation.pool; });
  const auto& passed = payload->passed_through;
  drop_inherited(passed, *spec);
  if (!has_own_steps) lead_to_srun(settings_, *spec);
  if (!passed.propagate) spec->launch.limits = limits_among(spec->launch.limits.value_or(""), own_.propagated);
  const bool is_guest = own_.guard_sockets && command.is_guest_at(settings_.site);
  spec->isolation = {.is_guest = is_guest, .shares_socket = !own_.guard_sockets};
  describe_sandbox(settings_, command, *spec);
  spec->may_be_preempted = preemption().is_on;
  spec->pulse_us = own_.pulse.count();
  spec->where = command.allocation.pool;
  if (auto bounded = is_bounded(command) ? guest_room_.bound(command, *spec) : success(); !bounded) return bounded;
  if (!spec->warns_script && !has_own_steps)
    spec->warn_signal = 0;  // Slurm signals the job's steps, on all of its nodes
  if (facts != settings_.pools.end() && command.allocation.per_node.accelerators > 0) {
    name_device_variables(facts->model, *spec);
    const bool has_tasks_in_containers = !has_own_steps && !spec->mounts.empty();
    if (has_tasks_in_containers || !gres_of(*pool, 1).starts_with("gpu"))
      spec->cards.scontrol = scontrol_on_nodes(own_);
  }
  if (command.allocation.per_node.accelerators == 0) spec->without_accelerators = variables_without_accelerators();
  shorten_tmp(*spec, command.allocation.nodes.size() > 1 || command.may_grow);
  const auto laid_out = layout_.lay_out(command, *payload, *spec);
  if (!laid_out) return laid_out.error();
  note_run(command, *payload);
  watch_disk_of(command.run, *spec);
  const auto account = layout_.account_of(command);
  if (!account) return account.error();
  const auto& home = *command.request->home;
  const auto& name = command.origin == settings_.site && home.runs_as_account ? home.account : command.account;
  auto& run = runs_[command.run];
  run.is_guest = spec->isolation.is_guest;
  run.unjudged = std::make_shared<SlurmStart>(SlurmStart{
      command, passed, std::move(*spec), user_of(name, *account, layout_.is_personal(command)), pool->partition});
  word_submission(run, *run.unjudged, std::nullopt);
  return success();
}

void SlurmSupervisor::submit(const RunKey& key) {
  auto& run = runs_.at(key);
  run.submitting = true;
  if (const auto start = run.unjudged) return choose_submitter(key, *start);
  runner_.run(*run.submission, [this, key](const CommandResult& result) { submitted(key, result); });
}

// The numbers that sbatch ever gave this run, one a line: the next daemon, and whoever looks, knows them from here.
void SlurmSupervisor::remember_submission(const RunKey& run, std::uint64_t id) {
  const Fd file(::openat(control_of(run).get(), "submitted", O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
  const auto line = std::to_string(id) + "\n";
  if (file.valid() && ::write(file.get(), line.data(), line.size()) < 0) return;  // found by its name all the same
}

void SlurmSupervisor::submitted(const RunKey& key, const CommandResult& result) {
  const auto id = result.ok() ? slurm::parse_submitted(result.out) : std::nullopt;
  const auto found = runs_.find(key);
  if (found == runs_.end()) {  // revoked meanwhile: it would end at once, but need not come to that
    if (id) unwanted_.insert({*id, key});
    return read_cluster_soon();
  }
  auto& run = found->second;
  run.submitting = false;
  run.said_at = now();
  run.missing = 0;
  run.failure = id ? "" : result.problem();
  if (id) {
    run.id = *id;
    if (run.is_guest) mark_slurm_guest(folders_.root(), run.id, file_name(key));
    run.unsure = false;
    run.tries = 0;
    remember_submission(key, *id);
    submitters_.insert(facts_of(key, run).submitter);
    return poll_after_change();
  }
  if (!result.ok() && !is_transient_failure(result, !own_.ssh.empty())) {
    access_.doubt();
    if (!run.plainer_submission || !run.submission)
      return fail_start(key, {ReasonCode::sbatch_refused, {{"said", result.problem()}}});
    run.submission = std::exchange(run.plainer_submission, std::nullopt);
    return submit(key);
  }
  run.unsure = true;
  run.not_before = now() + next_try(run.tries++);
  poll_soon();
}

void SlurmSupervisor::look_at_unclaimed(const RunKey& key, SlurmRun& run, const Lines& lines) {
  if (!run.submission) return;
  const slurm::Job* first = nullptr;
  for (const auto* job : lines) {
    if (job->phase() == slurm::JobPhase::over) continue;
    if (first != nullptr && job->phase() == slurm::JobPhase::waiting)
      unwanted_.insert({job->id, key});  // submitted twice
    if (first == nullptr) first = job;
  }
  if (first != nullptr) {
    if (run.is_guest && (run.id != first->id || first->phase() == slurm::JobPhase::on_nodes))
      mark_slurm_guest(folders_.root(), first->id, file_name(key));
    run.id = first->id;
    run.failure.clear();
    run.missing = 0;
    run.unsure = false;
    return;
  }
  for (const auto* job : lines) {
    if (job->id == run.id && !cancelled_.contains({job->id, key})) return look_at_unlaunched(key, run, *job);
  }
  look_at_missing(key, run);
}

// Over, and its wrapper never came to its claim. One that had its nodes was not taken by them, which the next may; one
// that ended in the queue was ended by somebody.
void SlurmSupervisor::look_at_unlaunched(const RunKey& key, SlurmRun& run, const slurm::Job& job) {
  if (job.nodes.empty() || ++run.launches >= launches_max) {
    const auto why = job.reason == "None" ? "" : " (" + job.reason + ")";
    return fail_start(key, {ReasonCode::slurm_ended_before_start, {{"said", job.state + why}}},
                      job.partition + "[" + compact_host_list(job.nodes) + "]");
  }
  run.id = 0;  // the next answer that does not know a later one has it submitted again
  run.unsure = false;
  run.said_at = now();
  run.not_before = now() + next_try(run.launches - 1);
}

// Slurm forgets what it acknowledged just before it was killed. Only an answer that was asked for after sbatch had
// spoken counts, and for a number that it gave only the second.
void SlurmSupervisor::look_at_missing(const RunKey& key, SlurmRun& run) {
  if (run.submitting || round_.began <= run.said_at || now() < run.not_before) return;
  const bool known_once = run.id != 0 && !run.unsure;
  if (known_once && (++run.missing < missing_max || now() - run.said_at < settling)) return poll_soon();
  run.missing = 0;
  submit(key);
}

}  // namespace hansa
