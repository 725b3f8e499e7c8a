// Reservations: the terms of each awarded run, and the money that is set aside for it, until its charge comes.
//
// Invariants: (1) a reservation is in the commit of its award; (2) it ends only with the run's charge, or when none can
// come any more; (3) what a moving job releases stays aside for its next run.
#pragma once

#include <map>
#include <set>
#include <utility>
#include <vector>

#include "protocol/billing/budgets/budgets.hpp"
#include "protocol/handoff/origin.hpp"

namespace hansa::billing {

class Reservations {
 public:
  // The arguments that are passed by reference must outlive this object.
  Reservations(const Context& site, const Origin& origin, Budgets& budgets)
      : site_(site), origin_(origin), budgets_(budgets) {}
  // Call it after Origin is restored.
  void restore(const Documents& documents, Effects& out);

  void put(const Reservation& reservation, Effects& out);
  // For a run that was awarded earlier: looks up its selling terms, and sets aside the most that they can cost.
  void put_as_sold(Reservation reservation, Effects& out);
  // Lets a voucher promise its part of the run's cost. The reservation must not have a promise yet.
  void promise_voucher(const RunKey& run, Effects& out);
  void awarded(const Reservation& reservation, Effects& out);
  void release(const RunKey& run, Effects& out);
  // Releases the money of a run that never started. A job that is moving keeps that money for its next run.
  void release_unused(const RunKey& run, Effects& out);
  // Makes room in vouchers' caps for this run: other runs' budgets take over what was promised to them, if they can.
  // Call it before booking the run's charge.
  void free_cap_for(Now now, const RunKey& run, Effects& out);
  // Releases the job's reservations that no charge can follow. Returns the hosts to ask about runs that it gave up.
  std::vector<SiteName> follow(const JobId& id, Effects& out);

  // --- The runs that a centre has passed on have no job here, so the centre says when each has ended.
  void give_up(const RunKey& run) { given_up_.insert(run); }
  std::vector<RunKey> take_released_aliases() { return std::exchange(released_aliases_, {}); }

  const std::map<RunKey, Reservation>& all() const { return all_; }
  const Reservation* find(const RunKey& run) const;
  std::vector<const Reservation*> of_job(const JobId& id) const;
  // The reservations that the job's next run takes over: that of a run which waits in a queue, and that of a move.
  std::vector<const Reservation*> passed_on_by(const JobRecord& job) const;
  // Whether the job no longer waits for this run at another site: it ended, was placed again, or predates a restore.
  bool is_given_up(const Reservation& reservation) const;
  // The given-up runs for which this host may still send a charge, at most 4,096.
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
  std::vector<RunKey> released_aliases_;
  std::map<std::string, double> rented_;
};

}  // namespace hansa::billing
