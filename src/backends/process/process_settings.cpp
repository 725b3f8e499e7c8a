#include "src/backends/process/process_settings.hpp"

#include "messages/allowed.hpp"

namespace hansa {

static bool is_device_list(std::string_view text) {
  const auto equals = text.find('=');
  return equals != text.npos && equals > 0 && equals + 1 < text.size() && text.find_first_of(" \t\n") == text.npos;
}

std::vector<BackendKey> process_keys() {
  using Key = BackendKey;
  return {
      {"backend", "nice",
       "The nice value of jobs. When the machine is full, a lower value gives jobs more CPU time and the daemon less.",
       Key::Number{&ProcessSettings::nice, 0, 19}},
      {"backend", "limits", "Limit each job to its memory and cores with cgroups, where the machine allows it.",
       Key::Switch{&ProcessSettings::limits}},
      {"backend", "processes_max",
       "The most processes and threads of one run. With 0, only guests in a sandbox have a limit, which grows with "
       "their cores and accelerators.",
       Key::Number{&ProcessSettings::processes_max, 0, 1'000'000}},
      {"backend", "guest_disks",
       "Keep each guest's files in a loop file, so that the kernel enforces the guest's disk limit. This needs "
       "sandbox_guests and a daemon that runs as root. Inputs and results are then copied once more.",
       Key::Switch{&ProcessSettings::guest_disks}},
      {"backend", "private_view",
       "Hide this folder, its keys and other jobs' folders from jobs, where the machine allows it. If an ordinary user "
       "starts the daemon, set-uid programs then have no effect in jobs.",
       Key::Switch{&ProcessSettings::private_view}},
      {"backend", "isolate_guests",
       "Let each job of another site see only its own processes and /tmp. Such a job can't see the home folder or the "
       "agents, such as ssh-agent, of the account that runs it. A run's socket answers only that run's processes.",
       Key::Switch{&ProcessSettings::isolate_guests}},
      {"backend", "hide_session",
       "Keep all jobs from the systemd and the session bus of their account, and from changing their cgroups.",
       Key::Switch{&ProcessSettings::hide_session}},
      {"backend", "private_ipc",
       "Give each job its own IPC namespace and /dev/shm, which counts as its memory and survives a logout. It is off "
       "if this key is left out.",
       Key::Switch{&ProcessSettings::private_ipc}},
      {"backend", "cpu_quota", "Limit a run to its cores even when other cores are idle.",
       Key::Switch{&ProcessSettings::cpu_quota}},
      {"backend", "devices",
       "The numbers of a pool's accelerators on this machine, as the vendor's tools list them. A device belongs to one "
       "pool only. Pools that are not named here have the next free numbers, in their order below.",
       Key::List{&ProcessSettings::devices,
                 {ReasonCode::allows_list, {{"example", R"(["a100=2-3", "t4=0,1"])"}}},
                 is_device_list}},
      {"backend", "pretend",
       "The pools are made up, for a demonstration: don't warn of nodes and accelerators that this machine lacks.",
       Key::Switch{&ProcessSettings::pretend}},
  };
}

}  // namespace hansa
