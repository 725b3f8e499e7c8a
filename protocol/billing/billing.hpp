// Billing: budgets, charges and bills, without a master.
//
// Problem: sites of different owners must agree on what each owes, and no user may spend more than a budget has. Idea:
// the origin decides every award, so it alone keeps its budgets, and the award's commit sets aside the most that the
// run can cost. The host writes each run's charge into a numbered, signed list, which both sites keep.
//
// It reads Origin and Host and changes neither. Contract and invariants: docs/contributors/protocol/08-billing.md.
#pragma once

#include <optional>
#include <vector>

#include "protocol/billing/charges/array_costs.hpp"
#include "protocol/billing/charges/funding.hpp"
#include "protocol/billing/credit.hpp"
#include "protocol/billing/finance/bid_counts.hpp"
#include "protocol/billing/list_sync.hpp"
#include "protocol/billing/possible_holders.hpp"
#include "protocol/billing/rentals/rented_nodes.hpp"
#include "protocol/billing/selling/shown_prices.hpp"

namespace hansa {

struct Billing {
  // `own_jobs` and `runs_here` must outlive this object.
  Billing(billing::Context context, const Origin& own_jobs, const Host& runs_here)
      : site(std::move(context)), origin(own_jobs), host(runs_here) {}
  Billing(const Billing&) = delete;
  Billing& operator=(const Billing&) = delete;

  // Call it after Origin and Host are restored.
  void restore(const billing::Documents& documents, Effects& out);

  // --- The origin's side. Pass a host's message here before Origin handles it.
  void job_changed(Now now, const JobId& id, Effects& out);
  void hear(Now now, const SiteName& from, const Finished& message, Effects& out);
  void hear(Now now, const SiteName& from, const Return& message, Effects& out);
  void hear_revoked(const SiteName& from, const RunKey& run, Effects& out);
  // Returns the jobs that waited for money and should be placed again now.
  std::vector<JobId> take_woken(Now now, Effects& out);

  // --- The host's side. Gives a new award the terms of its bid; false when it must be refused.
  bool admit(const SiteName& from, AwardTask& task) const;
  // Whether a run that survived a restore can be charged yet. Peers may still hold its charge or its voucher.
  bool can_charge_spared(const RunKey& key) const;

  // Returns why another site's job may not use the rental that it names; nothing if it may.
  std::optional<Reason> against_renter(Now now, const SiteName& from, const JobRequest& request) const;

  // Call it last in each step. It adds agreements to awards and costs to answers, and sends new charges to peers.
  void complete(Now now, Effects& out);

  billing::Context site;
  const Origin& origin;
  const Host& host;
  billing::ChargeLists lists{site};
  billing::ArrayCosts arrays{site, origin, lists};
  billing::Budgets budgets{site};
  billing::ShownPrices shown{site, budgets.selling()};
  billing::Recovery recovery{site};
  billing::Reservations reservations{site, origin, budgets};
  billing::Booking booking{site, lists, budgets, reservations};
  billing::Funding funding{site, origin, budgets, reservations, booking, recovery};
  billing::Metering metering{site, host, lists, reservations, booking};
  billing::Bills bills{site, lists};
  billing::BidCounts bid_counts{site};
  billing::Rentals rentals{site, lists, reservations, booking, recovery};
  billing::RentedNodes rented_nodes{host, rentals};
  billing::Credit credit{site, lists, bills, metering, recovery, rentals};
  billing::ListSync sync{site, lists, bills, reservations, booking, metering, recovery, rentals};
  billing::HolderLists holders{site, lists, booking, sync};
  billing::PossibleHolders possible_holders{site, lists, booking, recovery, sync, holders};

 private:
  void charge_for_host(Now now, const billing::Reservation& reserved, const Outcome& outcome, ChargeCause cause,
                       Effects& out);
};

}  // namespace hansa
