#include "src/backends/slurm/slurm_backend.hpp"

#include <sys/stat.h>

#include <cstring>
#include <filesystem>
#include <future>

#include "hansa/types/job_number.hpp"
#include "hansa/types/provisions.hpp"
#include "messages/guests.hpp"
#include "messages/health.hpp"
#include "src/backends/shared/cards/card_settings.hpp"
#include "src/backends/shared/disk/run_disk.hpp"
#include "src/backends/shared/environment/job_commands.hpp"
#include "src/backends/shared/guests/guest_shares.hpp"
#include "src/backends/shared/guests/guest_trial.hpp"
#include "src/backends/shared/mount_settings.hpp"
#include "src/backends/shared/run_miss_list.hpp"
#include "src/backends/shared/run_sight.hpp"
#include "src/backends/shared/sandbox.hpp"
#include "src/backends/slurm/known_cluster.hpp"
#include "src/backends/slurm/slurm_limits.hpp"
#include "src/backends/slurm/slurm_supervisor.hpp"
#include "src/backends/slurm/slurm_trial.hpp"
#include "src/base/os/find_program.hpp"
#include "src/base/os/nearest_existing.hpp"
#include "src/base/os/replace_file.hpp"
#include "src/node/run/process_origin.hpp"

namespace hansa {
namespace {

// Before there is a supervisor: one command, awaited. The runner's own time limit ends the wait.
CommandResult run_now(const Command& command) {
  EventLoop loop{"slurm commands"};
  Alarms alarms(loop);
  CommandRunner runner(loop, alarms);
  std::promise<CommandResult> answer;
  auto answered = answer.get_future();
  loop.start([&](std::uint64_t token) {
    if (token == Alarms::token) return alarms.on_ready();
    runner.on_ready(token);
  });
  loop.post([&] { runner.run(command, [&](CommandResult result) { answer.set_value(std::move(result)); }); });
  auto result = answered.get();
  loop.stop();
  return result;
}

// The nodes run the wrapper from the folder that they see anyway, so that nothing is installed on them. An older one
// stays as it is for the runs that were told its name.
Result<std::string> place_shim(const std::string& shim, const RunFolders& folders) {
  struct stat facts {};
  if (::stat(shim.c_str(), &facts) != 0) return not_found("the program " + shim + " can't be read");
  const auto target = folders.root() + "/.shim-" + std::to_string(facts.st_size) + "-" + std::to_string(facts.st_mtime);
  std::error_code error;
  if (std::filesystem::exists(target, error)) return target;
  if (!replace_file_by_copy(target, shim, {.mode = 0755, .ignores_umask = true}))
    return internal_error("the wrapper could not be copied to " + target + ": " + std::strerror(errno));
  return target;
}

// Hansa's stand-ins may have the same names. A command that is missing gets a path at which nothing can come to lie.
void find_commands(SlurmSettings& slurm) {
  if (!slurm.ssh.empty()) return;
  for (const std::string name : {"sbatch", "squeue", "sinfo", "scancel", "scontrol", "sacct", "sacctmgr", "srun"}) {
    const auto found = find_program(name, slurm.bin.empty() ? from_environment("PATH") : slurm.bin);
    slurm.programs[name] = found.empty() ? "/nonexistent/" + name : found;
  }
}

// While Slurm does not answer: the declared pools, or those of last time, or none. The supervisor corrects them later.
SlurmPools pools_at_start(const CommandResult& listed, const SlurmCommands& commands, const BackendSettings& settings,
                          const RunFolders& folders) {
  const auto& own = settings.own.of<SlurmSettings>();
  auto former = recall_pools(folders.root());
  if (!listed.ok()) return settings.pools.empty() ? former : see_pools(settings.pools, {}, own);
  auto nodes = slurm::parse_nodes(listed.out);
  const auto layout = layout_of(nodes);
  slurm::subtract_specialized(run_now(commands.node_details()).out, nodes);
  const auto flags =
      std::ranges::any_of(nodes, &slurm::Node::has_job_limits) ? run_now(commands.flags_of_qos()).out : "";
  auto pools = named_as_before(see_pools(settings.pools, nodes, own, slurm::parse_waived_limits(flags)), former);
  pools.layout = layout;
  return pools;
}

BackendAbilities abilities_of(const SlurmPools& pools, const DiskRules& disk, const std::string& problem) {
  auto labels = pools.labels;
  labels.emplace_back("pmi");  // its srun starts MPI programs
  return {.holds_leases = true,
          .lease_nodes_max = 1,
          .has_own_queue = true,
          .pools = pools.pools,
          .labels = labels,
          .limits = (problem.empty() ? "set by Slurm" : "set by Slurm, which does not answer yet (" + problem + ")") +
                    describe_disk_limit(disk),
          .not_enforced = {Reason(ReasonCode::gap_slurm)}};
}

// The trial ran where sbatch runs. A node that allows less starts no guest. So a login node that was out of reach frees
// no guest from its sandbox: the site only announces none.
void offer_sandbox(const std::string& printed, BackendSettings& settings, BackendAbilities& abilities) {
  auto& own = settings.own.of<SandboxSettings>();
  if (!own.enabled) return;
  const auto trial = FieldText::parse(printed).value_or(FieldText());
  const bool is_known = !trial.find("folders").empty();
  own.guards_cluster = abilities.guards_cluster = !is_known || trial.number("own_root") != 0;
  if (own.guards_cluster) {
    own.has_root = own.has_filter = true;
    abilities.not_enforced = {Reason(ReasonCode::gap_cluster)};
    abilities.networks = {GuestNetwork::none, GuestNetwork::internet, GuestNetwork::outbound};
    abilities.usual_network = GuestNetwork::internet;
  }
  if (!is_known) return;
  announce_sandbox(trial, settings, abilities);
  if (!own.has_root) own.has_filter = false;  // Slurm would start the guest's steps without it
  if (trial.find("network_helper").empty() && std::erase(abilities.networks, GuestNetwork::outbound) > 0)
    abilities.not_enforced.emplace_back(ReasonCode::gap_outbound);
}

// Older releases of srun print the list on standard error.
void announce_mpi(const std::string& configuration, const CommandResult& listed, BackendAbilities& abilities) {
  abilities.mpi_default = slurm::parse_mpi_default(configuration);
  for (const auto& plugin : slurm::parse_mpi_plugins(listed.out + "\n" + listed.err + "\n" + abilities.mpi_default))
    abilities.labels.push_back(mpi_prefix + plugin);
}

bool limits_memory(std::string configuration) {
  std::erase(configuration, ' ');
  const auto has = [&](const char* words) { return ::strcasestr(configuration.c_str(), words) != nullptr; };
  return has("OverMemoryKill") || (has("task/cgroup") && has("ConstrainRAMSpace=yes"));
}

// Where sbatch runs, since a job could wait for days. A node that refuses a part of the sandbox does not start a guest.
GuestTrial look_around_at_cluster(const BackendSettings& settings, const Account& account,
                                  const SlurmCommands& commands, GuestNetwork network) {
  const RunFolders folders(settings.state_folder);
  RunLayout layout(settings, account, folders);
  const auto command = look_around_command(settings, network);
  const auto payload = payload_of(command).value();
  auto spec = layout.specify(command, payload, false);
  if (!spec) return {.failure = reason_of(spec.error())};
  describe_sandbox(settings, command, *spec);
  spec->preparation.clear();
  spec->limits.processes_max = static_cast<std::int64_t>(process_share(command.allocation.per_node));
  if (const auto made = layout.lay_out(command, payload, *spec); !made) return {.failure = reason_of(made.error())};
  const auto ran =
      run_now(commands.command({settings.own.of<SlurmSettings>().local_shim, folders.control_of(command.run)}));
  const auto control = open_folder(folders.control_of(command.run));
  GuestTrial trial{.outside = run_now(commands.command(look_around_words(folders.root()))).out,
                   .inside = read_file_at(control.get(), "stdout").value_or(""),
                   .spec = *spec,
                   .failure = ran.ok() ? see_run(control.get()).status.reason.why() : said(ran.problem()),
                   .shared_uid = account.uid,
                   .no_disk = ReasonCode::remedy_quota,
                   .has_misses = has_misses_of_trial(control.get())};
  delete_folder(folders.of(command.run));
  return trial;
}

}  // namespace

static Result<std::unique_ptr<Backend>> make_slurm_backend(const BackendSettings& settings) {
  auto resolved = settings;
  auto& own = resolved.own.of<SlurmSettings>();
  own.open_files = settings.open_files;
  resolved.clock_skew = own.clock_skew;
  if (!own.runs.empty()) resolved.state_folder = own.runs;
  const RunFolders folders(resolved.state_folder);
  const auto made = folders.make_root();
  if (!made) return made.error();
  remove_stale_guest_marks(folders.root());
  const auto shim = find_shim(settings.shim_path);
  if (!shim) return shim.error();
  const auto placed = place_shim(*shim, folders);
  if (!placed) return placed.error();
  resolved.shim_path = *placed;
  const auto own_shim = find_shim("");  // the configured one may be for the nodes' processors
  own.local_shim = own_shim ? *own_shim : *shim;
  if (!own.ssh.empty()) own.local_shim = *placed;
  const auto account = resolve_account(settings.run_as, settings.guest_user);
  if (!account) return account.error();
  const auto of_organisations = resolve_organisation_accounts(own.organisation_accounts, *account);
  if (!of_organisations) return of_organisations.error();
  resolved.commands_folder = place_commands(folders, *shim, true);
  if (account->switch_user) ::chmod(folders.calls().c_str(), 01733);  // for wrappers that are their job's user
  find_commands(own);

  const SlurmCommands commands(own, resolved.state_folder, settings.site);
  // A hidden partition is offered only if the operator declares a pool for it.
  const auto nodes = run_now(commands.nodes(!settings.pools.empty()));
  const auto problem = nodes.ok() ? std::string() : nodes.problem();
  const auto pools =
      MeasuredCards(folders.root()).added_to(pools_at_start(nodes, commands, resolved, folders), settings);
  resolved.pools = pools.pools;
  auto abilities = abilities_of(pools, settings.disk, problem);
  abilities.spares_runs = settings.signatures != nullptr;
  abilities.reserves_for = account->switch_user ? "root," + account->name : account->name;
  abilities.organisation_accounts = own.organisation_accounts;
  for (const auto& name : own.organisation_accounts) abilities.reserves_for += "," + name;
  abilities.bounds_guests = settings.own.of<SandboxSettings>().enabled;
  const auto configuration = nodes.ok() ? run_now(commands.configuration()).out : recall_configuration(folders.root());
  remember_configuration(folders.root(), configuration);
  if (nodes.ok() || !configuration.empty()) own.propagated = propagated_limits(configuration);
  own.preemption = slurm::parse_preemption(configuration);
  abilities.holds_leases = !own.preemption.suspends;  // a suspended wrapper ends no job
  auto trial = mount_trial_words(resolved, *account);
  trial.front() = own.local_shim;
  constexpr int exit_of_failed_ssh = 255;
  const bool is_in_reach = own.ssh.empty() || (!nodes.timed_out && nodes.code != exit_of_failed_ssh);
  const auto printed = is_in_reach ? run_now(commands.command(trial)).out : "";
  announce_mpi(configuration, is_in_reach ? run_now(commands.command({"srun", "--mpi=list"})) : CommandResult(),
               abilities);
  announce_mounts(printed, *account, resolved, abilities);
  offer_sandbox(printed, resolved, abilities);
  abilities.runs_guest_commands = abilities.runs_guest_commands && own.ssh.empty();
  if (abilities.bounds_guests) {
    const auto look = [&] { return look_around_at_cluster(resolved, *account, commands, abilities.usual_network); };
    // Root runs this trial's wrapper, but a job's wrapper runs as the job's user, who may lack access to /dev/fuse.
    const bool users_have_fuse = FieldText::parse(printed).value_or(FieldText()).number("miss_layers") != 0;
    GuestTrial seen{.failure = said(problem)};
    if (is_in_reach) seen = users_have_fuse ? try_with_miss_layers(resolved, look) : look();
    if (!limits_memory(configuration)) seen.no_memory_limit = ReasonCode::remedy_slurm_memory;
    announce_denials(seen, abilities);
  } else {
    announce_no_sandbox(abilities);
  }
  return std::unique_ptr<Backend>(
      std::make_unique<SlurmSupervisor>(resolved, abilities, *account, folders, pools, *of_organisations, problem));
}

static Reason try_slurm_job(const BackendSettings& settings) {
  auto own = settings.own.of<SlurmSettings>();
  find_commands(own);
  const auto runs = own.runs.empty() ? settings.state_folder : own.runs;
  const auto account = resolve_account(settings.run_as, settings.guest_user);
  const auto why = account ? why_root_is_squashed(nearest_existing(runs), *account) : reason_of(account.error());
  if (!why.empty()) return failed_trial(why);
  if (const auto others = resolve_organisation_accounts(own.organisation_accounts, *account); !others)
    return failed_trial(reason_of(others.error()));
  return try_in_own_folder(runs, [&](const std::string& folder) {
    const SlurmCommands commands(own, folder, settings.site);
    const auto nodes = run_now(commands.nodes(!settings.pools.empty()));
    if (!nodes.ok()) return incomplete_trial(said("Slurm: " + nodes.problem()));
    Reason verdict;
    try_in_slurm(commands, see_pools(settings.pools, slurm::parse_nodes(nodes.out), own), settings,
                 {.run = [](const Command& command, const CommandRunner::Done& done) { done(run_now(command)); },
                  .ended = [&](const Reason& found) { verdict = found; }});
    return verdict;
  });
}

// The trial job reports a Slurm that does not answer.
static std::vector<Reason> warnings_of_lending(const BackendSettings& settings) {
  if (!settings.loan_in) return {};
  auto own = settings.own.of<SlurmSettings>();
  find_commands(own);
  const SlurmCommands commands(own, settings.state_folder, settings.site);
  const auto nodes = run_now(commands.nodes(!settings.pools.empty()));
  if (!nodes.ok()) return {};
  slurm::LendingCluster cluster{.preemption = slurm::parse_preemption(run_now(commands.configuration()).out),
                                .partitions = run_now(commands.partitions()).out,
                                .poll_max = own.poll_max};
  if (cluster.preemption.is_by_qos) cluster.qos = run_now(commands.preemption_of_qos()).out;
  std::vector<Reason> warnings;
  const auto pools = see_pools(settings.pools, slurm::parse_nodes(nodes.out), own);
  for (const auto& pool : pools.partitions) {
    const auto loan = settings.loan_in(pool.pool);
    if (!loan.exists()) continue;
    const auto added = slurm::lend_options(own.lend_arguments, pool.pool, pool.derived_from);
    auto options = commands.policy({PoolAccess::any_guest});
    options.insert(options.begin(), "--partition=" + pool.partition);
    options.insert(options.end(), added.begin(), added.end());
    for (auto& each : slurm::lending_warnings(cluster, pool.pool, loan, options, !added.empty()))
      warnings.push_back(std::move(each));
  }
  return warnings;
}

static BackendTraits slurm_traits(const OwnSettings& settings) {
  const auto& own = settings.of<SlurmSettings>();
  return {.runs_on_other_machines = true,
          .sees_local_folders = own.ssh.empty(),
          .runs_folder = own.runs,
          .pools_from = "Slurm",
          .reloads_pools = true,
          .numbers_from = numbers_beside_slurm,
          .ahead_max = own.ahead_max};
}

BackendKind slurm_backend() {
  return {.name = "slurm",
          .summary = "the Slurm cluster that this user can submit to; see [slurm]",
          .keys = slurm_keys(),
          .traits = slurm_traits,
          .set_up_new_site =
              [](OwnSettings& own) { own.of<SandboxSettings>().enabled = own.of<CardSettings>().skips_busy = true; },
          .batch_warnings = warnings_of_lending,
          .try_job = try_slurm_job,
          .make = make_slurm_backend};
}

}  // namespace hansa
