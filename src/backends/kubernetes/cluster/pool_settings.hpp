// What the operator sets for the pods of a pool: selector, tolerations, template and default image.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "src/backends/kubernetes/cluster/pod_pools.hpp"

namespace hansa::kubernetes {

// The pool's last value in a list of "pool=value", or else the last value for "*".
std::optional<std::string> last_for_pool(const std::vector<std::string>& list, const std::string& pool);

Result<Json> parse_pod_template(std::string_view text);

// Also moves the template's nodeSelector and tolerations into the pool's own, which decide what nodes it has.
Status apply_pool_settings(const KubernetesSettings& settings, PodPool& pool);
// The pools that the settings name but that don't exist, each with a configuration key that names it.
std::map<std::string, std::string> missing_pools(const KubernetesSettings& settings, const std::vector<PodPool>& pools);
Status check_pool_names(const KubernetesSettings& settings, const std::vector<PodPool>& pools);

}  // namespace hansa::kubernetes
