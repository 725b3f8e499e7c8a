// What keeps the pods of different jobs apart: their labels, their NetworkPolicy, and the devices that they don't get.
#pragma once

#include <string>

#include "hansa/ports/backend.hpp"
#include "src/backends/kubernetes/cluster/pod_pools.hpp"

namespace hansa::kubernetes {

// Returns `text` if it is a valid label value. Otherwise returns a valid prefix of it with a hash appended.
std::string label_value(const std::string& text);
// The run's origin, followed by its organisation, or else its budget, or else its user: "taihu.org-5f3a9c21".
std::string payer_of_run(const StartRun& command);
inline std::string group_of_pod(const std::string& name) {
  return name.substr(0, name.rfind('-'));
}

struct Tenant {
  std::string job, payer, group;
  std::size_t pods = 1;
};
// Also fills in ${job}, ${payer}, ${group} and ${pods} in the template's labels and annotations.
void add_tenant_labels(Json& manifest, const Tenant& tenant);

// The policy lets only the group's own pods connect to its pods. `command.network` decides where they may connect to.
Json network_policy_manifest(const SiteName& site, const std::string& group, const StartRun& command,
                             const std::string& daemon_address);

// Vendors' container runtimes give a container the devices that its image's variables name. The returned variables
// override those. The vendor of `granted` is left out, because its device plugin sets the variable.
Json hidden_devices(const PodPool* granted = nullptr);

}  // namespace hansa::kubernetes
