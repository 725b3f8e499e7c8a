// Renters: operators who offer, accept and end rentals. All wall clocks skip a day now and then, so that days end.
#pragma once

#include "hansa/types/billing_api.hpp"
#include "tests/sim/checked_federation.hpp"

namespace hansa::sim {

class Renters {
 public:
  Renters(CheckedFederation& federation, Rng rng) : federation_(federation), rng_(rng) {}

  // Drawn from the seed.
  void act_until(Instant until);
  // The explorer's story: the host offers its only node again and again, and has a job of its own for it.
  void play(SimSite& host, SimSite& renter);
  // Until every rental is over; asked now and then.
  void wind_up();

 private:
  void act(SimSite& site);
  void skip_a_day();

  CheckedFederation& federation_;
  Rng rng_;
  int days_ = 0;
};

}  // namespace hansa::sim
