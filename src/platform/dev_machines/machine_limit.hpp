// The time limit with which a machine's job is awarded.
//
// A run's signed terms never change, so a machine can get more time only within a limit that is longer from the start.
// That limit is a day, or less where a longer one would start later, cost more an hour, or set aside more than a fifth
// of the budget. The rest stays free for the jobs that the user submits from the machine.
#pragma once

#include <functional>

#include "hansa/types/api.hpp"

namespace hansa::dev_machines {

struct LimitChoice {
  Quote for_time;  // the offers for the time that the user chose
  Duration limit{0};
  Quote for_limit;  // only the offer that allows `limit`; it has no lines if no site offers
};

// Adds `freed`, the money that a cancelled run will return, to the quote's budget, and picks the best offer again.
Quote with_freed(Quote quote, Amount freed);

using AskForQuote = std::function<Result<Quote>(Duration time_limit)>;

Result<LimitChoice> choose_limit(Duration time, const AskForQuote& ask);

}  // namespace hansa::dev_machines
