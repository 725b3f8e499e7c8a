// PoolOffers: what a job would cost and emit in a pool of this site, at the start that the planner expects or at a
// better hour. Bids for guests and offers to this site's own users are both made of it.
#pragma once

#include <optional>

#include "hansa/planner.hpp"
#include "protocol/billing/records/options.hpp"
#include "protocol/controller/policy/site_policy.hpp"

namespace hansa {

struct PoolOffer {
  const Pool* pool = nullptr;
  Duration starts_in{0};
  double tflops = 0;  // speed, price and energy are totals for all of the job's nodes
  double price_per_hour = 0;
  Energy energy_per_hour;
  Terms terms;
};

// Computes this site's offers for one job at one moment. The referenced objects must outlive it.
struct PoolOffers {
  const BillingOptions& site;
  const SitePolicy& policy;
  const std::vector<Pool>& pools;
  Now now;
  const SiteName& origin;  // empty: this site
  const JobRequest& request;
  bool by_hour = true;  // false: the terms have a single price, for an origin of an older release

  // The names of the pools among `only` that could hold the job.
  PoolNames fitting(const PoolNames& only) const;
  // Returns the estimate `waiting`, or a sooner one if preempting lent runs would make room in a pool among `only`.
  std::optional<Estimate> or_by_reclaiming(std::optional<Estimate> waiting, Planner& planner,
                                           const PoolNames& only) const;
  PoolOffer at(const Estimate& estimate) const;
  // The earliest start within `defer_max` that is the cheapest, or the greenest; nothing when `estimate` is as good.
  std::optional<PoolOffer> at_best_hour(const Estimate& estimate, Duration defer_max) const;

 private:
  double mean_price(const Pool& pool, Duration starts_in, Duration length) const;
  PoolOffer at_one_price(const Estimate& estimate) const;
  // Adds hourly prices to the offer, for a run that starts between `first` and `last` from now.
  PoolOffer with_hours(PoolOffer offer, Duration first, Duration last) const;
};

}  // namespace hansa
