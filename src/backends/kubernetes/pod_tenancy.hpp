// What keeps the pods of different jobs apart: their labels, their NetworkPolicy, and the devices that they don't get.
#pragma once

#include <string>

#include "hansa/ports/backend.hpp"
#include "src/backends/kubernetes/cluster/pod_pools.hpp"

namespace hansa::kubernetes {

// The text, if a label may have it. Else as much of it as may be, and its hash.
std::string label_value(const std::string& text);
// Its origin, and there its organisation, else its budget, else its user: "taihu.org-5f3a9c21".
std::string payer_of_run(const StartRun& command);
inline std::string group_of_pod(const std::string& name) {
  return name.substr(0, name.rfind('-'));
}

struct Tenant {
  std::string job, payer, group;
  std::size_t pods = 1;
};
// Also puts them in for ${job}, ${payer}, ${group} and ${pods} in the template's labels and annotations.
void add_tenant_labels(Json& manifest, const Tenant& tenant);

// Only the group's own pods may dial them. Where they may dial, the command's network says.
Json network_policy_manifest(const SiteName& site, const std::string& group, const StartRun& command,
                             const std::string& daemon_address);

// Vendors' container runtimes give an image the devices that its variables name. These override them, but for the
// vendor of `granted`, whose device plugin does.
Json hidden_devices(const PodPool* granted = nullptr);

}  // namespace hansa::kubernetes
