#include "src/backends/process/process_backend.hpp"

#include <pwd.h>
#include <unistd.h>

#include <algorithm>
#include <functional>
#include <future>

#include "messages/health.hpp"
#include "src/backends/process/machine_pools.hpp"
#include "src/backends/process/run_supervisor.hpp"
#include "src/backends/shared/cards/card_settings.hpp"
#include "src/backends/shared/environment/job_commands.hpp"
#include "src/backends/shared/mount_settings.hpp"
#include "src/backends/shared/sandbox.hpp"
#include "src/base/os/subprocess.hpp"
#include "src/node/shim/image/image_layer.hpp"
#include "src/node/shim/root/new_root.hpp"
#include "src/node/shim/root/private_view.hpp"
#include "src/node/shim/sandbox/sandbox_trial.hpp"

namespace hansa {

// A site in somebody's home keeps the rest of it in sight.
static bool holds_home(const std::string& folder, const Account& account) {
  const auto* user = ::getpwuid(account.switch_user ? account.uid : ::geteuid());
  const std::string home = user != nullptr ? user->pw_dir : "";
  return (home + "/").starts_with(folder + "/");
}

// Nothing stays to be hidden where nothing can be.
static void hide_what_is_not_theirs(BackendSettings& settings, const Account& account) {
  std::erase_if(settings.hidden, [&](const auto& path) { return path.empty() || holds_home(path, account); });
  settings.hidden.push_back(settings.state_folder);
  if (!settings.own.of<ProcessSettings>().private_view || !PrivateView::why_not_here().empty()) settings.hidden.clear();
}

// File permissions are all that is left then, and they keep nothing from jobs of the daemon's own user.
static std::string describe_view(const BackendSettings& settings, const Account& account) {
  if (!settings.hidden.empty()) return "; jobs see neither the site's files nor each other's";
  const auto why =
      settings.own.of<ProcessSettings>().private_view ? PrivateView::why_not_here() : "backend.private_view is off";
  const auto how_far = account.switch_user ? " as far as the user " + account.name + " may"
                                           : ", and its keys: they run as the daemon's user";
  return "; jobs can see the site's files and each other's" + how_far + " (" + why + ")";
}

static BackendAbilities abilities_of(const BackendSettings& settings, const Account& account, const Cgroups& cgroups,
                                     const RunFolders& folders) {
  BackendAbilities abilities{.holds_leases = true};
  abilities.bounds_guests = settings.own.of<SandboxSettings>().enabled;
  abilities.limits = cgroups.describe() + describe_disk_limit(settings.disk) + describe_view(settings, account);
  const auto closed = closed_folder_on_the_way(account, folders.root());
  if (!closed.empty())
    abilities.limits += "; " + account.name + " can't enter " + closed +
                        ", so jobs reach their folder only by relative paths (to change that: chmod o+x " + closed +
                        ")";
  return abilities;
}

// Without a private view, other jobs would see what a job brings.
static void probe_mounts(BackendSettings& settings, const Account& account, BackendAbilities& abilities) {
  auto& own = settings.own.of<MountSettings>();
  own.has_private_view = !settings.hidden.empty();
  own.mounts_folders = own.has_private_view && can_enter_mounts();
  if (own.has_private_view && settings.takes_images) {
    try_in_own_folder(settings.state_folder, [&](const std::string& folder) {
      own.has_layers = can_mount_image_layers(folder, account.uid, account.gid);
      return Reason();
    });
  }
  announce_mounts(own.has_private_view
                      ? printed_by(mount_trial_words(settings, account), std::chrono::minutes(10)).value_or("")
                      : "",
                  account, settings, abilities);
}

// backend.run_as maps all guests to an account.
static void probe_sandbox(BackendSettings& settings, BackendAbilities& abilities) {
  auto& own = settings.own.of<SandboxSettings>();
  if (!own.enabled) return;
  FieldText trial;
  try_sandbox(trial);
  announce_sandbox(FieldText::parse(trial.text()).value_or(FieldText()), settings, abilities);
  if (::geteuid() != 0 || !settings.run_as.empty()) return;
  own.has_ids = machine_has_ids(own);
  if (!own.has_ids) abilities.not_enforced.push_back({ReasonCode::gap_guest_ids, {{"first", own.ids_from}}});
}

static Result<std::unique_ptr<Backend>> make_process_backend(const BackendSettings& settings) {
  const auto& own = settings.own.of<ProcessSettings>();
  auto resolved = settings;
  auto shim = find_shim(settings.shim_path);
  if (!shim) return shim.error();
  resolved.shim_path = *shim;
  const auto account = resolve_account(settings.run_as, settings.guest_user);
  if (!account) return account.error();
  auto devices = MachineDevices::assign(settings.pools, own.devices);
  if (!devices) return devices.error();
  const RunFolders folders(settings.state_folder);
  const auto made = folders.make_root();
  if (!made) return made.error();
  const LimitChoice choice{.enabled = own.limits,
                           .processes_max = own.processes_max,
                           .cpu_quota = own.cpu_quota,
                           .nice = own.nice,
                           .bounds_guests = own.isolate_guests && settings.own.of<SandboxSettings>().enabled};
  hide_what_is_not_theirs(resolved, *account);
  auto& sandbox = resolved.own.of<SandboxSettings>();
  sandbox.enabled = sandbox.enabled && own.isolate_guests && own.private_view;
  const auto hides_programs = [&](const std::string& folder) { return shim->starts_with(folder + "/"); };
  const auto guest = sandbox.enabled && account->switch_user ? guest_account(sandbox.ids_from) : *account;
  const bool out_of_reach = !closed_folder_on_the_way(guest, *shim).empty() ||
                            !closed_folder_on_the_way(*account, *shim).empty() ||
                            std::any_of(resolved.hidden.begin(), resolved.hidden.end(), hides_programs);
  resolved.commands_folder = place_commands(folders, *shim, out_of_reach);
  const auto cgroups =
      Cgroups::probe(choice, std::to_string(std::hash<std::string>{}(folders.root())), resolved.shim_path);
  JobIsolation isolation(resolved);
  auto abilities = abilities_of(resolved, *account, cgroups, folders);
  abilities.networks = isolation.networks();
  abilities.isolates_guests = isolation.isolates_guests();
  abilities.not_enforced = isolation.gaps();
  probe_sandbox(resolved, abilities);
  probe_mounts(resolved, *account, abilities);
  auto cards = std::make_unique<CardWatch>(resolved, *devices, folders.root());
  auto pools = cards->measured_pools();
  announce_cuda(resolved, pools, abilities.labels);
  if (pools != settings.pools) abilities.pools = std::move(pools);
  auto supervisor = std::make_unique<RunSupervisor>(resolved, abilities, *account, folders, cgroups,
                                                    std::move(*devices), std::move(cards), std::move(isolation));
  supervisor->earn_labels();
  return std::unique_ptr<Backend>(std::move(supervisor));
}

static BackendTraits process_traits(const OwnSettings& settings) {
  const auto& own = settings.of<ProcessSettings>();
  BackendTraits traits;
  if (!own.private_view) traits.warnings.emplace_back("backend.private_view is off: jobs can read each other's files");
  if (!own.isolate_guests) traits.warnings.emplace_back("backend.isolate_guests is off: guests can act for each other");
  if (!own.hide_session) traits.warnings.emplace_back("backend.hide_session is off: jobs can leave their limits");
  if (!own.limits) traits.warnings.emplace_back("backend.limits is off: one job can take all memory of this machine");
  return traits;
}

static Status check_devices(const OwnSettings& own, const std::vector<Pool>& pools) {
  return MachineDevices::check(pools, own.of<ProcessSettings>().devices);
}

static std::vector<Reason> warnings_of_machine(const OwnSettings& settings, const std::vector<Pool>& pools) {
  const auto& own = settings.of<ProcessSettings>();
  std::vector<Reason> warnings;
  for (const auto& text : doubts_about_pools(pools, own)) warnings.push_back(said(text));
  if (logout_breaks_jobs(own)) warnings.emplace_back(ReasonCode::gap_logout);
  return warnings;
}

namespace {

struct FirstVerdict final : BackendHandler {
  void on_event(BackendEvent event) override {
    const auto* tried = std::get_if<JobTried>(&event);
    if (tried != nullptr && tried->verdict.code != ReasonCode::trial_running && !std::exchange(is_known, true))
      verdict.set_value(tried->verdict);
  }

