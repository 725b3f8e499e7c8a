// ArrayCosts: what the tasks of each of this site's arrays were charged together.
//
// An array may have a million tasks, too many to read their charges for each answer. The sums are not persisted: at its
// start the daemon reads the charges of the tasks that are still in the history.
#pragma once

#include <map>

#include "protocol/billing/charges/charge_lists.hpp"
#include "protocol/handoff/origin.hpp"

namespace hansa::billing {

class ArrayCosts {
 public:
  // The arguments that are passed by reference must outlive this object.
  ArrayCosts(const Context& site, const Origin& origin, ChargeLists& lists)
      : site_(site), origin_(origin), lists_(lists) {}
  // Call it after Origin is restored.
  void restore();

  void add_new_charges();
  JobCost of(const JobId& array) const;

 private:
  void add(const ChargeRow& row);
  void drop_forgotten();

  const Context& site_;
  const Origin& origin_;
  ChargeLists& lists_;
  std::map<JobId, JobCost> sums_;
  std::size_t kept_ = 0;  // the size of sums_ after the last drop_forgotten()
};

// Adds a charge to a job's cost. It skips the charges of an earlier job that had the same number before a restore.
void add_charge(const ChargeRow& row, const JobId& job, WallTime submitted, JobCost& cost);

}  // namespace hansa::billing
