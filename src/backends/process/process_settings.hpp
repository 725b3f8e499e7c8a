// What an operator says of the jobs that run as processes of this machine.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "src/backends/shared/backend_key.hpp"

namespace hansa {

struct ProcessSettings {
  std::uint32_t nice = 10;          // of the jobs; higher gives the daemon more room
  bool limits = true;               // cgroups, where the machine lets us
  std::uint32_t processes_max = 0;  // of one run, threads too; 0: no limit. Costs each start about 0.2 ms
  bool private_view = true;         // keep what is hidden from jobs, and other jobs' folders, where the machine lets us
  bool cpu_quota = false;           // hold a run to its cores even when others idle
  std::vector<std::string> devices;  // which devices of this machine the pools have (machine_devices.hpp)
  std::string device_folder = "/dev";
  bool pretend = false;     // the pools are made up, as in the demo
  bool guest_disks = true;  // loop files (guest_disk.hpp)

  // Of the private view (job_isolation.hpp).
  bool isolate_guests = true;
  bool hide_session = true;
  bool private_ipc = false;

  bool operator==(const ProcessSettings&) const = default;
};

std::vector<BackendKey> process_keys();

}  // namespace hansa
