// ClosedPools: which jobs the batch system keeps out of which pools until an administrator acts, and its reasons.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "hansa/ports/backend.hpp"

namespace hansa {

class ClosedPools {
 public:
  struct Obstacle {
    std::string pool, why;
  };

  ClosedPools() = default;
  explicit ClosedPools(const LoadReported& load);

  // Returns why the job is kept out, if all pools that fit are closed to it. A non-empty `kept_to` limits the pools.
  std::optional<Obstacle> obstacle_to(const ResourceRequest& request, const std::vector<Pool>& pools,
                                      const std::vector<std::string>& kept_to = {}) const;

  bool empty() const { return ceilings_.empty(); }
  bool operator==(const ClosedPools&) const = default;

 private:
  const PoolCeiling* passed_by(const Shape& shape, const std::string& pool) const;

  std::map<std::string, std::vector<PoolCeiling>> ceilings_;  // by pool; a ceiling of zero closes it to all jobs
};

}  // namespace hansa
