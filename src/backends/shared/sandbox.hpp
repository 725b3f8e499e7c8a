// A guest's sandbox: it has only what it is given. The process backend and Slurm's describe it alike.
#pragma once

#include <string>
#include <vector>

#include "src/backends/shared/backend_key.hpp"
#include "src/backends/shared/settings.hpp"
#include "src/node/run/run_spec.hpp"

namespace hansa {

struct SandboxSettings {
  bool enabled = false;
  std::uint32_t ids_from = 1'900'000'000;  // above the ranges of useradd, subuid and systemd
  std::uint32_t ids = 10'000'000;

  // No keys: the backend finds out at its start what this machine allows. All are false unless it is enabled.
  bool has_root = false;  // with /dev, and namespaces for processes, IPC and network
  bool has_ids = false;
  bool has_filter = false;
  bool has_own_sockets = false;
  bool guards_cluster = false;  // as in BackendAbilities

  bool operator==(const SandboxSettings&) const = default;
};

std::vector<BackendKey> sandbox_keys();

// From what the wrapper's trial found (wrapper/sandbox/sandbox_trial.hpp): completes the settings, and says what lacks.
void announce_sandbox(const FieldText& trial, BackendSettings& settings, BackendAbilities& abilities);

// Whether the run gets a root of its own.
bool is_sandboxed(const BackendSettings& settings, const StartRun& command);

// Adds as much of the sandbox as the machine allows. It leaves the spec of any other job than a guest's as it is.
void describe_sandbox(const BackendSettings& settings, const StartRun& command, RunSpec& spec);

}  // namespace hansa
