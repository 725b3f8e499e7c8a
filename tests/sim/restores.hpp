// Restores: sites that lose their disk and are restored from a backup of any earlier moment, drawn from a seed.
#pragma once

#include <map>
#include <vector>

#include "tests/sim/checked_federation.hpp"

namespace hansa::sim {

class Restores {
 public:
  Restores(CheckedFederation& federation, Rng rng) : federation_(federation), rng_(rng) {}

  // From now until `until`.
  void reign(Instant until);

 private:
  void back_up();
  void strike();
  Duration some_time(Duration min, Duration max);

  CheckedFederation& federation_;
  Rng rng_;
  Instant until_{};
  std::map<SiteName, std::vector<DiskImage>> backups_;
};

// As their users would: those that wait for a decision with this reason.
void cancel_lost_jobs(Federation& federation, ReasonId reason = ReasonCode::not_in_backup);

}  // namespace hansa::sim
