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
  std::string image_runtime;             // empty: the first that works
  std::vector<std::string> image_paths;  // "pool=/usr/local/Ascend/driver"
  std::vector<std::string> cdi_folders{"/etc/cdi", "/var/run/cdi"};
  std::vector<std::string> cdi_kinds;  // "pool=nvidia.com/gpu"

  // No keys: the backend fills them in.
  bool has_private_view = false;  // for every job; else only a job that needs mounts gets a mount namespace
  bool mounts_folders = false;
  std::string runtime_found;              // empty: no images run here
  bool has_layers = false;                // jobs can write in their images
  std::vector<std::string> site_folders;  // as in BackendAbilities
  std::vector<std::string> shared_folders;

  bool operator==(const MountSettings&) const = default;
};

std::vector<BackendKey> mount_keys();

// Of a list of "pool=value", where "*" is every pool.
std::vector<std::string> values_for_pool(const std::vector<std::string>& list, const std::string& pool);
// The name by which such a list speaks of a pool: its own, or else that of a pool from which it was derived.
std::string name_in_list(const std::vector<std::string>& list, const Pool& pool);
// The values for one of the site's pools, by that name.
std::vector<std::string> values_for_pool(const std::vector<std::string>& list, const std::string& pool,
                                         const std::vector<Pool>& pools);

// The command line of the wrapper's trial (wrapper/root/mount_trial.hpp).
std::vector<std::string> mount_trial_words(const BackendSettings& settings, const Account& account);

// From what the trial printed: completes the settings, and announces what works.
void announce_mounts(const std::string& trial, const Account& account, BackendSettings& settings,
                     BackendAbilities& abilities);

}  // namespace hansa
