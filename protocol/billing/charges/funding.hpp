// Funding: whether a job's budget and its --max-cost cover an offer, the money that is set aside for it, and the jobs
// that wait for money.
//
// Invariant: after each award, charged + set aside ≤ allowance + entries + overdraft.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "protocol/billing/charges/booking.hpp"
#include "protocol/billing/charges/recovery.hpp"
#include "protocol/market/order_book.hpp"

namespace hansa::billing {

class Funding {
 public:
  // The arguments that are passed by reference must outlive this object.
  Funding(const Context& site, const Origin& origin, Budgets& budgets, Reservations& reservations, Booking& booking,
          const Recovery& recovery)
      : site_(site),
        origin_(origin),
        budgets_(budgets),
        reservations_(reservations),
        booking_(booking),
        recovery_(recovery) {}

  // The offer's terms. For a bid without terms, they are derived from its price.
  Terms terms_of(const JobRequest& request, const HomeOffer& offer) const;
  // Returns the part of the offer's highest possible cost that a voucher would pay.
  Subsidy subsidy_for(Now now, const JobRequest& request, const HomeOffer& offer) const;
  // Returns why a bid can't be taken, whatever its score; nothing if it can. `jobs` is empty for a quote.
  std::optional<Reason> why_not_taken(Now now, const JobRequest& request, const std::vector<JobId>& jobs,
                                      const HomeOffer& bid);

  // --- What a platform's organisation pays (funding_sales.cpp). All others pay what the host asks.
  Terms payers_terms(const JobRequest& request, const HomeOffer& offer) const;
  double payers_price_per_hour(const JobRequest& request, const HomeOffer& offer) const;
  std::optional<Reason> why_not_sold(Now now, const JobRequest& request, const HomeOffer& offer) const;
  // Whether the job's waiting run could now reach an hour in which its host asks more than the platform's selling
  // price. If that is still to come, take_woken() returns the job at that time.
  bool is_too_late_to_sell(Now now, const JobRecord& job);

  // --- When one of these two returns false, a pending job waits until take_woken() returns it. may_ask() is false
  // while the job's budget is closed, or its balance is unknown after a restore.
  bool may_ask(Now now, const JobId& id);
  bool covers(Now now, const JobId& id, const HomeOffer& offer);

  // Sets money aside for the run that the job has just been given. Here and in move(), covers() must have been true.
  Shared<Agreement> award(Now now, const JobId& id, const HomeOffer& offer, Effects& out);
  // For a job that is taken back from a queue: keeps the larger of the old and the new amount set aside.
  void move(Now now, const JobId& id, const HomeOffer& offer, Effects& out);

  // --- Jobs that wait (funding_waits.cpp).
  void follow(const JobId& id);
  std::vector<JobId> take_woken(Now now, bool all);
  std::optional<Instant> deadline() const;
  // Sets the reason and the next step of a job that waits for money.
  void explain(Now now, JobView& view) const;
  std::size_t waiting_for(const std::string& budget) const;
  bool waits_for_money(const JobId& id) const { return waits_.contains(id); }

 private:
  // What a job waits for: the cheapest offer that its money did not cover.
  struct Wait {
    std::string budget;
    SiteName site;
    Terms terms;
    Amount needed;    // what the budget must have: the most that the run can cost, less a voucher's promise
    Reason unsold{};  // why the platform sells none of the offers
  };

  Shared<Terms> sale_of(const JobRequest& request, const HomeOffer& offer) const;
  Resale most_of(const JobRequest& request, const HomeOffer& offer) const;
  void wait_for_price(Now now, const JobRecord& job, const Reason& why);
  bool is_blocked(const std::string& budget) const;
  bool is_blocked(const JobHome& home) const;
  std::optional<Amount> left_by_caps(const JobRecord& job) const;
  // What the job may spend. A voucher's part adds to the budget, but not to any cost cap.
  Amount available_to(Now now, const JobRecord& job, Amount voucher_part) const;
  Agreement agreement_on(Now now, const JobRecord& job, const HomeOffer& offer) const;
  void wait(Now now, const JobRecord& job, const SiteName& site, const Terms& terms, Amount needed);
  void end_wait(const JobId& id);
  void wake_covered(Now now, const std::string& budget, std::vector<JobId>& woken) const;

  const Context& site_;
  const Origin& origin_;
  Budgets& budgets_;
  Reservations& reservations_;
  Booking& booking_;
  const Recovery& recovery_;
  Shared<Agreement> last_;  // the last agreement made, so that equal jobs share one object
  std::map<JobId, Wait> waits_;
  std::map<std::string, std::set<std::pair<Amount, JobId>>> lines_;  // by budget, the cheapest first
  Timers<JobId> losses_;
  Instant look_at_{};
  Instant price_again_at_{};
};

}  // namespace hansa::billing
