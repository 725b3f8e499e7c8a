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

  // The members below are not keys: the backend tests the machine at its start. All are false unless `enabled`.
  bool has_root = false;  // guests get their own root folder, /dev, and namespaces for processes, IPC and network
  bool has_ids = false;
  bool has_filter = false;
  bool has_own_sockets = false;
  bool guards_cluster = false;  // as in BackendAbilities

  bool operator==(const SandboxSettings&) const = default;
};

std::vector<BackendKey> sandbox_keys();

// Completes the settings from the trial's output (src/node/shim/sandbox/sandbox_trial.hpp), and notes what is missing.
void announce_sandbox(const FieldText& trial, BackendSettings& settings, BackendAbilities& abilities);

bool is_sandboxed(const BackendSettings& settings, const StartRun& command);

// Adds as much of the sandbox to a guest's spec as the machine allows. The spec of any other job stays unchanged.
void describe_sandbox(const BackendSettings& settings, const StartRun& command, RunSpec& spec);

}  // namespace hansa
