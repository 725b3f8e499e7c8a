// ArrayCosts: what the tasks of each of this site's arrays were charged together.
//
// An array may have a million tasks, too many to read their charges for each answer. The sums are not persisted: the
// start reads the charges of the tasks that are still in the history.
#pragma once

#include <map>

#include "protocol/billing/charges/charge_lists.hpp"
#include "protocol/handoff/origin.hpp"

namespace hansa::billing {

class ArrayCosts {
 public:
  // All that is referred to outlives it.
  ArrayCosts(const Context& site, const Origin& origin, ChargeLists& lists)
      : site_(site), origin_(origin), lists_(lists) {}
  // After the origin has its jobs again.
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
  std::size_t kept_ = 0;  // by the last drop_forgotten()
};

// A restore renames a job's store. A job from before it may also have had this number: its charges are left out.
void add_charge(const ChargeRow& row, const JobId& job, WallTime submitted, JobCost& cost);

}  // namespace hansa::billing
