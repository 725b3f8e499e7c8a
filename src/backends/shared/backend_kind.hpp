// A backend's entry in the registry: all that the configuration and the daemon know of it before it runs.
//
// Code outside a backend's folder asks for a trait, never for a name. What a backend learns of its machine only when it
// starts is in BackendAbilities.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "src/backends/shared/backend_key.hpp"
#include "src/backends/shared/settings.hpp"

namespace hansa {

namespace images {
struct UnpackLimits;
}

struct BackendTraits {
  bool runs_programs = true;                // false: jobs have no wrapper, no accounts and no submission folders
  bool runs_on_other_machines = false;      // those machines share the runs' folder with the daemon
  bool sees_local_folders = true;           // jobs see the folders that this machine's users submit from
  bool has_local_software = true;           // jobs find the programs and libraries of this machine
  std::string runs_folder = {};             // holds the runs in place of the state folder; empty: none
  std::string pools_from = {};              // what defines the pools where none are declared: "Slurm"; empty: nothing
  bool reloads_pools = false;               // a reload passes changed pools to Backend::declare_pools()
  std::uint64_t numbers_from = 0;           // job numbers begin above this, clear of a batch system's own numbers
  std::uint32_t ahead_max = 0;              // how many runs may wait in the batch system beside its users' jobs
  std::vector<std::string> warnings = {};   // about settings that are allowed but unwise
  std::uint64_t copy_bytes_per_second = 0;  // how fast volumes are copied for each run; 0: they are not copied
};

struct BackendKind {
  std::string_view name;     // the value of backend.kind
  std::string_view summary;  // follows the name in the documentation of backend.kind
  std::vector<BackendKey> keys = {};
  BackendTraits (*traits)(const OwnSettings&);
  // Checks the settings against each other and the pools, and returns the first mistake. May be null.
  Status (*check)(const OwnSettings&, const std::vector<Pool>&) = nullptr;
  // Sets the values that a new site gets instead of the defaults, which older sites rely on. May be null.
  void (*set_up_new_site)(OwnSettings&) = nullptr;
  // Warns of what on this machine would harm jobs, for `hansa init`, `hansad --check` and the log. May be null.
  std::vector<Reason> (*machine_warnings)(const OwnSettings&, const std::vector<Pool>&) = nullptr;
  // Asks the batch system why it would refuse the site or its jobs, for `hansad --check`. May be null.
  std::vector<std::string> (*obstacles)(const BackendSettings&) = nullptr;
  // Warns of likely mistakes in the batch system's setup that don't keep jobs from running. May be null.
  std::vector<Reason> (*batch_warnings)(const BackendSettings&) = nullptr;
  // Runs one trial job for `hansad --check`, even beside a running daemon. Returns JobTried's verdict. May be null.
  Reason (*try_job)(const BackendSettings&) = nullptr;
  // Turns the OCI layout of an image into what its runs need, in the folder `target`; null: the image is unpacked.
  Status (*prepare_image)(const OwnSettings&, const std::string& layout, const std::string& target,
                          const images::UnpackLimits& limits, const std::atomic<bool>& stop) = nullptr;
  // Creates the backend. Settings that this machine can't honour give an error that says what to do.
  Result<std::unique_ptr<Backend>> (*make)(const BackendSettings&);
};

}  // namespace hansa
