// For each rule of billing: the scene in which its absence shows, and the invariant that then breaks.
#pragma once

#include <array>

#include "protocol/billing/records/rules.hpp"

namespace hansa::model {

struct MoneyFault {
  billing::MoneyRule rule;
  const char* name;
  const char* scene;
  int invariant;
};

#define HANSA_MONEY_FAULT(rule, scene, invariant) (MoneyFault{billing::MoneyRule::rule, #rule, scene, invariant})
inline constexpr std::array money_faults{
    HANSA_MONEY_FAULT(set_aside_counts, "budget", 1),
    HANSA_MONEY_FAULT(restore_awaits_hosts, "forgotten", 1),
    HANSA_MONEY_FAULT(award_is_recorded, "budget", 2),
    HANSA_MONEY_FAULT(lost_lease_is_charged, "paid-lease", 3),
    HANSA_MONEY_FAULT(only_started_runs_are_charged, "forgotten", 3),
    HANSA_MONEY_FAULT(terms_bound_the_charge, "liar", 4),
    HANSA_MONEY_FAULT(measured_time_is_billed, "budget", 5),
    HANSA_MONEY_FAULT(charges_wait_for_disk, "forgotten", 6),
    HANSA_MONEY_FAULT(greeting_compares_lists, "forgotten", 7),
    HANSA_MONEY_FAULT(silent_ends_are_asked_for, "forgotten", 7),
    HANSA_MONEY_FAULT(credit_counts_live_runs, "credit", 8),
    HANSA_MONEY_FAULT(spared_run_is_charged_once, "slurm", 3),
    HANSA_MONEY_FAULT(move_keeps_money, "move", 9),
    HANSA_MONEY_FAULT(offers_hold_their_nodes, "rental", 11),
    HANSA_MONEY_FAULT(rented_nodes_are_closed, "rental", 12),
    HANSA_MONEY_FAULT(restore_awaits_renters, "rental", 13),
};
#undef HANSA_MONEY_FAULT
static_assert(money_faults.size() == static_cast<std::size_t>(billing::MoneyRule::restore_awaits_renters) + 1);

}  // namespace hansa::model