  std::promise<Reason> verdict;
  bool is_known = false;
};

}  // namespace

static Reason try_process_job(const BackendSettings& settings) {
  return try_in_own_folder(settings.state_folder, [&](const std::string& folder) {
    FirstVerdict first;
    auto verdict = first.verdict.get_future();
    auto apart = settings;
    apart.hidden.push_back(std::exchange(apart.state_folder, folder));
    apart.handler = &first;
    apart.takes_images = false;
    apart.own.of<ProcessSettings>().pretend = true;  // the trial takes no card
    apart.own.of<ProcessSettings>().limits = false;  // cgroups are the daemon's to change
    const auto backend = make_process_backend(apart);
    if (!backend) return failed_trial(reason_of(backend.error()));
    (*backend)->start_trials();
    if (verdict.wait_for(std::chrono::seconds(90)) == std::future_status::ready) return verdict.get();
    return failed_trial(ReasonCode::time_limit);
  });
}

BackendKind process_backend() {
  auto keys = process_keys();
  for (auto& key : mount_keys()) keys.push_back(std::move(key));  // Slurm sites read them too
  for (auto& key : card_keys()) keys.push_back(std::move(key));
  for (auto& key : sandbox_keys()) keys.push_back(std::move(key));
  return {.name = "process",
          .summary = "ordinary processes on this machine, in the pools declared below",
          .keys = std::move(keys),
          .traits = process_traits,
          .check = check_devices,
          .set_up_new_site =
              [](OwnSettings& own) {
                own.of<ProcessSettings>().private_ipc = own.of<SandboxSettings>().enabled = true;
                own.of<CardSettings>().skips_busy = true;
              },
          .machine_warnings = warnings_of_machine,
          .try_job = try_process_job,
          .make = make_process_backend};
}

}  // namespace hansa
