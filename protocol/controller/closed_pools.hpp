// Whether the batch system takes nothing in any pool that a job could run in.
#pragma once

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "hansa/types/resources.hpp"

namespace hansa {

// The first pool that fits, if all that fit are `closed`; else null. An empty `kept_to` allows any pool.
inline const Pool* closed_pool_for(const ResourceRequest& request, const std::vector<Pool>& pools,
                                   const std::map<std::string, std::string>& closed,
                                   const std::vector<std::string>& kept_to = {}) {
  const Pool* first = nullptr;
  for (const auto& pool : pools) {
    const bool may_use = kept_to.empty() || std::ranges::find(kept_to, pool.name) != kept_to.end();
    if (!may_use || !shape_in(pool, request)) continue;
    if (!closed.contains(pool.name)) return nullptr;
    if (first == nullptr) first = &pool;
  }
  return first;
}

}  // namespace hansa
