// Reservations: the terms of each awarded run, and the money that is set aside for it, until its charge comes.
//
// Invariants: (1) a reservation is in the commit of its award; (2) it ends only with the run's charge, or when none can
// come any more; (3) what a moving job releases stays aside for its next run.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "protocol/billing/budgets/budgets.hpp"
#include "protocol/handoff/origin.hpp"

namespace hansa::billing {

class Reservations {
 public:
  // All that is referred to outlives it.
  Reservations(const Context& site, const Origin& origin, Budgets& budgets)
      : site_(site), origin_(origin), budgets_(budgets) {}
  // After the origin has its jobs again.
  void restore(const Documents& documents, Effects& out);

  // Replaces what was kept for that run.
  void put(const Reservation& reservation, Effects& out);
  // Of an earlier award: it gets its sale, and sets the most aside that this can cost.
  void put_as_sold(Reservation reservation, Effects& out);
  // For a reservation that has no promise yet.
  void promise_voucher(const RunKey& run, Effects& out);
  void awarded(const Reservation& reservation, Effects& out);
  void release(const RunKey& run, Effects& out);
  // The run never started: a job that moves keeps the money.
  void release_unused(const RunKey& run, Effects& out);
  // Before its charge is booked: other runs give promises back, as far as their budgets can take them over.
  void free_cap_for(Now now, const RunKey& run, Effects& out);
  // Releases what the job's state shows to be free. Returns the hosts that must be asked about the rest.
  std::vector<SiteName> follow(const JobId& id, Effects& out);

  const std::map<RunKey, Reservation>& all() const { return all_; }
  const Reservation* find(const RunKey& run) const;
  std::vector<const Reservation*> of_job(const JobId& id) const;
  // What the job's next run takes over: that of a run which waits in a queue, and that of a move.
  std::vector<const Reservation*> passed_on_by(const JobRecord& job) const;
  // The job has left this run behind, or a restore has renamed the job.
  bool is_given_up(const Reservation& reservation) const;
  // Those of shared lists, up to 4,096.
  std::vector<RunKey> given_up_at(const SiteName& host) const;
  // The MicroUnits of all runs that were awarded to a rental.
  double units_in(const std::string& rental) const { return rented_.contains(rental) ? rented_.at(rental) : 0; }

 private:
  void count_rented(const Reservation& reservation, double sign);
  bool is_free(const Reservation& reservation, const Origin::Job* job) const;

  const Context& site_;
  const Origin& origin_;
  Budgets& budgets_;
  std::map<RunKey, Reservation> all_;
  std::set<RunKey> unconfirmed_;
  std::set<RunKey> given_up_;
  std::map<std::string, double> rented_;
};

}  // namespace hansa::billing
