// StreamShares: how many streams a site carries, as their origin or as their host.
//
// Connections to ports are counted apart from shells, so that a busy server never locks its owner out.
#pragma once

#include <memory>
#include <utility>

#include "hansa/types/ids.hpp"
#include "src/base/os/shared_resources.hpp"

namespace hansa::streams {

struct ConnectionLimits {
  std::uint64_t of_site = 2'048;
  std::uint64_t of_job = 512;
};

class StreamShares {
 public:
  explicit StreamShares(const ConnectionLimits& limits)
      : connections_(shared_by_users(limits.of_site)), of_runs_({.total = UINT32_MAX, .per_party = limits.of_job}) {}

  Share take(const ShareHolder& holder, const RunKey& run, bool is_connection) {
    if (!is_connection) return shells_.take(holder);
    auto both = std::make_shared<std::pair<Share, Share>>(connections_.take(holder), of_runs_.take({file_name(run)}));
    return both->first && both->second ? both : nullptr;
  }

 private:
  Shares shells_{rule_of(SharedResource::streams).limits};
  Shares connections_;
  Shares of_runs_;
};

}  // namespace hansa::streams
