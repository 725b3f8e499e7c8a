// Money that budgets keep set aside because charges can't travel between two sites, as after a ban or an eviction.
//
// Only a charge or a write-off frees such money, and no charge will come by itself. So the status names the money, with
// the commands that settle it. Nothing here changes anything.
#pragma once

#include <functional>

#include "protocol/billing/billing.hpp"

namespace hansa::billing {

enum class Separation : std::uint8_t {
  none,         // the site is connected, or has not been away for long
  banned_here,  // this site has banned it
  silent,       // it is down, is no peer any more, or has banned this site
  unlinked,     // other sites reach it but this one does not, as when it has banned this site
};
using SeparationFrom = std::function<Separation(const SiteName&)>;

// Adds one warning for each host and each origin with stranded money. The caller must have the right to list bills.
void add_stranded_money(Now now, const Billing& books, const SeparationFrom& separation_from, const Caller& caller,
                        std::vector<SiteProblem>& problems);

}  // namespace hansa::billing
