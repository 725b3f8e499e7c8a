// What a site can mount for its jobs: what its operator says, and what the backend finds out at its start.
#pragma once

#include <string>
#include <vector>

#include "src/backends/shared/account.hpp"
#include "src/backends/shared/backend_key.hpp"
#include "src/backends/shared/settings.hpp"

namespace hansa {

struct MountSettings {
  std::vector<std::string> guest_folders;
  std::string image_runtime;             // empty: the first runtime that works here
  std::vector<std::string> image_paths;  // "pool=/usr/local/Ascend/driver"
  std::vector<std::string> cdi_folders{"/etc/cdi", "/var/run/cdi"};
  std::vector<std::string> cdi_kinds;  // "pool=nvidia.com/gpu"

  // The members below are not keys of hansad.toml: the backend fills them in at its start.
  bool has_private_view = false;  // true for all jobs; else only a job that needs mounts gets a mount namespace
  bool mounts_folders = false;
  std::string runtime_found;              // empty: no images run here
  bool has_layers = false;                // jobs can write in their images
  bool installs_packages = false;         // they can also be root there
  bool lists_misses = false;              // guests in a sandbox can have miss layers
  std::vector<std::string> site_folders;  // as in BackendAbilities
  std::vector<std::string> shared_folders;

  bool operator==(const MountSettings&) const = default;
};

std::vector<BackendKey> mount_keys();

// The pool's values in a list of "pool=value". Entries for "*" apply to every pool.
std::vector<std::string> values_for_pool(const std::vector<std::string>& list, const std::string& pool);
// The name to look up in a "pool=value" list: the pool's own if it is listed, or else one that it was derived from.
std::string name_in_list(const std::vector<std::string>& list, const Pool& pool);
// Like the other values_for_pool(), but a pool that the list does not name inherits by name_in_list().
std::vector<std::string> values_for_pool(const std::vector<std::string>& list, const std::string& pool,
                                         const std::vector<Pool>& pools);

// The command line with which the wrapper tests what it can mount (src/node/shim/root/mount_trial.hpp).
std::vector<std::string> mount_trial_words(const BackendSettings& settings, const Account& account);

void announce_mounts(const std::string& trial, const Account& account, BackendSettings& settings,
                     BackendAbilities& abilities);

}  // namespace hansa
