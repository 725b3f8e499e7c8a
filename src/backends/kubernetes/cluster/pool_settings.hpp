// What the operator sets for the pods of a pool: selector, tolerations, template and default image.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "src/backends/kubernetes/cluster/pod_pools.hpp"

namespace hansa::kubernetes {

// For a key with one value a pool: its own overrides that of "*".
std::optional<std::string> last_for_pool(const std::vector<std::string>& list, const std::string& pool);

// The `metadata` and `spec` of a Pod, of a PodTemplate, or of a file with only those.
Result<Json> parse_pod_template(std::string_view text);

// The template's nodeSelector and tolerations move to the pool's own, so that the site counts with them.
Status apply_pool_settings(const KubernetesSettings& settings, PodPool& pool);
// Those that only the settings name, each with a key that does.
std::map<std::string, std::string> missing_pools(const KubernetesSettings& settings, const std::vector<PodPool>& pools);
// Every pool that the settings name must exist.
Status check_pool_names(const KubernetesSettings& settings, const std::vector<PodPool>& pools);

}  // namespace hansa::kubernetes
