// OfferFigures: what placement ranks an offer by, as quotes and `hansa why` show it.
#pragma once

#include "hansa/types/energy.hpp"
#include "hansa/types/money.hpp"

namespace hansa {

struct OfferFigures {
  Amount cost;              // the cost of a run that uses its whole time limit, divided by `speed`
  Energy energy;            // the energy of the same run
  double speed = 1;         // how many times faster the job runs there than on its slowest model
  bool deferred = false;    // the offer is for a later hour: the job waits at its origin, and asks again then
  bool late = false;        // it may end after the job's deadline
  bool unreliable = false;  // the delay expected from the site's past late or lost runs exceeds the time limit

  bool operator==(const OfferFigures&) const = default;
};

}  // namespace hansa
