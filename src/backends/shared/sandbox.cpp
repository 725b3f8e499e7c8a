#include "src/backends/shared/sandbox.hpp"

#include "messages/health.hpp"
#include "src/backends/shared/guest_ids.hpp"
#include "src/backends/shared/mount_settings.hpp"

namespace hansa {
namespace {

void add_paths(std::vector<std::string>& to, const std::vector<std::string>& paths) {
  to.insert(to.end(), paths.begin(), paths.end());
}

bool leaves_sandbox(const SandboxSettings& own, const StartRun& command) {
  return own.guards_cluster &&
         (command.may_grow || needs_cluster(command.request->resources, command.allocation.nodes.size()));
}

void give_declared_folders(const BackendSettings& settings, const StartRun& command, RunSpec& spec) {
  const auto& mounts = settings.own.of<MountSettings>();
  add_paths(spec.hidden, settings.hidden);
  spec.hidden.push_back(settings.state_folder);
  spec.shown = mounts.guest_folders;
  add_paths(spec.shown, settings.shared_paths);
  auto& read_only = spec.isolation.read_only;
  read_only.push_back(settings.commands_folder);
  add_paths(read_only, settings.module_paths);
  add_paths(read_only, values_for_pool(mounts.image_paths, command.allocation.pool, settings.pools));
  for (const auto& [name, path] : settings.datasets) read_only.push_back(path);
  for (const auto& staged : command.volumes) read_only.push_back(staged.folder);
}

}  // namespace

std::vector<BackendKey> sandbox_keys() {
  using Key = BackendKey;
  return {
      {"backend", "sandbox_guests",
       "Give each guest a root folder, devices, a uid, a network and limits of its own, and filter its system calls, "
       "as far as the machine allows. It is off if this key is left out.",
       Key::Switch{&SandboxSettings::enabled}},
      {"backend", "guest_ids_from",
       "The first uid and gid that root's process backend gives to guests in a sandbox. They need no account.",
       Key::Number{&SandboxSettings::ids_from, 1'000, 2'000'000'000}},
      {"backend", "guest_ids",
       "How many ids, counted from guest_ids_from, guests may get. A guest waits while other users' guests have all of "
       "them.",
       Key::Number{&SandboxSettings::ids, 1, 100'000'000}},
  };
}

void announce_sandbox(const FieldText& trial, BackendSettings& settings, BackendAbilities& abilities) {
  auto& own = settings.own.of<SandboxSettings>();
  own.has_root = trial.number("own_root") != 0;
  abilities.filters_calls = own.has_filter = trial.number("call_filter") != 0;
  own.has_own_sockets = trial.number("own_sockets") != 0;
  if (!own.has_root)
    abilities.not_enforced.push_back(quoting(ReasonCode::gap_sandbox, "why", said(trial.find("no_root"))));
  if (own.has_root) abilities.isolates_guests = abilities.runs_guest_commands = true;
  if (!own.has_filter) abilities.not_enforced.emplace_back(ReasonCode::gap_call_filter);
  if (abilities.offers(GuestNetwork::internet)) abilities.usual_network = GuestNetwork::internet;
}

bool is_sandboxed(const BackendSettings& settings, const StartRun& command) {
  const auto& own = settings.own.of<SandboxSettings>();
  return own.has_root && command.is_guest_at(settings.site) && !leaves_sandbox(own, command);
}

void describe_sandbox(const BackendSettings& settings, const StartRun& command, RunSpec& spec) {
  const auto& own = settings.own.of<SandboxSettings>();
  if (!command.is_guest_at(settings.site) || leaves_sandbox(own, command)) return;
  auto& isolation = spec.isolation;
  if (own.has_filter) isolation.call_filter = command.rights.unfiltered ? CallFilter::lifted : CallFilter::usual;
  isolation.guest = guest_name(command);
  isolation.network = command.network;
  isolation.reachable = command.rights.reachable;
  if (!own.has_root) return;
  isolation.own_root = isolation.own_processes = isolation.own_ipc = true;
  isolation.hides_account = isolation.gains_no_rights = true;
  isolation.own_sockets = own.has_own_sockets && command.network == GuestNetwork::host;
  isolation.own_steps = own.guards_cluster;
  isolation.of_account.push_back(spec.account_home);
  give_declared_folders(settings, command, spec);
}

}  // namespace hansa
