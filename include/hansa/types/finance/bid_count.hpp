// What became of a host's bids. All bids that answer one call count as one.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "hansa/types/ids.hpp"
#include "hansa/types/money.hpp"

namespace hansa {

struct BidCount {
  Month month = 0;
  std::string pool;
  SiteName origin;
  std::uint64_t won = 0;
  std::uint64_t lost_free = 0;  // lost although the job could have started at once
  std::uint64_t lost_busy = 0;

  HANSA_FIELDS(month, pool, origin, won, lost_free, lost_busy)
};

// Answered by BillingReport::bids, and by the pool_units of these pools.
struct ShowLending {
  std::vector<std::string> pools;
};

}  // namespace hansa
