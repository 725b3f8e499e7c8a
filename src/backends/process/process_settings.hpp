#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "src/backends/shared/backend_key.hpp"

namespace hansa {

struct ProcessSettings {
  std::uint32_t nice = 10;           // the jobs' nice value; a higher one gives the daemon more CPU time
  bool limits = true;                // limit jobs with cgroups, where the machine allows it
  std::uint32_t processes_max = 0;   // per run, with threads; 0: no limit. A limit costs each start about 0.2 ms
  bool private_view = true;          // hide the site's files and other jobs' folders, where the machine allows it
  bool cpu_quota = false;            // hold a run to its cores even when others idle
  std::vector<std::string> devices;  // which devices of this machine the pools have (machine_devices.hpp)
  std::string device_folder = "/dev";
  bool pretend = false;     // the pools are made up, as in the demo
  bool guest_disks = true;  // keep each guest's files in a loop file (guest_disk.hpp)

  // These three refine the private view (job_isolation.hpp).
  bool isolate_guests = true;
  bool hide_session = true;
  bool private_ipc = false;

  bool operator==(const ProcessSettings&) const = default;
};

std::vector<BackendKey> process_keys();

}  // namespace hansa
