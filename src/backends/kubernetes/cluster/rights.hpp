#pragma once

#include <string>
#include <vector>

#include "src/backends/kubernetes/cluster/api_client.hpp"

namespace hansa::kubernetes {

// One sentence for each right that is missing; or one that says why the API server could not be asked.
std::vector<std::string> missing_rights(ApiClient& client, const KubernetesSettings& settings);

}  // namespace hansa::kubernetes
