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
  bool runs_programs = true;                // else it has no wrapper, no accounts and no submission folders
  bool runs_on_other_machines = false;      // which share the runs' folder with the daemon's
  bool sees_local_folders = true;           // those that this machine's users submit from
  bool has_local_software = true;           // jobs find the programs and libraries of this machine
  std::string runs_folder = {};             // holds the runs in place of the state folder; empty: none
  std::string pools_from = {};              // what defines the pools where none are declared: "Slurm"; empty: nothing
  bool reloads_pools = false;               // Backend::declare_pools()
  std::uint64_t numbers_from = 0;           // jobs count from above it, clear of a batch system's own numbers
  std::uint32_t ahead_max = 0;              // runs that may wait in its own queue beside other users' jobs
  std::vector<std::string> warnings = {};   // of settings that are allowed but unwise
  std::uint64_t copy_bytes_per_second = 0;  // of the copy of its volumes that each run gets; 0: it gets none
};

struct BackendKind {
  std::string_view name;     // the value of backend.kind
  std::string_view summary;  // follows the name in the description of that key
  std::vector<BackendKey> keys = {};
  BackendTraits (*traits)(const OwnSettings&);
  // The first mistake that no single key shows; null: there can be none.
  Status (*check)(const OwnSettings&, const std::vector<Pool>&) = nullptr;
  // Sets what a new site has beyond the defaults, which older sites rely on; null: nothing.
  void (*set_up_new_site)(OwnSettings&) = nullptr;
  // What on this machine would harm its jobs, for `hansa init`, `hansad --check` and the log; null: it can't know.
  std::vector<Reason> (*machine_warnings)(const OwnSettings&, const std::vector<Pool>&) = nullptr;
  // What its batch system has against the site or its jobs, for `hansad --check`; null: it is not asked.
  std::vector<std::string> (*obstacles)(const BackendSettings&) = nullptr;
  // What is no obstacle there, but likely a mistake; null: nothing.
  std::vector<Reason> (*batch_warnings)(const BackendSettings&) = nullptr;
  // One trial job beside a daemon that may run, for `hansad --check`: the verdict of JobTried; null: there is none.
  Reason (*try_job)(const BackendSettings&) = nullptr;
  // Turns the OCI layout of an image into what its runs need, in the folder `target`; null: the image is unpacked.
  Status (*prepare_image)(const OwnSettings&, const std::string& layout, const std::string& target,
                          const images::UnpackLimits& limits, const std::atomic<bool>& stop) = nullptr;
  // Settings that this machine can't honour are an error that says what to do.
  Result<std::unique_ptr<Backend>> (*make)(const BackendSettings&);
};

}  // namespace hansa
