// Placer: decides where jobs go. A job stays at home if it can start there now; else the market decides.
//
// A job that waits in a queue stays on the market. To move it to a better place, it is first taken back, unless it has
// started meanwhile. Its new bid is kept during that time.
#pragma once

#include <map>
#include <set>
#include <string>

#include "protocol/controller/options.hpp"
#include "protocol/controller/placement/deadlines.hpp"
#include "protocol/controller/placement/eligibility.hpp"
#include "protocol/controller/placement/home_offers.hpp"
#include "protocol/controller/placement/own_load.hpp"
#include "protocol/controller/placement/promise_tracker.hpp"
#include "protocol/controller/placement/rental_choice.hpp"
#include "protocol/effects.hpp"
#include "protocol/handoff/host.hpp"
#include "protocol/handoff/origin.hpp"
#include "protocol/market/market.hpp"
#include "protocol/membership/membership.hpp"

namespace hansa {

struct Billing;

class Placer {
 public:
  // The arguments that are passed by reference must outlive this object.
  Placer(const ControllerOptions& options, const Membership& membership, const Eligibility& eligibility,
         const SitePolicy& policy, HomeOffers& home, Deadlines& deadlines, OwnLoad& load, PromiseTracker& promises,
         Market& market, Origin& origin, Host& host, Billing& billing)
      : options_(options),
        membership_(membership),
        eligibility_(eligibility),
        policy_(policy),
        home_(home),
        deadlines_(deadlines),
        load_(load),
        promises_(promises),
        market_(market),
        origin_(origin),
        host_(host),
        billing_(billing) {}

  // Call it when a job has changed, or should be considered again. `job` is null when it is gone.
  void job_changed(Now now, const JobId& id, const Origin::Job* job, Effects& out);
  // Call it when a run has changed here and the queue has started what it can. A job that is left waiting may move.
  void follow_own_run(Now now, const RunKey& key);
  void hear_market(Now now, Effects& out);
  // Call it when units may have become free here. It takes back a job that waits elsewhere and could start here.
  void call_home(Now now, Effects& out);
  // Considers all pending jobs again, as after a site has opened or a policy has changed.
  void look_again_at_all();
  // Takes a job back from its host, unless it has started there. It is then placed again.
  void withdraw(Now now, const JobId& id, Effects& out);
  // While `keeps` is true, no job is awarded to another site. Call look_again_at_all() after setting it to false.
  void keep_jobs_here(bool keeps) { keeps_jobs_here_ = keeps; }
  // Retries the jobs that got no offer here. Call it after each report of the batch system: nodes may be usable again.
  void load_changed(Now now);
  // Notes that a host has refused or returned the run. That host is not asked for this job again for a while.
  void not_kept(Now now, const SiteName& host, const RunKey& run);

  RentalChoice& rentals() { return rentals_; }
  const RentalChoice& rentals() const { return rentals_; }

  // How many bids of other sites are kept for jobs that are being taken back.
  std::size_t moves_held() const { return moves_.size(); }

 private:
  // A bid that is kept while its job is taken back from a queue, and when that bid expires.
  struct Move {
    AwardTarget target;
    HomeOffer promise;
    Instant until;
  };

  void delegated_changed(Now now, const Origin::Job& job, const Delegated& delegated, Effects& out);
  void place(Now now, const JobId& id, Effects& out);
  bool place_in_rental(Now now, const JobRecord& job);
  bool waits_for_rental(Now now, const Origin::Job& job, const Delegated& delegated, Effects& out);
  void go_home(Now now, const JobId& id, const HomeOffer& offer, Effects& out);
  void award(Now now, const JobId& id, const AwardTarget& target, const HomeOffer& promise, Effects& out);
  void carry_out(Now now, const Verdict& verdict, Effects& out);
  bool follow_folder(Now now, const JobId& id, Effects& out);
  bool may_not_leave(Now now, const Verdict& verdict, Effects& out);
  void start_move(Now now, const JobId& id, const AwardTarget& target, const HomeOffer& promise, Effects& out);
  void defer(Now now, const Verdict& verdict);
  bool take_back(Now now, const Origin::Job& job, const HomeOffer& queue, Effects& out);
  void drop_move(const JobId& id, Effects& out);
  void note(const Verdict& verdict, Effects& out);

  const ControllerOptions& options_;
  const Membership& membership_;
  const Eligibility& eligibility_;
  const SitePolicy& policy_;
  HomeOffers& home_;
  Deadlines& deadlines_;
  OwnLoad& load_;
  PromiseTracker& promises_;
  Market& market_;
  Origin& origin_;
  Host& host_;
  Billing& billing_;
  RentalChoice rentals_{membership_, eligibility_, billing_};
  std::map<JobId, std::pair<Verdict, Instant>> postponed_;  // awards that wait until the job's folder is read
  std::set<JobId> without_home_offer_;                      // jobs that fit here, but got no offer from this site
  std::set<JobId> could_come_home_;                         // jobs that wait elsewhere, and could run here
  bool keeps_jobs_here_ = false;
  JobId called_home_;
  Instant called_home_until_ = Instant::min();
  std::map<JobId, Move> moves_;
  SharedExplanation noted_;  // the last explanation written; jobs that are placed together reuse its text
  std::string noted_text_;
};

}  // namespace hansa
