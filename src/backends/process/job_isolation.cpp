#include "src/backends/process/job_isolation.hpp"

#include <sched.h>

#include <filesystem>

#include "messages/health.hpp"
#include "src/backends/process/logind.hpp"
#include "src/backends/shared/mount_settings.hpp"
#include "src/backends/shared/sandbox.hpp"
#include "src/base/os/find_program.hpp"
#include "src/node/shim/namespaces.hpp"
#include "src/node/shim/outbound_network.hpp"
#include "src/node/shim/root/job_view.hpp"

namespace hansa {
namespace {

Reason try_isolation(int namespaces, ViewChoice choice, bool (*step)() = nullptr) {
  const PrivateView view(std::move(choice));
  return try_in_namespaces(namespaces, [&] {
    return step == nullptr || step() ? view.enter() : std::optional(ReasonCode::isolation_failed);
  });
}

bool has_own_ipc(const ProcessSettings& own) {
  return own.private_view && own.private_ipc && try_isolation(0, {.own_ipc = true}).empty();
}

std::string session_bus_part(std::string_view key) {
  const auto address = from_environment("DBUS_SESSION_BUS_ADDRESS");
  const auto at = address.find(key);
  if (at == address.npos) return {};
  const auto rest = address.substr(at + key.size());
  return rest.substr(0, rest.find_first_of(",;"));
}

}  // namespace

bool logout_breaks_jobs(const ProcessSettings& own) {
  return logind_removes_ipc("/", ::geteuid()) && !has_own_ipc(own);
}

JobIsolation::JobIsolation(const BackendSettings& settings)
    : site_(settings.site), own_(settings.own.of<ProcessSettings>()), hidden_(settings.hidden) {
  guest_folders_ = settings.own.of<MountSettings>().guest_folders;
  of_all_.shares_socket = !own_.isolate_guests;
  if (logout_breaks_jobs(own_)) gaps_.emplace_back(ReasonCode::gap_logout);
  if (hidden_.empty()) {
    allows(ReasonCode::gap_view,
           said(own_.private_view ? PrivateView::why_not_here() : "backend.private_view = false"));
    return;
  }
  for (const auto& [name, path] : settings.datasets) shown_.push_back(path);
  of_all_.read_only = {settings.commands_folder};
  of_all_.own_ipc = allows(ReasonCode::gap_ipc, own_.private_ipc ? try_isolation(0, {.own_ipc = true})
                                                                 : said("backend.private_ipc = false"));
  if (own_.hide_session) probe_session();
  probe_networks();
  of_guests_ = of_all_;
  if (own_.isolate_guests) probe_guests(settings);
}

bool JobIsolation::allows(ReasonId gap, const Reason& why_not) {
  if (!why_not.empty()) gaps_.push_back(quoting(gap, "why", why_not));
  return why_not.empty();
}

// Keeps jobs from the daemon's cgroups and session bus. A root daemon needs no guard, as jobs run as other users.
void JobIsolation::probe_session() {
  of_all_.hides_session = true;
  if (::geteuid() == 0) return;
  of_all_.locks_cgroups = allows(ReasonCode::gap_cgroups,
                                 try_isolation(0, {.read_only_mounts = cgroup_mounts()}, forbid_cgroup_namespaces));
  hidden_.push_back(session_bus_part("path="));
  if (const auto folder = from_environment("XDG_RUNTIME_DIR"); !folder.empty())
    hidden_.insert(hidden_.end(), {folder + "/bus", folder + "/systemd"});
  of_all_.own_sockets = !session_bus_part("abstract=").empty() && try_isolation(0, {}, forbid_foreign_sockets).empty();
}

void JobIsolation::probe_guests(const BackendSettings& settings) {
  of_guests_.hides_account = true;
  of_guests_.own_processes = allows(ReasonCode::gap_processes, try_isolation(CLONE_NEWPID, {.own_proc = true}));
  of_guests_.own_sockets = try_isolation(0, {}, forbid_foreign_sockets).empty();
  if (!of_guests_.own_sockets) gaps_.emplace_back(ReasonCode::gap_sockets);
  for (const auto* name : {"HOME", "XDG_RUNTIME_DIR", "XDG_CONFIG_HOME", "SSH_AUTH_SOCK", "GNUPGHOME", "TMUX_TMPDIR"}) {
    if (const auto path = from_environment(name); !path.empty()) of_guests_.of_account.push_back(path);
  }
  auto& read_only = of_guests_.read_only;
  read_only.insert(read_only.end(), settings.module_paths.begin(), settings.module_paths.end());
  read_only.push_back(std::filesystem::path(settings.shim_path).parent_path());
  // The program hansa gets its own entry, because its folder may be hidden from jobs.
  read_only.push_back(std::filesystem::path(settings.shim_path).replace_filename("hansa"));
}

void JobIsolation::probe_networks() {
  if (!allows(ReasonCode::gap_network, try_isolation(CLONE_NEWNET, {}, bring_up_loopback))) return;
  networks_ = {GuestNetwork::none, GuestNetwork::internet};
  of_all_.network_helper = find_network_helper();
  if (!of_all_.network_helper.empty()) {
    networks_.push_back(GuestNetwork::outbound);
  } else {
    gaps_.emplace_back(ReasonCode::gap_outbound);
  }
}

void JobIsolation::isolate_guest(RunSpec& spec) const {
  spec.isolation = of_guests_;
  spec.isolation.is_guest = true;
  if (!spec.account_home.empty()) spec.isolation.of_account.push_back(spec.account_home);
  spec.shown.insert(spec.shown.end(), guest_folders_.begin(), guest_folders_.end());
}

void JobIsolation::apply(const BackendSettings& settings, const StartRun& command, RunSpec& spec) const {
  spec.hidden.insert(spec.hidden.end(), hidden_.begin(), hidden_.end());
  spec.shown = shown_;
  spec.isolation = of_all_;
  if (command.is_guest_at(site_) && own_.isolate_guests) isolate_guest(spec);
  spec.isolation.network = command.network;
  for (const auto& staged : command.volumes) spec.isolation.read_only.push_back(staged.folder);
  describe_sandbox(settings, command, spec);
}

}  // namespace hansa
